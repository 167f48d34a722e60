#if os(Linux)
import OrreryLinux

/// Keeps a `TestUse` for each test; in doubt, a test depends on the schedule.
extension TestStalls {
  /// The calls with which a lone thread meets time, a peer or chance, apart from waits that time out.
  private static let callsOfChance: [Int] = [
    "nanosleep", "clock_nanosleep", "alarm", "setitimer", "timer_settime", "timerfd_settime",
    "socket", "getrandom",
  ].compactMap { CallNumbers.byName[$0] }

  /// Counts a trapped call for the present test.
  func countCall(of thread: TracedThread) {
    let last: Int = uses.count - 1
    uses[last].calls += 1
    guard !uses[last].dependsOnSchedule, let runner else { return }
    uses[last].dependsOnSchedule =
      thread === runner
      ? Self.callsOfChance.contains(thread.registers.call)
      : sequence(first: thread.process, next: \.parent).contains { $0 === runner.process }
  }

  func beginUse(of name: String, by thread: TracedThread) {
    uses.append(TestUse(name: name))
    // Goroutines take turns without any system call.
    if thread.process.code.first?.table.isGo == true { noteDependenceOnSchedule() }
  }

  func noteDependenceOnSchedule() { uses[uses.count - 1].dependsOnSchedule = true }

  /// Notes that the present test has read a file of the user's.
  func note(file path: String) { uses[uses.count - 1].files.insert(path) }
}
#endif
