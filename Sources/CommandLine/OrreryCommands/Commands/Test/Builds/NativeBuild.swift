import Terminal
import OrreryPlatform
import OrreryRunners
import OrreryWorkers

/// Runs a build tool on the user's machine, where it has its caches and the network.
enum NativeBuild {
  private static let mostTries: Int = 3

  /// Says what is about to happen, since a build is silent unless it fails.
  static func announce(_ text: String, in context: CommandContext) {
    if !context.options.isQuiet { StandardError.write(text + "\n") }
  }

  /// Returns the lines of the command's output; if it fails, they are shown unless `isNoise`.
  ///
  /// A failure with a line for which `isTransient` holds is tried again, up to `mostTries` times in all.
  @discardableResult
  static func run(
    _ words: [String], with environment: EnvironmentChange,
    hiding isNoise: (String) -> Bool = { _ in false },
    retryingAfter isTransient: (String) -> Bool = { _ in false }
  ) throws(CommandFailure) -> [String] {
    var (lines, isSuccess): ([String], Bool) = ([], false)
    for _ in 0..<mostTries {
      (lines, isSuccess) = try output(of: words, with: environment, as: "the build")
      if isSuccess { return lines }
      guard lines.contains(where: isTransient) else { break }
    }
    throw CommandFailure(
      badInput: CommandSecrets.current.masking(
        lines.filter { !isNoise($0) }.map { $0 + "\n" }.joined())
        + "\(Program.name) test: the build failed, so no test has run\n")
  }

  /// Runs a command to its end, and returns its output and whether it succeeded; `work` names it after Ctrl-C.
  static func output(of words: [String], with environment: EnvironmentChange, as work: String)
    throws(CommandFailure) -> (lines: [String], isSuccess: Bool)
  {
    let child: ChildProcess
    do throws(ProcessError) {
      child = try ChildProcess.spawn(
        "/bin/sh", arguments: ["-c", #"exec "$@" 2>&1"#, "sh"] + environment.words + words)
    } catch {
      throw CommandFailure("\(Program.name) test: \(error)\n", code: .internalError)
    }
    child.closeInput()
    // Ctrl-C does not reach the child's process group.
    Interrupt.install()
    var lines: [String] = []
    while !child.openDescriptors.isEmpty, !Interrupt.isRequested {
      let hasEnded: Bool = child.exitIfEnded() != nil
      let more: [String] = child.readOutput(waitingMilliseconds: 200)
      // A compiler's daemon may keep the pipe open.
      if hasEnded, more.isEmpty { break }
      lines += more
    }
    if let code = Interrupt.exitCode {
      child.signal(SIGINT)
      _ = child.wait()
      throw CommandFailure("\(Program.name) test: \(work) was stopped\n", code: code)
    }
    return (lines, child.wait() == .code(0))
  }
}
