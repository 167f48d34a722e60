#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Handles the calls that read a clock or sleep, on virtual time.
struct ClockCalls: CallHandler {
  /// How many consecutive sleeps of a process keep their exact length when the user's option `timer_slack` lengthens
  /// repeated sleeps.
  private static let exactSleeps: Int = 2
  /// The most nanoseconds to which the user's option `timer_slack` lengthens a repeated short sleep.
  ///
  /// It bounds how late a sleeping thread notices anything.
  private static let longestSlack: RawDuration = 1_000_000

  let call: CallContext

  func read(_ identifier: Int32, into time: Pointer<TimeSpec>) -> Treatment {
    let reading: RawInstant = clock.reading(of: VirtualClock.Kind(identifier: identifier))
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

  /// Returns the nanoseconds that a sleep of `span` lasts, which grow for a process that does nothing but sleep if the
  /// user has set the option `timer_slack`.
  ///
  /// That saves calls, since Go's monitor thread sleeps for 20 µs fifty times whenever its program falls idle.
  private func stretched(_ span: RawDuration) -> RawDuration {
    guard process.sleepsInRow > Self.exactSleeps, span < Self.longestSlack,
      kernel.host?.plan.hasTimerSlack == true
    else {
      return span
    }
    // Each further sleep is four times as long; after ten of them even a nanosecond has reached the bound.
    let quadruplings: Int = min(process.sleepsInRow - Self.exactSleeps, 10)
    return min(Self.longestSlack, span << (2 * quadruplings))
  }

  func sleep(
    on identifier: Int32 = CLOCK_MONOTONIC, flags: Int = 0, for time: Pointer<TimeSpec>,
    remaining: Pointer<TimeSpec>
  ) -> Treatment {
    let isAbsolute: Bool = flags & Linux.absoluteTime != 0
    let origin: RawInstant = isAbsolute ? clock.reading(of: .init(identifier: identifier)) : 0
    if hasExpired(Nanoseconds(stretched((span(at: time)?.count ?? 0) - origin))) {
      return .answer(0)
    }
    guard isInterrupted() else { return .hold(.nothing) }
    return answer(
      -Int(EINTR), writing: TimeSpec(nanoseconds: remainingTime.count),
      to: isAbsolute ? .null : remaining
    )
  }
}
#endif
