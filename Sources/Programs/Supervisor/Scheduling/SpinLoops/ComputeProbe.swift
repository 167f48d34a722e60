#if os(Linux)
/// Counts the instructions between a thread's readings of the clock, by single steps.
///
/// A consumer reads the clock once for each record, and a runtime's scheduler at each switch. Only the first may be
/// charged much for a reading.
struct ComputeProbe {
  /// A thread that runs this many instructions between two readings computes; a scheduler's switch takes fewer.
  private static let leastInstructions: Int = 10_000
  /// A thread that runs this many instructions between two readings is charged `ThreadLoad`'s higher rate.
  private static let heavyInstructions: Int = 200_000
  /// After a probe at n readings, the next is due at `backoff * n + leastGap` readings, since single steps are slow.
  private static let (backoff, leastGap): (Int64, Int64) = (4, 1_000)
  /// A lap may have several readings and log lines close together.
  private static let turns: Int = 8

  /// What the last probe counted, up to its limit.
  private var instructions: Int = 0
  private var turnsLeft: Int = 0
  private var readings: Int64 = 0
  /// Steps are slow, so probes become ever rarer.
  private var due: Int64 = 0

  /// Each reading must trap while this holds.
  var isActive: Bool { turnsLeft > 0 }

  var isComputing: Bool { instructions >= Self.leastInstructions }
  var isHeavy: Bool { instructions >= Self.heavyInstructions }

  mutating func note(readings count: Int64) {
    readings += count
    if readings > due { (turnsLeft, due) = (Self.turns, Self.backoff * readings + Self.leastGap) }
  }

  /// Counts how far a thread gets without a system call; only one that is known to compute is followed for long.
  func run(_ stepper: Stepper) -> Int {
    let limit: Int = isComputing ? Self.heavyInstructions : Self.leastInstructions
    return (0..<limit).first { _ in !stepper.step() } ?? limit
  }

  mutating func noteTurn(of count: Int) {
    turnsLeft = count >= Self.leastInstructions ? 0 : turnsLeft - 1
    if turnsLeft == 0 { instructions = count }
  }
}
#endif
