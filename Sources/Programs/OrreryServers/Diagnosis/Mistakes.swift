import OrreryBase
import OrreryDrivers
import Supervisor
import Text

/// Recognises the usual reasons why a program does not start, and says what to do.
struct Mistakes {
  /// How servers that go into the background are told not to, by a word of their command or script.
  private static let foreground: [(word: String, remedy: String)] = [
    ("redis-", "--daemonize no"), ("valkey-", "--daemonize no"), ("nginx", "-g 'daemon off;'"),
    ("pg_ctl", "postgres in place of pg_ctl"), ("mongod", "no --fork"), ("haproxy", "-db"),
    ("rabbitmq-server", "no -detached"), ("zkServer", "start-foreground"),
    ("apache2", "-DFOREGROUND"), ("httpd", "-DFOREGROUND"), ("memcached", "no -d"),
  ]
  /// The words before a name in a message, and what that name then is.
  private static let missing: [(before: String, what: String, remedy: String)] = [
    ("No module named ", "Python module", "install it for this interpreter, or set PYTHONPATH"),
    ("Cannot find module ", "Node.js module", "install it beside the script, or set NODE_PATH"),
    ("Cannot find package ", "Node.js package", "install it beside the script"),
    ("Could not find or load main class ", "Java class", classPath),
    ("ClassNotFoundException: ", "Java class", classPath),
    ("NoClassDefFoundError: ", "Java class", classPath),
    ("Unable to access jarfile ", "file", paths), ("can't open file ", "file", paths),
    ("cannot load such file -- ", "Ruby library", "install its gem"),
    ("Can't locate ", "Perl module", "install it"),
    ("error while loading shared libraries: ", "shared library", libraries),
  ]
  private static let unresolved: [String] = [
    "Name or service not known", "failure in name resolution", "no such host", "nxdomain",
    "UnknownHostException", "ENOTFOUND", "EAI_AGAIN", "host not found", "Host not found",
    "ould not resolve", "an't resolve", "ailed to resolve", "nable to resolve",
  ]
  private static let paths: String =
    "a node starts in \(NodePaths.directory), and the scenario's folder is $ORRERY_FOLDER"
  private static let classPath: String = "check the class path (\(paths))"
  private static let libraries: String = "install it, or set LD_LIBRARY_PATH in a start script"

  private let command: [String]
  private let plan: HostPlan
  private let lines: [String]

  init(of command: [String], in plan: HostPlan, logging lines: [String]) {
    (self.command, self.plan, self.lines) = (command, plan, lines)
  }

  /// What has made the program end, or kept it from starting, as a clause; nil if it is nothing usual.
  func cause(of end: ProgramFailure) -> String? {
    if case .notStarted(let call, _) = end { return call == "execve" ? flawOfProgram : nil }
    // The program has survived what it logged long before its end.
    let last: [String] = lines.suffix(60).reversed()
    return carriageReturn ?? last.lazy.compactMap(Self.missingPart).first
      ?? last.prefix(3).lazy.compactMap(Self.failedCommand).first ?? unresolvedName
  }

  /// What to do about a server whose first process has ended, while others went on.
  var daemon: String {
    let text: String = (command + scripts.map(\.text)).joined(separator: " ")
    let remedy: String? = Self.foreground.first { text.has($0.word) }?.remedy
    return "it went into the background (daemonized), but a node ends with its first process: "
      + "keep the server in the foreground, with \(remedy ?? "exec and without &")"
  }

  var unresolvedName: String? {
    lines.suffix(60).last { Self.unresolved.contains(where: $0.has) }.map { line in
      "it cannot resolve a name (\(line.trimmed.clipped(to: 200))): a node knows only localhost, "
        + "the nodes (n1, n2 and so on) and the roles"
    }
  }

  /// The shell scripts that the command names; other languages bear carriage returns.
  private var scripts: [(name: String, text: String)] {
    let isShell = { (word: Substring) -> Bool in
      ["sh", "bash", "dash", "ksh", "zsh"].contains(word.fileName)
    }
    return command.enumerated().compactMap { place, word in
      guard let head = plan.head(ofFile: word), !head.contains(0) else { return nil }
      let isScript: Bool =
        word.hasSuffix(".sh") || place == 1 && isShell(command[0][...])
        || Self.interpreter(in: head)?.split(whereSeparator: \.isWhitespace).contains(
          where: isShell)
          == true
      return isScript ? (word, String(decoding: head, as: UTF8.self)) : nil
    }
  }

  /// The rest of a `#!` line.
  private static func interpreter(in head: [UInt8]) -> String? {
    guard head.starts(with: "#!".utf8) else { return nil }
    return String(decoding: head.dropFirst(2).prefix { $0 != 10 }, as: UTF8.self)
  }

  var carriageReturn: String? {
    let first: String? = plan.head(ofFile: command[0]).flatMap(Self.interpreter)
    let name: String? =
      first?.utf8.last == 13 ? command[0] : scripts.first { $0.text.has("\r\n") }?.name
    if let name {
      return "\(name) has a carriage return at the end of its lines (CRLF, as on Windows): "
        + "convert it with dos2unix"
    }
    let signs: [String] = ["\r: ", "\\r'", "\\r’", "^M: "]
    guard lines.suffix(10).contains(where: { signs.contains(where: $0.has) }) else { return nil }
    return "a script seems to have a carriage return at the end of its lines (CRLF, as on "
      + "Windows): convert it with dos2unix"
  }

  private var flawOfProgram: String? {
    guard let head = plan.head(ofFile: command[0]), !head.isEmpty else { return nil }
    if head.starts(with: "\u{7f}ELF".utf8) {
      return "\(command[0]) may be built for another processor, or need a dynamic loader that is "
        + "not installed"
    }
    guard let line = Self.interpreter(in: head) else {
      return carriageReturn ?? "\(command[0]) does not begin with a #! line, such as #!/bin/sh"
    }
    let path: String = String(line.trimmed.prefix { !$0.isWhitespace })
    guard line.utf8.last != 13, !HostPlan.isInstalled(path) else { return carriageReturn }
    return "the interpreter \(path), which the #! line of \(command[0]) names, is not installed"
  }

  private static func missingPart(in line: String) -> String? {
    // The loader also says "cannot open" of EMFILE.
    guard !line.has(": Error 24"), !line.has("Too many open files") else { return nil }
    if let name = line.before(": cannot open shared object file")?.split(separator: " ").last {
      return "the shared library \(name) is missing: \(libraries)"
    }
    for (before, what, remedy) in missing {
      guard let word = line.after(before)?.split(separator: " ").first else { continue }
      let name: String = word.filter { !"'\":".contains($0) }
      let isOwnFile: Bool = name.hasPrefix(NodePaths.directory + "/")
      return "the \(isOwnFile ? "file" : what) \(name) is missing: \(isOwnFile ? paths : remedy)"
    }
    return nil
  }

  /// Reads what a shell or `env` says of a command, as in `start.sh: 3: exec: mongod: not found`.
  private static func failedCommand(in line: String) -> String? {
    let parts: [String] = line.split(separator: ": ").map(String.init)
    guard parts.count >= 3, let complaint = parts.last else { return nil }
    let name: String = parts[parts.count - 2].filter { !"'‘’".contains($0) }
    if name == "bad interpreter" {
      return "the interpreter \(parts[parts.count - 3]) is not installed"
    }
    if parts[0] == "env" || parts[0].hasSuffix("/env"), complaint.hasPrefix("No such file") {
      return "the interpreter \(name) is not installed, or not on PATH"
    }
    if complaint == "required file not found" {
      return "the interpreter in the #! line of \(parts[parts.count - 3]) is not installed"
    }
    let isOfShell: Bool = parts[1].hasPrefix("line ") || parts[1].allSatisfy(\.isNumber)
    guard isOfShell, !name.has(" ") || name == "cannot execute" else { return nil }
    let program: String = name.has(" ") ? parts[parts.count - 3] : name
    if complaint == "Permission denied" { return "\(program) is not executable: use chmod +x" }
    guard complaint.hasSuffix("not found") || complaint.hasPrefix("No such file") else {
      return nil
    }
    guard program.has("/") else { return "the program \(program) is not installed, or not on PATH" }
    let isRelative: Bool = !program.hasPrefix("/") || program.hasPrefix(NodePaths.directory + "/")
    return "\(program), or the interpreter in its #! line, is missing"
      + (isRelative ? ": \(paths)" : "")
  }
}
