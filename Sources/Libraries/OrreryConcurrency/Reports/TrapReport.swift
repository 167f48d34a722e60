import OrreryHooks
import OrreryPlatform
import Terminal

/// What is printed when a run traps, which ends the process before any issue could be recorded.
final class TrapReport: @unchecked Sendable {
  /// The run under way, as a heading with the lines that replay it, and what repeats it with a trace.
  var heading: () -> [String] = { [] }
  var rerun: (() -> Void)?

  /// Only a traced run knows its steps, so any other is made again, up to the same trap.
  func print(about scheduler: Scheduler) {
    write(heading())
    if let escape = scheduler.escape { write(["the run was inconclusive before that: \(escape)"]) }
    if let trace = scheduler.trace {
      if scheduler.failure == nil { trace.trap = Trace.callers(on: nil) }
      scheduler.fail(Failure(.error, "a trap"))
      return write(ScheduleText(trace, width: 80).sections(isShortened: false))
    }
    guard let rerun = rerun.take() else { return }
    write(["running it again for its schedule"])
    orrery_release_locks(scheduler.world)
    rerun()
    write(["it did not trap again; does state outlive a run?"])
  }

  private func write(_ lines: [String]) {
    let text: String = "\(LogText(lines.joined(separator: "\n")))\n"
    _ = OrreryPlatform.write(STDERR_FILENO, text, text.utf8.count)
  }
}
