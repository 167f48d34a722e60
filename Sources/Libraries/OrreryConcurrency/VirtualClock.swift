import Determinism

/// The monotonic clock of the current simulation, for code that is given its clock.
///
/// On Linux `ContinuousClock` is virtual too; this one is on every system. It traps outside a simulation.
public struct VirtualClock: Clock {
  /// A reading of the clock.
  public struct Instant: InstantProtocol {
    /// The time since the start of the run.
    public let offset: Duration

    /// The instant that is a duration later.
    public func advanced(by duration: Duration) -> Instant { Instant(offset: offset + duration) }

    /// The time from this instant to another.
    public func duration(to other: Instant) -> Duration { other.offset - offset }

    /// Whether one instant is before another.
    public static func < (left: Instant, right: Instant) -> Bool { left.offset < right.offset }
  }

  /// Creates the clock.
  public init() {}

  /// The current virtual time.
  public var now: Instant { Instant(offset: .nanoseconds(Scheduler.required.now.count)) }

  /// One nanosecond.
  public var minimumResolution: Duration { .nanoseconds(1) }

  /// Suspends the task until the deadline, or throws when it is cancelled.
  public func sleep(until deadline: Instant, tolerance: Duration? = nil) async throws {
    let wait: Wait<Void> = Wait()
    let alarm: Alarm = Scheduler.required.setAlarm(after: now.duration(to: deadline)) {
      wait.finish(.success(()))
    }
    defer { alarm.cancel() }
    try await wait.value
  }
}
