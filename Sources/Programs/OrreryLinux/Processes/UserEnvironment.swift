import OrreryPlatform

/// The variables with which the user started Orrery, as `NAME=value`.
package enum UserEnvironment {
  /// What a program inherits unless its scenario says otherwise: the settings of the runtimes.
  private static let runtimeNames: [String] = [
    "LD_LIBRARY_PATH", "CLASSPATH", "VIRTUAL_ENV",
    "GODEBUG", "GOGC", "GOMEMLIMIT", "GOTRACEBACK", "GORACE", "GHCRTS", "CONDA_PREFIX",
    "SWIFT_BACKTRACE", "SWIFT_DETERMINISTIC_HASHING", "PERL5LIB", "LUA_PATH", "LUA_CPATH",
  ]
  private static let runtimePrefixes: [String] = [
    "PYTHON", "PYENV_", "RUBY", "RBENV_", "GEM_", "BUNDLE_", "NODE_", "JAVA_", "RUST_",
    "DOTNET_", "COMPlus_", "ERL_", "ELIXIR_", "MIX_", "BUN_", "DENO_", "JULIA_", "OCAML", "ASDF_",
    "MISE_", "LIBDISPATCH_",
  ]
  /// Parts of the names that usually hold a secret; Bundler writes a host's dots as `__`.
  package static let secretMarks: [String] = [
    "TOKEN", "SECRET", "PASS", "KEY", "AUTH", "CRED", "COOKIE", "__",
  ]

  /// What Orrery sets for its own child processes.
  private static let overridden: [String] = [
    "SWIFT_BACKTRACE", "SWIFT_DETERMINISTIC_HASHING", "FORCE_COLOR", "COLUMNS",
  ]
  /// The prefix of the variables that keep the user's own entry for each overridden name, or an empty text if there was
  /// none.
  private static let keptPrefix: String = "ORRERY_USER_"

  /// Keeps the user's values of what Orrery overrides, for all its processes; call first in each.
  package static func preserve() {
    for name in overridden {
      setenv(keptPrefix + name, value(of: name).map { "\(name)=\($0)" } ?? "", 0)
    }
  }

  package static var all: [String] {
    let entries: [String] = sequence(first: environ) { $0 + 1 }.prefix { $0.pointee != nil }
      .compactMap { $0.pointee.map { String(cString: $0) } }
    let kept: [String] = overridden.compactMap { name in
      value(of: keptPrefix + name) ?? value(of: name).map { "\(name)=\($0)" }
    }
    return entries.filter { !overridden.contains($0.variableName) } + kept.filter { !$0.isEmpty }
  }

  /// Where Orrery keeps what outlasts a command; it may not exist yet.
  package static var cacheFolder: String? {
    let homes: [String?] = [value(of: "XDG_CACHE_HOME"), value(of: "HOME").map { $0 + "/.cache" }]
    return homes.compactMap(\.self).first { $0.hasPrefix("/") }.map { $0 + "/orrery" }
  }

  package static var temporaryFolder: String {
    value(of: "TMPDIR").flatMap { $0.hasPrefix("/") ? $0 : nil } ?? "/tmp"
  }

  package static func isOfRuntime(_ entry: String) -> Bool {
    runtimeNames.contains(entry.variableName) || runtimePrefixes.contains(where: entry.hasPrefix)
  }

  package static func value(of name: String) -> String? { getenv(name).map { String(cString: $0) } }
}

extension String {
  /// The name in `NAME=value`.
  package var variableName: String {
    String(decoding: utf8.prefix { $0 != UInt8(ascii: "=") }, as: UTF8.self)
  }
}
