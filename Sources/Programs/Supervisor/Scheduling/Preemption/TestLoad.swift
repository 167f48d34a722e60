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

    /// The chance that a test gets stalls at occasions of this kind.
    fileprivate var share: Ratio {
      switch self {
      case .birth: Ratio(2, in: 3)
      case .step: Ratio(1, in: 3)
      case .timeout: Ratio(1, in: 2)
      case .reading: Ratio(1, in: 6)
      }
    }

    /// The odds, 1 in one of these numbers, that a single occasion of this kind gets a stall.
    fileprivate var odds: [UInt64] {
      switch self {
      case .birth, .timeout: [1, 1, 2, 2, 4, 8, 16]
      case .step: [4, 16, 64]
      case .reading: [1, 4, 16]
      }
    }
  }

  /// The numbers by one of which the budget is divided, to give the length of a single stall.
  ///
  /// A test may fail from one long stall, or only from several in different places.
  private static let divisors: [Int64] = [1, 1, 2, 4, 8]
  /// The number of readings of the clock over which the budget is spread, of which the runner itself makes some.
  private static let spreadOfReadings: Int64 = 16

  /// The length of a single stall of a thread.
  let slice: Nanoseconds
  /// The virtual time for which some thread has been stalled; stalls that overlap count once.
  private(set) var spent: Nanoseconds = .zero
  private let budget: Nanoseconds
  /// For each kind of occasion its odds, or nil if it gets no stalls.
  private let odds: [UInt64?]
  private var busyUntil: ProgramInstant = .start

  init(budget: Nanoseconds, by draw: Draw) {
    self.budget = budget
    slice = budget / (draw.element(of: Self.divisors) ?? 1)
    odds = Occasion.allCases.map { kind in
      let own: Draw = draw.purpose(kind.rawValue)
      return budget > .zero && own.happens(kind.share) ? own.purpose(1).element(of: kind.odds) : nil
    }
  }

  /// Whether any occasion of a kind can get a stall.
  func has(_ kind: Occasion) -> Bool { odds[Int(kind.rawValue)] != nil }

  /// Whether one occasion is to get a stall.
  func picks(_ kind: Occasion, by draw: Draw) -> Bool {
    odds[Int(kind.rawValue)].map { draw.below($0) == 0 } ?? false
  }

  /// The length of a stall before a reading of the clock, which is the shorter the more readings get one.
  var sliceOfReading: Nanoseconds {
    budget * Int64(odds[Int(Occasion.reading.rawValue)] ?? 1) / Self.spreadOfReadings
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
