import CSupervisor
import OrreryPlatform

/// Everything that decides how a program starts.
package struct Launch: Sendable {
  /// The variables that a program inherits; others differ between shells, and would change its run.
  private static let inheritedNames: [String] = [
    "PATH", "HOME", "USER", "LD_LIBRARY_PATH", "CLASSPATH", "VIRTUAL_ENV",
    "GODEBUG", "GOGC", "GOMEMLIMIT", "GOTRACEBACK", "GORACE", "GHCRTS", "CONDA_PREFIX",
    "SWIFT_BACKTRACE", "SWIFT_DETERMINISTIC_HASHING", "PERL5LIB", "LUA_PATH", "LUA_CPATH",
  ]
  private static let inheritedPrefixes: [String] = [
    "PYTHON", "PYENV_", "RUBY", "RBENV_", "GEM_", "BUNDLE_", "NODE_", "JAVA_", "RUST_",
    "DOTNET_", "COMPlus_", "ERL_", "ELIXIR_", "MIX_", "BUN_", "DENO_", "JULIA_", "OCAML", "ASDF_",
    "MISE_", "LIBDISPATCH_",
  ]
  /// Both keep a runtime from writing files that the next run would find.
  private static let defaults: [String] = [
    "PYTHONDONTWRITEBYTECODE=1", "JAVA_TOOL_OPTIONS=-XX:-UsePerfData",
  ]

  /// The program and its arguments, as the user wrote them.
  package let command: [String]
  /// The program's working directory.
  package let directory: String
  package let limits: ProgramLimits
  /// The name of its node in the call log.
  package var node: String = ""
  var isSetup: Bool = false
  /// What differs for a real server, whose paths are those of its sandbox: variables, and the use of stdout.
  var server: (environment: [String], replies: Bool)?

  /// Runs some work with the sandbox for a program that has these words and variables.
  typealias Confinement = (_ texts: [String], _ work: (UnsafePointer<orrery_sandbox>) -> pid_t) ->
    pid_t

  /// Creates a launch.
  package init(command: [String], directory: String, limits: ProgramLimits) {
    (self.command, self.directory, self.limits) = (command, directory, limits)
  }

  /// The absolute path of a program: relative to the current directory if it has a slash, else on `PATH`.
  package static func path(ofProgram word: String) -> String? {
    guard !word.contains("/") else { return isFile(word) ? absolute(word) : nil }
    let folders = getenv("PATH").map { String(cString: $0) }?.split(separator: ":") ?? []
    return folders.map { "\($0)/\(word)" }.first { isFile($0) && access($0, X_OK) == 0 }
      .map(absolute)
  }

  /// The words for `execve`.
  private var words: [String] {
    let isFinal: Bool = server != nil && command[0].contains("/")
    return [(isFinal ? nil : Self.path(ofProgram: command[0])) ?? command[0]]
      + command.dropFirst().map { server == nil ? Self.anchored($0) : $0 }
  }

  /// Makes an argument absolute if it is a path, or a list of paths, since the directory changes.
  ///
  /// One without a dot or a slash is left alone: `broadcast` may be a subcommand although a file has that name.
  private static func anchored(_ argument: String) -> String {
    let parts = argument.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard argument.contains(where: "./".contains), parts.allSatisfy({ access($0, F_OK) == 0 })
    else { return argument }
    return parts.map(absolute).joined(separator: ":")
  }

  private var environment: [String] {
    let all = sequence(first: environ) { $0 + 1 }.prefix { $0.pointee != nil }
      .compactMap { $0.pointee.map { String(cString: $0) } }
    let name = { (entry: String) in String(entry.prefix { $0 != "=" }) }
    let inherited = all.filter { entry in
      Self.inheritedNames.contains(name(entry))
        || Self.inheritedPrefixes.contains(where: entry.hasPrefix)
    }
    let unset = Self.defaults.filter { !inherited.map(name).contains(name($0)) }
    let usual: [String] = inherited + unset + ["LANG=C.UTF-8", "TZ=UTC0", "TMPDIR=\(directory)"]
    let byName = (usual + (server?.environment ?? [])).map { (name($0), $0) }
    return Dictionary(byName) { $1 }.values.sorted()
  }

  /// Starts the program in a process group, zero for its own; with a filter, even an empty one, it is traced.
  func spawn(
    streams: [Int32], group: pid_t, filter: [UInt]?, confine: Confinement? = nil
  ) throws(ProgramFailure) -> pid_t {
    let texts: (words: [String], environment: [String]) = (words, environment)
    let (words, environment) = (
      texts.words.map { strdup($0) }, texts.environment.map { strdup($0) }
    )
    defer { for text in words + environment { free(text) } }
    var step: UnsafePointer<CChar>?
    let start = { (sandbox: UnsafePointer<orrery_sandbox>?) -> pid_t in
      orrery_spawn(
        texts.words[0], words + [nil], environment + [nil], directory, streams, group, filter,
        UInt16(filter?.count ?? 0), sandbox, &step)
    }
    let identifier: pid_t = confine?(texts.words + texts.environment, start) ?? start(nil)
    guard let step else { return identifier }
    throw .notStarted(call: String(cString: step), code: -identifier)
  }

  private static func isFile(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
  }

  /// Keeps symbolic links: a virtual environment's Python finds its packages by the name that it was given.
  static func absolute(_ path: String) -> String {
    guard !path.hasPrefix("/"), let directory = getcwd(nil, 0) else { return path }
    defer { free(directory) }
    return "\(String(cString: directory))/\(path.trimmingPrefix("./"))"
  }
}

extension Launch {
  /// Starts the program on virtual time; `seed` decides its randomness and the order of its threads.
  ///
  /// At each system call another thread is drawn with the probability `switching`, in parts per million.
  package func supervised(
    seed: UInt64, switching: UInt64
  ) throws(ProgramFailure) -> any ExternalProgram {
    guard AllowedCommands.all.contains(command) else { throw .notAllowed }
    #if os(Linux) && arch(x86_64)
    return try SupervisedProgram(self, seed: seed, switching: switching)
    #else
    throw .notStarted(call: "ptrace", code: ENOSYS)
    #endif
  }

  /// Starts the program as an ordinary process, whose `run` waits for real time by a clock.
  package func unsupervised(by clock: RealTimeClock) throws(ProgramFailure) -> any ExternalProgram {
    guard AllowedCommands.all.contains(command) else { throw .notAllowed }
    return try RealTimeProgram(self, clock: clock)
  }
}
