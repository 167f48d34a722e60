#if os(Linux)
/// Measures how much a thread computes between its readings of the clock, by single-stepping it.
///
/// A consumer of a backlog reads the clock once for each record, and a runtime's scheduler at each switch. Only the
/// consumer may be charged much virtual time for a reading.
///
/// A server pays for a measurement once in a long run, but a suite in each short process. There most readings come from
/// a runtime that times its own loading, compiling and collecting, which ends by itself. Such readings come from many
/// depths of the stack, and those of a loop that waits for the clock from one or two. So `Patience` lets the former
/// pass.
struct ComputeProbe {
  /// How many charged readings in a row a thread makes before a measurement that is due begins.
  struct Patience {
    /// The number for a thread whose readings come from many places.
    let whenScattered: Int64
    /// The number for a thread that is known to compute, since finding out whether it is heavy takes seconds.
    let whenComputing: Int64

    /// The many short streaks of a JIT compiler are not worth a second measurement.
    static let ofServer: Patience = Patience(whenScattered: 0, whenComputing: 1_000)
    /// A thread that computes has been charged four seconds after 16,000 readings, which ends most waits of a test.
    static let ofTest: Patience = Patience(whenScattered: 8_000, whenComputing: 16_000)
    /// Before any test is announced; by then the trapped readings have cost about as much as a measurement.
    static let ofLoading: Patience = Patience(whenScattered: 128_000, whenComputing: 16_000)
  }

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
  /// The number of a thread's latest trapped readings of which half must come from one place to show a loop.
  private static let keptPlaces: Int = 32

  /// Nil for a thread that is never measured.
  var patience: Patience? = .ofServer
  /// The stack pointers of the latest trapped readings, the oldest first.
  private var places: [Int] = []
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

  private var isScattered: Bool { 2 * places.count { $0 == places.last } < places.count }

  /// Notes the stack pointer of a reading that has trapped.
  mutating func note(place: Int) {
    if places.count == Self.keptPlaces { places.removeFirst() }
    places.append(place)
  }

  /// Counts some readings, which are the latest of so many in a row that are charged.
  mutating func note(readings count: Int64, inRow streak: Int64) {
    readings += count
    guard readings > due, let patience, !isComputing || streak >= patience.whenComputing,
      streak >= patience.whenScattered || !isScattered
    else { return }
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
