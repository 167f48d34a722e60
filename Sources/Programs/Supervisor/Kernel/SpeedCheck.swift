#if os(Linux)
import Determinism

/// Detects the timing calibration that .NET runs when it first asks for its processor number, and lets it finish.
///
/// .NET times a loop of `getcpu`, and then a loop without system calls, which it doubles until it takes a microsecond.
/// Computing takes no virtual time, so the second loop would grow to billions of iterations unless the clock readings
/// around it took some.
struct SpeedCheck {
  /// The virtual time that a clock reading takes during the check: more than the microsecond that .NET waits for.
  private static let readingCost: Nanoseconds = .microseconds(2)
  /// How many `getcpu` calls in a row are taken for the first loop of .NET's speed check.
  private static let leastCalls: Int = 16
  /// How many readings of the clock are slowed down: one ends the check's first loop, and two enclose its second.
  private static let slowReadings: Int = 3

  private var calls: Int = 0
  private var readingsLeft: Int = 0

  /// Whether the speed check is under way, during which each reading of the clock must trap.
  var isActive: Bool { readingsLeft > 0 }

  /// Counts a trapped system call, and returns the virtual time that it takes beyond its usual cost.
  mutating func noteCall(isGetCPU: Bool, isPolling: Bool) -> Nanoseconds {
    calls = isGetCPU ? calls + 1 : 0
    if calls >= Self.leastCalls { readingsLeft = Self.slowReadings }
    guard isActive, !isGetCPU else { return .zero }
    readingsLeft = isPolling ? readingsLeft - 1 : 0
    return isPolling ? Self.readingCost : .zero
  }
}
#endif
