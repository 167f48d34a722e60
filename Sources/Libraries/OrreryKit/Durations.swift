public import Determinism
public import ProtocolKit

extension Nanoseconds {
  /// The whole nanoseconds of a duration; one beyond 292 years becomes that long.
  public init(duration: Duration) {
    self.init(Int64(clamping: duration.attoseconds / 1_000_000_000))
  }

  /// The same span as a duration.
  public var duration: Duration { .nanoseconds(count) }
}

extension Effects {
  /// Sets a timer, or moves it if it is set already, to fall due on the node's monotonic clock.
  ///
  /// A delay beyond a year counts as a year, so that one which means "never" cannot overflow the clock.
  @_disfavoredOverload
  @inlinable
  public mutating func setTimer(_ timer: some RawRepresentable<UInt64>, after delay: Duration) {
    setTimer(timer, after: Nanoseconds(duration: min(delay, .seconds(365 * 86_400))))
  }

  /// Sets or moves a timer with a random delay, which takes one choice; the same limit applies.
  @_disfavoredOverload
  @inlinable
  public mutating func setTimer(
    _ timer: some RawRepresentable<UInt64>, between shortest: Duration, and longest: Duration
  ) {
    let year: Duration = .seconds(365 * 86_400)
    setTimer(
      timer, between: Nanoseconds(duration: min(shortest, year)),
      and: Nanoseconds(duration: min(longest, year)))
  }
}

extension LocalTime {
  /// The reading a duration later.
  @_disfavoredOverload
  public static func + (time: LocalTime, span: Duration) -> LocalTime {
    time + Nanoseconds(duration: span)
  }
}
