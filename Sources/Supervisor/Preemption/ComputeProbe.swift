#if os(Linux)
/// Counts the instructions between a thread's readings of the clock, by single steps.
///
/// A consumer reads the clock once for each record, and a runtime's scheduler at each switch. Only the first may be
/// charged much for a reading.
struct ComputeProbe {
  private static let leastInstructions: Int = 10_000
  /// A lap may have several readings and log lines close together.
  private static let turns: Int = 8

  private(set) var isComputing: Bool = false
  private var turnsLeft: Int = 0
  private var readings: Int64 = 0
  /// Steps are slow, so probes become ever rarer.
  private var due: Int64 = 0

  /// Each reading must trap while this holds.
  var isActive: Bool { turnsLeft > 0 }

  mutating func note(readings count: Int64) {
    readings += count
    if readings > due { (turnsLeft, due) = (Self.turns, 4 * readings + 1_000) }
  }

  /// Whether a thread gets far without a system call.
  static func run(_ stepper: Stepper) -> Bool {
    (0..<leastInstructions).allSatisfy { _ in stepper.step() }
  }

  mutating func noteTurn(isLong: Bool) {
    turnsLeft = isLong ? 0 : turnsLeft - 1
    if turnsLeft == 0 { isComputing = isLong }
  }
}
#endif
