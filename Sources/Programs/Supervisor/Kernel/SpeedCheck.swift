#if os(Linux)
import Determinism

/// Detects the timing calibration that .NET runs when it first asks for its processor number, and lets it finish.
///
/// .NET times a loop of `getcpu`, and then a loop without system calls, which it doubles until it takes a microsecond.
/// Computing takes no virtual time, so the second loop would grow to billions of iterations unless the clock readings
/// around it took some.
struct SpeedCheck {
  /// The extra virtual time that a clock reading takes during .NET's timing calibration: more than the microsecond that
  /// .NET waits for.
  private static let readingCost: Nanoseconds = .microseconds(2)
  /// How many `getcpu` calls in a row are taken as evidence that .NET has begun its timing calibration.
  private static let leastCalls: Int = 16
  /// How many clock readings take extra virtual time during .NET's timing calibration.
  ///
  /// One ends the calibration's first loop, and two enclose its second.
  private static let slowReadings: Int = 3

  private var calls: Int = 0
  private var readingsLeft: Int = 0

  /// Whether .NET's timing calibration is under way, during which each clock reading must stop in the supervisor.
  var isActive: Bool { readingsLeft > 0 }

  /// Counts an intercepted system call, and returns the extra virtual time that it takes so that .NET's timing
  /// calibration can finish.
  mutating func noteCall(isGetCPU: Bool, isPolling: Bool) -> Nanoseconds {
    calls = isGetCPU ? calls + 1 : 0
    if calls >= Self.leastCalls { readingsLeft = Self.slowReadings }
    guard isActive, !isGetCPU else { return .zero }
    readingsLeft = isPolling ? readingsLeft - 1 : 0
    return isPolling ? Self.readingCost : .zero
  }
}
#endif
