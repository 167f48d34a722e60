#if os(Linux)
import Determinism

/// The load that one test meets: which kinds of stall it can get, how often, and for how long in all.
///
/// The number of a test's threads and timers is not known beforehand. So each kind has a drawn rate, at which the
/// first occasion is likely and no later one is out of reach. A change of any number changes what a seed does.
struct TestLoad {
  /// A moment at which a stall can begin.
  enum Occasion: UInt64, CaseIterable {
    /// A thread, goroutine or process starts.
    case birth
    /// A thread that has run before is about to run again, or has reached a lock, call or memory access.
    case step
    /// A timed wait has expired.
    case timeout
    /// The clock is read.
    case reading

    /// The odds, 1 in one of these numbers, that a single occasion of this kind gets a stall.
    fileprivate var odds: [UInt64] {
      switch self {
      case .birth, .timeout: [1, 1, 2, 2, 4, 8, 16]
      case .step: [2, 8, 32]
      case .reading: [1, 4, 16]
      }
    }
  }

  /// The numbers by one of which the budget is divided, to give the length of a single stall.
  ///
  /// A test may fail from one long stall, or only from several in different places.
  private static let divisors: [Int64] = [1, 1, 1, 2, 8]
  /// The number of readings of the clock over which the budget is spread, of which the runner itself makes some.
  private static let spreadOfReadings: Int64 = 16
  /// How often each kind of occasion is the one that gets a test's stalls, in the order of `Occasion`.
  ///
  /// Stalls of different kinds would use up each other's budget, and a late test would give a starved thread time.
  private static let weights: [UInt64] = [7, 5, 5, 3]
  /// The chance that a test whose stalls are meant for threads is late instead, if none has been stalled so far.
  ///
  /// Many tests have no threads.
  private static let fallback: Ratio = .percent(50)
  /// The chance that the test's own thread is among those that are stalled between its steps.
  private static let ownShare: Ratio = .percent(25)
  /// The chance that threads which have sites in the application's code are also stalled at their system calls.
  ///
  /// There they often hold a lock that the test needs too, such as Python's GIL.
  private static let callShare: Ratio = .percent(25)

  /// Whether the test's own thread can be stalled between its steps.
  let includesOwnThread: Bool
  /// Whether the threads of Go, Python and Java can be stalled at their system calls.
  let includesManagedCalls: Bool
  /// The length of a single stall of a thread.
  let slice: Nanoseconds
  /// The virtual time for which some thread has been stalled; stalls that overlap count once.
  private(set) var spent: Nanoseconds = .zero
  private let budget: Nanoseconds
  private let focus: Occasion
  private let hasFallback: Bool
  /// The odds of each kind of occasion.
  private let odds: [UInt64]
  /// Whether an occasion of the focus has been picked.
  private var hasPicked: Bool = false
  private var busyUntil: ProgramInstant = .start

  init(budget: Nanoseconds, by draw: Draw) {
    self.budget = budget
    slice = budget / (draw.element(of: Self.divisors) ?? 1)
    focus = Occasion.allCases[draw.purpose(1).weighted(Self.weights) ?? 0]
    hasFallback = focus != .reading && draw.purpose(2).happens(Self.fallback)
    includesOwnThread = draw.purpose(3).happens(Self.ownShare)
    includesManagedCalls = draw.purpose(4).happens(Self.callShare)
    odds = Occasion.allCases.map { draw.purpose(5).purpose($0.rawValue).element(of: $0.odds) ?? 1 }
  }

  /// Whether an occasion of a kind can get a stall.
  func has(_ kind: Occasion) -> Bool {
    budget > .zero && (kind == focus || kind == .timeout && hasFallback && !hasPicked)
  }

  /// Decides whether one occasion is to get a stall.
  mutating func picks(_ kind: Occasion, by draw: Draw) -> Bool {
    guard has(kind), draw.below(odds[Int(kind.rawValue)]) == 0 else { return false }
    if kind == focus { hasPicked = true }
    return true
  }

  /// The length of a stall before a reading of the clock, which is the shorter the more readings get one.
  var sliceOfReading: Nanoseconds {
    budget * Int64(odds[Int(Occasion.reading.rawValue)]) / Self.spreadOfReadings
  }

  /// Counts a stall against the budget, and returns its length: `wanted`, or what is left; nil if nothing is.
  mutating func afford(_ wanted: Nanoseconds, at now: ProgramInstant) -> Nanoseconds? {
    let start: ProgramInstant = max(now, busyUntil)
    let end: ProgramInstant = min(now + wanted, start + (budget - spent))
    guard end > now else { return nil }
    spent = spent + max(.zero, end - start)
    busyUntil = max(busyUntil, end)
    return end - now
  }
}
#endif
