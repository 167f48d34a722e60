#if os(Linux)
/// Measures how much a thread computes between its readings of the clock, by single-stepping it.
///
/// A consumer of a backlog reads the clock once for each record, and a runtime's scheduler at each switch. Only the
/// consumer may be charged much virtual time for a reading.
struct ComputeProbe {
  /// The number of instructions between two clock readings from which a thread counts as computing; a scheduler's
  /// switch takes fewer.
  private static let leastInstructions: Int = 10_000
  /// The number of instructions between two clock readings from which `ThreadLoad` charges a thread its higher rate of
  /// virtual time.
  private static let heavyInstructions: Int = 200_000
  /// The spacing of the slow measurements by single-stepping: after one at a thread's nth clock reading, the next is
  /// due after reading `backoff * n + leastGap`.
  private static let (backoff, leastGap): (Int64, Int64) = (4, 1_000)
  /// For how many of the thread's time slices a probe looks for a long computation, since one loop iteration may make
  /// several system calls close together.
  private static let turns: Int = 8

  /// The instructions that the thread executed between two system calls in the last measurement; counting stops at a
  /// limit.
  private var instructions: Int = 0
  private var turnsLeft: Int = 0
  private var readings: Int64 = 0
  /// The thread's total of clock readings beyond which its computing is next measured by single-stepping.
  private var due: Int64 = 0

  /// Whether the thread's computing is being measured by single-stepping, during which each of its clock readings must
  /// trap.
  var isActive: Bool { turnsLeft > 0 }

  var isComputing: Bool { instructions >= Self.leastInstructions }
  var isHeavy: Bool { instructions >= Self.heavyInstructions }

  /// Counts some readings, which are the latest of so many in a row that are charged.
  mutating func note(readings count: Int64, inRow streak: Int64) {
    readings += count
    // Measuring a heavy thread takes seconds, which the many short streaks of a JIT compiler are not worth.
    guard readings > due, !isComputing || streak >= Self.leastGap else { return }
    (turnsLeft, due) = (Self.turns, Self.backoff * readings + Self.leastGap)
  }

  /// Single-steps a thread to its next system call, and returns the number of instructions, up to a limit.
  ///
  /// The limit is higher for a thread that is known to compute.
  func run(_ stepper: Stepper) -> Int {
    stepper.stepToCall(atMost: isComputing ? Self.heavyInstructions : Self.leastInstructions)
  }

  mutating func noteTurn(of count: Int) {
    turnsLeft = count >= Self.leastInstructions ? 0 : turnsLeft - 1
    if turnsLeft == 0 { instructions = count }
  }
}
#endif
