#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Keeps a `TestUse` for each test; in doubt, a test depends on the schedule.
extension TestStalls {
  /// The calls with which a lone thread meets time, a peer or chance, apart from waits that time out.
  private static let callsOfChance: [Int: TestUse.Touch] = {
    let timers: [Substring] = [
      "nanosleep", "clock_nanosleep", "alarm", "setitimer", "timer_settime", "timerfd_settime",
    ]
    let all: [(Substring, TestUse.Touch)] =
      timers.map { ($0, .timers) } + [("socket", .sockets), ("getrandom", .randomBytes)]
    return Dictionary(
      uniqueKeysWithValues: all.compactMap { name, touch in
        CallNumbers.byName[name].map { ($0, touch) }
      })
  }()

  /// Asks the kernel, since the C library would execute `rdtsc`, which traps here too (`TimeStampTrap`).
  static var realTime: Duration {
    var time: timeval = timeval()
    _ = withUnsafeMutablePointer(to: &time) { RealCall.getTimeOfDay(Int(bitPattern: $0), 0) }
    return .seconds(time.tv_sec) + .microseconds(time.tv_usec)
  }

  /// Counts a trapped call for the present test.
  func countCall(of thread: TracedThread) {
    let last: Int = uses.count - 1
    uses[last].calls += 1
    if let startOfUse { uses[last].realTime = max(.zero, Self.realTime - startOfUse) }
    guard let runner else { return }
    if thread === runner {
      if let touch = Self.callsOfChance[thread.registers.call] { note(touch) }
    } else if !uses[last].touches.contains(.rivals),
      sequence(first: thread.process, next: \.parent).contains(where: { $0 === runner.process })
    {
      note(.rivals)
    }
  }

  func beginUse(of name: String, by thread: TracedThread, isStart: Bool) {
    uses.append(TestUse(name: name, isStart: isStart))
    if startOfUse != nil { startOfUse = Self.realTime }
    // Goroutines take turns without any system call.
    if thread.process.code.first?.table.isGo == true { note(.rivals) }
  }

  func note(_ touch: TestUse.Touch) { uses[uses.count - 1].touches.insert(touch) }

  /// Notes that the present test has read a file of the user's.
  func note(file path: String) { uses[uses.count - 1].files.insert(path) }
}
#endif
