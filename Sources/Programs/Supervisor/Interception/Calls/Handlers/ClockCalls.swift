#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Clocks and sleeps.
struct ClockCalls: CallHandler {
  let call: CallContext

  func read(_ identifier: Int32, into time: Pointer<TimeSpec>) -> Treatment {
    let reading: Int64 = clock.reading(of: VirtualClock.Kind(identifier: identifier))
    return answer(0, writing: TimeSpec(nanoseconds: reading), to: time)
  }

  func readResolution(into time: Pointer<TimeSpec>) -> Treatment {
    answer(0, writing: TimeSpec(nanoseconds: 1), to: time)
  }

  func readTimeOfDay(into time: Pointer<TimeValue>, zone: Pointer<ZoneOffset>) -> Treatment {
    thread.write(ZoneOffset(), to: zone)
    return answer(0, writing: TimeValue(nanoseconds: clock.reading(of: .wall)), to: time)
  }

  func readSeconds(into time: Pointer<Int64>) -> Treatment {
    let seconds: Int64 = TimeSpec(nanoseconds: clock.reading(of: .wall)).seconds
    return answer(Int(seconds), writing: seconds, to: time)
  }

  /// With `timer_slack`, a process that only sleeps oversleeps more each time, up to a millisecond.
  ///
  /// Go's monitor thread sleeps for 20 µs fifty times whenever its program falls idle.
  private func stretched(_ span: Int64) -> Int64 {
    let longest: Int64 = 1_000_000
    guard process.sleepsInRow > 2, span < longest, kernel.host?.plan.hasTimerSlack == true else {
      return span
    }
    return min(longest, span << (2 * min(process.sleepsInRow - 2, 10)))
  }

  func sleep(
    on identifier: Int32 = CLOCK_MONOTONIC, flags: Int = 0, for time: Pointer<TimeSpec>,
    remaining: Pointer<TimeSpec>
  ) -> Treatment {
    let isAbsolute: Bool = flags & Linux.absoluteTime != 0
    let origin: Int64 = isAbsolute ? clock.reading(of: .init(identifier: identifier)) : 0
    if hasExpired(stretched((span(at: time) ?? 0) - origin)) { return .answer(0) }
    guard isInterrupted() else { return .hold(.nothing) }
    return answer(
      -Int(EINTR), writing: TimeSpec(nanoseconds: remainingTime), to: isAbsolute ? .null : remaining
    )
  }
}
#endif
