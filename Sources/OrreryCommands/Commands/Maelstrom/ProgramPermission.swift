import Exploration
import OrreryPlatform
import Simulation
import Supervisor
import Terminal

/// Which external programs this command may start: only those that its command line names.
enum ProgramPermission {
  /// Tells the children of a command which process they must not outlive.
  private static let parentVariable: String = "ORRERY_PARENT"

  /// The options that give another process, or a later command, the same permissions.
  static var options: [String] { AllowedCommands.all.flatMap { ["--allow", text(of: $0)] } }

  static func allows(_ command: [String]) -> Bool { AllowedCommands.all.contains(command) }

  /// Allows the commands of `--allow`.
  static func grant(_ texts: [String]) throws(CommandFailure) {
    for text in texts {
      guard let command = words(of: text), !command.isEmpty else {
        throw CommandFailure(
          "\(Program.name): --allow needs a command, with its quotes closed\n", code: .usage)
      }
      grant(command: command)
    }
  }

  static func grant(command: [String]) {
    if AllowedCommands.all.isEmpty { followParent() }
    AllowedCommands.add(command)
  }

  /// Refuses a scenario whose program is not allowed, or not there.
  static func require(for file: ScenarioFile) throws(CommandFailure) {
    guard let command = file.experiment.programs?.command else { return }
    guard allows(command) else {
      throw CommandFailure(
        "\(Program.name): \(file.path) starts a program, which a file may not do by itself\n"
          + "  the program is not sandboxed; if you trust it, add\n"
          + "  --allow \(ShellWord(text(of: command)))\n", code: .usage)
    }
    try requireProgram(command[0])
  }

  static func requireProgram(_ word: String) throws(CommandFailure) {
    guard let path = Launch.path(ofProgram: word) else {
      let place = word.contains("/") ? "seen from the current directory" : "on PATH"
      throw CommandFailure(badInput: "\(Program.name): there is no program \(word), \(place)\n")
    }
    guard access(path, X_OK) != 0 else { return }
    throw CommandFailure(
      badInput: "\(Program.name): \(word) is not executable\n  chmod +x \(ShellWord(word))\n")
  }

  /// Removes what interrupted runs and killed workers have left.
  static func cleanUp() {
    if !AllowedCommands.all.isEmpty { WorkingDirectories.removeAll() }
  }

  /// A worker would otherwise finish its run after its parent was killed, and its nodes with it.
  private static func followParent() {
    let parent = ProcessInfo.processInfo.environment[parentVariable].flatMap { pid_t($0) }
    setenv(parentVariable, "\(getpid())", 1)
    guard let parent else { return }
    DetachedThread.start(stackSize: 1 << 20) {
      while getppid() == parent { usleep(50_000) }
      _exit(ExitCode.terminated.rawValue)
    }
  }

  /// A command as one text, which `words` takes apart again.
  private static func text(of command: [String]) -> String {
    command.map { word in
      let isPlain =
        !word.isEmpty && !word.unicodeScalars.contains(where: " '\"\\".unicodeScalars.contains)
      let escaped = word.unicodeScalars.map { $0 == "\"" || $0 == "\\" ? "\\\($0)" : "\($0)" }
      return isPlain ? word : "\"\(escaped.joined())\""
    }.joined(separator: " ")
  }

  /// Splits at spaces, with a shell's quotes and backslashes; nil if a quote stays open.
  private static func words(of text: String) -> [String]? {
    var (words, word, quote) = ([String](), String?.none, Unicode.Scalar?.none)
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      if scalar == "\\", quote != "'", let next = rest.popFirst() {
        word = (word ?? "") + String(next)
      } else if scalar == quote || quote == nil && (scalar == "'" || scalar == "\"") {
        (word, quote) = (word ?? "", quote == nil ? scalar : nil)
      } else if scalar == " ", quote == nil {
        words += word.take().map { [$0] } ?? []
      } else {
        word = (word ?? "") + String(scalar)
      }
    }
    return quote == nil ? words + (word.map { [$0] } ?? []) : nil
  }
}
