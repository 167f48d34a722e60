import CSupervisor
import Determinism
import OrreryLinux
import OrreryPlatform

/// Decides which of the user's environment variables a real server inherits, and how saved runs and results record
/// them.
package enum ServerEnvironment {
  /// Where a node sees `~/.local`, under one name whatever the user's home is.
  static let packagesPath: String = "/orrery/local"

  /// The user's `~/.local`, if `pip install --user` has put packages there.
  static let userPackages: String? = UserEnvironment.value(of: "HOME").flatMap { home in
    let names: [String]? = try? FileManager.default.contentsOfDirectory(
      atPath: home + "/.local/lib")
    return names?.contains { $0.hasPrefix("python") } == true ? home + "/.local" : nil
  }

  private static let user: [String] = UserEnvironment.all
  private static let usual: [String] = user.filter {
    UserEnvironment.isOfRuntime($0) && $0.variableName != "PYTHONUNBUFFERED"
      && !Launch.defaults.contains($0)
  }

  /// The variables whose values may be recorded in clear: they hold paths or settings, and never a secret.
  private static let harmless: [String] = [
    "PATH", "LD_LIBRARY_PATH", "CLASSPATH", "VIRTUAL_ENV", "CONDA_PREFIX", "JAVA_HOME", "GEM_HOME",
    "GEM_PATH", "NODE_PATH", "NODE_ENV", "PERL5LIB", "PYENV_ROOT", "PYENV_VERSION", "PYTHONPATH",
    "PYTHONHOME", "PYTHONUSERBASE", "PYTHONHASHSEED", "PYTHONOPTIMIZE", "GODEBUG", "GOGC",
    "GOMEMLIMIT", "GOTRACEBACK", "RUST_BACKTRACE", "RUST_LOG", "LANG", "TZ",
  ]

  /// The environment variables that differ from one shell to the next, or that describe the user's account or machine
  /// and so do not apply on a node.
  private static let local: [String] = [
    "_", "PWD", "OLDPWD", "SHLVL", "USER", "LOGNAME", "TMPDIR", "TMP", "TEMP", "XDG_RUNTIME_DIR",
    "SSLKEYLOGFILE",
  ]

  /// The names of the user's environment variables that can be passed on to a node, sorted.
  ///
  /// That excludes Orrery's and Antithesis's own, and those such as `PWD` and `TMPDIR` that describe the user's shell
  /// or machine.
  package static let portableNames: [String] = user.map(\.variableName).filter {
    !local.contains($0) && !$0.hasPrefix("ORRERY_") && !$0.hasPrefix("ANTITHESIS_")
  }.sorted()

  /// The user's variables that a program inherits: the named ones, or if `names` is nil those that configure language
  /// runtimes.
  package static func inherited(named names: [String]?) -> [String] {
    let base: String = "PYTHONUSERBASE"
    let own: [String] =
      names.map { names in user.filter { names.contains($0.variableName) } } ?? usual
    let addsPackages: Bool =
      userPackages != nil && names?.contains(base) != false
      && !own.contains { $0.variableName == base }
    return addsPackages ? own + ["\(base)=\(packagesPath)"] : own
  }

  /// The inherited variables, preceded by a `PATH` that is the same on every machine unless `PATH` is inherited too.
  package static func variables(inheriting names: [String]?) -> [String] {
    ["PATH=\(SearchPath.text)"] + inherited(named: names)
  }

  /// The inherited environment variables in a form that reveals no secrets, for a file that replays a run elsewhere.
  ///
  /// Only variables that are known to be harmless, such as `PATH`, keep their values. Any other value is replaced by 16
  /// bits of its checksum, or by `(set)` if the name suggests a secret.
  package static func record(inheriting names: [String]?) -> [(name: String, text: String)] {
    inherited(named: names).map { entry in
      let name: String = entry.variableName
      let value: String = String(decoding: entry.utf8.dropFirst(name.utf8.count + 1), as: UTF8.self)
      if harmless.contains(name) { return (name, value) }
      let capitals: String.UTF8View = name.uppercased().utf8
      if UserEnvironment.secretMarks.contains(where: { capitals.contains($0.utf8) }) {
        return (name, "(set)")
      }
      return (name, "(checksum \(Digest(of: Array(value.utf8)).description.prefix(4)))")
    }
  }

  /// The resource limits that this process cannot raise to a node's usual ones, each with the value that nodes get
  /// instead.
  package static var limits: [(name: String, text: String)] {
    var (found, index): ([(name: String, text: String)], Int32) = ([], 0)
    var (usual, granted): (UInt, UInt) = (0, 0)
    while let name = orrery_node_limit(index, &usual, &granted) {
      if granted < usual { found.append((String(cString: name), "\(granted)")) }
      index += 1
    }
    return found
  }

  /// Adds padding variables that round an environment's size up to whole pages, so that no variable moves a program's
  /// stack.
  ///
  /// The kernel puts the texts and a pointer to each on the stack, and aligns both parts to 16 bytes.
  static func padded(_ entries: [String]) -> [String] {
    let (name, unit): (String, Int) = ("ORRERY_PADDING=", 4_096)
    let even: [String] = entries + (entries.count % 2 == 0 ? ["ORRERY_PADDING_2="] : [])
    let size: Int = (even + [name]).reduce(0) { $0 + $1.utf8.count + 1 + 8 }
    return even + [name + String(repeating: ".", count: (unit - size % unit) % unit)]
  }
}
