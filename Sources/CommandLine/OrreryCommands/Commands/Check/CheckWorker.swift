import Terminal
import Checking
import OrreryPlatform
import OrreryWorkers

/// `orrery check-worker`: judges the histories that a `CheckSupervisor` names, each within its own limits.
///
/// It prints each result to the stdout that it shares with its supervisor, then sends a `CheckReply`.
struct CheckWorker {
  /// A worker retires when its heap has grown by the memory limit divided by this.
  ///
  /// The limit is on the whole process, so what earlier histories left behind counts against the next.
  private static let leftoverDivisor = 64

  private let context: CommandContext
  private let thread = WorkThread()

  init(context: CommandContext) {
    self.context = context
  }

  func run() -> ExitCode {
    Interrupt.install()
    let supervisor = ParentSocket()
    let limit = context.arguments[.memory] ?? SearchLimits.standard.bytes
    let threshold = MemoryGauge.own.resident.anonymous + limit / Self.leftoverDivisor
    while let line = supervisor.receive() {
      let path = CheckRequest(line: line).path
      let input = CheckInputs.Input(name: path, paths: [path])
      let (code, isAbandoned) = check(input)
      let isLast =
        isAbandoned || Interrupt.isRequested || MemoryGauge.own.resident.anonymous > threshold
      guard supervisor.send(CheckReply(code: code, isLast: isLast).line), !isLast else { break }
    }
    return .clean
  }

  /// Judges and prints one history; `isAbandoned` if a thread still works on it.
  private func check(_ input: CheckInputs.Input) -> (code: ExitCode, isAbandoned: Bool) {
    let command = CheckCommand(context: context)
    var isAbandoned = false
    do throws(CommandFailure) {
      let judgement = try command.judge(input, on: thread)
      isAbandoned = judgement.isAbandoned
      return (try command.show(judgement, on: thread), isAbandoned)
    } catch {
      StandardError.write(error.text)
      return (error.code, isAbandoned)
    }
  }
}
