#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Clocks, sleeps and alarms.
extension SupervisedProgram {
  private static var second: Int64 { 1_000_000_000 }

  /// A span as a `timespec`, or with a `unit` of 1,000 ns as a `timeval`.
  static func fields(of span: Int64, unit: Int64 = 1) -> [Int64] {
    [span / second, span % second / unit]
  }

  /// The span in such a structure, at most 2⁶² ns; nil for a null pointer.
  ///
  /// A `timespec` that is out of range makes the call fail.
  func span(at address: Int, unit: Int64 = 1, in thread: TracedThread) -> Int64? {
    guard address != 0 else { return nil }
    var fields: InlineArray<2, Int64> = [0, 0]
    thread.read(into: &fields, at: address)
    if unit == 1, fields[0] < 0 || !(0..<Self.second).contains(fields[1]) {
      thread.call?.isMalformed = true
    }
    let fraction = min(max(0, fields[1]), Self.second) * unit
    return min(max(0, fields[0]), (1 << 62) / Self.second) * Self.second + fraction
  }

  /// Whether the timeout of a call has passed; it is read when the call is first looked at.
  func hasExpired(_ timeout: @autoclosure () -> Int64?, for thread: TracedThread) -> Bool {
    if thread.call?.hasWaited == false {
      let deadline = timeout().flatMap(clock.deadline)
      thread.call?.deadline = deadline
    }
    return thread.call?.deadline.map { $0 <= clock.now } ?? false
  }

  /// What is left of the timeout of a held call.
  func remainingTime(of thread: TracedThread) -> Int64 {
    max(0, (thread.call?.deadline ?? 1 << 60) - clock.now)
  }

  func readClock(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let (arguments, wall) = (thread.registers, clock.reading(of: .wall))
    switch call {
    case .time:
      let seconds = Int(wall / Self.second)
      return answer(seconds, writing: [seconds], at: arguments[0], in: thread)
    case .gettimeofday:
      if arguments[1] != 0 { thread.write([0], at: arguments[1]) }
      return answer(0, writing: Self.fields(of: wall, unit: 1_000), at: arguments[0], in: thread)
    case .clockGetres: return answer(0, writing: [0, 1], at: arguments[1], in: thread)
    default:
      let reading = clock.reading(of: .init(identifier: arguments.integer(0)))
      return answer(0, writing: Self.fields(of: reading), at: arguments[1], in: thread)
    }
  }

  func sleep(_ call: SystemCall, in thread: TracedThread) -> Treatment {
    let (arguments, first) = (thread.registers, call == .nanosleep ? 0 : 2)
    let isAbsolute = call == .clockNanosleep && arguments[1] & 1 != 0
    let origin = isAbsolute ? clock.reading(of: .init(identifier: arguments.integer(0))) : 0
    if hasExpired((span(at: arguments[first], in: thread) ?? 0) - origin, for: thread) {
      return .answer(0)
    }
    guard isInterrupted(thread) else { return .hold(.nothing) }
    return answer(
      -Int(EINTR), writing: Self.fields(of: remainingTime(of: thread)),
      at: isAbsolute ? 0 : arguments[first + 1], in: thread)
  }

  /// `ITIMER_REAL` is simulated; the timers of processor time, which profilers use, never fire.
  func setAlarm(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let (arguments, process) = (thread.registers, thread.process)
    let isReal = call == .alarm || arguments.integer(0) == 0
    let old = isReal ? process.alarm : nil
    let left = old.map { max(1_000, $0.deadline - clock.now) } ?? 0
    let set = { [clock] (span: Int64, interval: Int64) in
      process.alarm = span == 0 ? nil : clock.deadline(after: span).map { ($0, interval) }
    }
    guard call != .alarm else {
      set(Int64(max(0, arguments.integer(0))) * Self.second, 0)
      return .answer(Int((left + Self.second - 1) / Self.second))
    }
    if call == .setitimer, isReal, let interval = span(at: arguments[1], unit: 1_000, in: thread) {
      set(span(at: arguments[1] + 16, unit: 1_000, in: thread) ?? 0, interval)
    }
    let fields = [old?.interval ?? 0, left].flatMap { Self.fields(of: $0, unit: 1_000) }
    return answer(0, writing: fields, at: arguments[call == .setitimer ? 2 : 1], in: thread)
  }

  /// Sends the alarms that are due; returns the time of the next one, or `Int64.max`.
  func ringAlarms() -> Int64 {
    var earliest = Int64.max
    for process in processes where !process.hasEnded {
      if let (deadline, interval) = process.alarm, deadline <= clock.now {
        process.alarm = interval == 0 ? nil : clock.deadline(after: interval).map { ($0, interval) }
        send(SIGALRM, to: process)
      }
      earliest = min(earliest, process.alarm?.deadline ?? .max, ringTimers(of: process))
    }
    return earliest
  }
}
#endif
