#if os(Linux)
import Determinism

/// Starts the goroutines that appear together one after another, in a random order.
///
/// Go runs the newest first, and a short stall lets any other finish. So independent stalls seldom let one goroutine
/// get far ahead of several others.
struct StartOrder {
  /// The number of evenly spaced start times from which each of a group of goroutines that were created together picks
  /// one at random.
  ///
  /// More would make ties rarer and runs longer.
  private static let slots: UInt64 = 8
  /// The virtual time between two of the possible start times of new goroutines, in which one goroutine can get far
  /// ahead of the next.
  private static let spacing: Nanoseconds = .milliseconds(1)
  /// The number of a program's first goroutines that all have their start delayed; after those, the nth is delayed with
  /// a chance of this number in n.
  ///
  /// Otherwise a program that starts a goroutine for each request would crawl.
  private static let alwaysDelayed: UInt64 = 32

  /// Whether new goroutines run at once while older ones still wait for their delayed start; otherwise they start after
  /// all of those.
  let isDepthFirst: Bool
  private var actors: Set<UInt64> = []
  /// The virtual time to which random start delays are added for the latest group of goroutines that were created
  /// together.
  private var base: ProgramInstant = .start
  /// The earliest and the latest start time in the latest group of goroutines that appeared together.
  private var (first, last): (ProgramInstant, ProgramInstant) = (.start, .start)

  /// Decides from the seed whether and how this run shuffles the start order of goroutines; nil for the half of the
  /// seeds that leave it alone.
  init?(by draw: Draw) {
    guard draw.below(2) == 0 else { return nil }
    isDepthFirst = draw.purpose(1).below(2) == 0
  }

  /// Returns how long to delay a goroutine at the first breakpoint that it hits, which counts as its start; nil at
  /// later hits, or if it starts at once.
  mutating func stall(of actor: Actor, by draw: Draw, now: ProgramInstant) -> Nanoseconds? {
    guard !actor.isFirst, actors.insert(actor.key).inserted,
      draw.below(UInt64(actors.count)) < Self.alwaysDelayed
    else { return nil }
    if first <= now {
      guard !isDepthFirst || last <= now else { return nil }
      (base, first) = (max(now, last), .never)
    }
    let slot: UInt64 = 1 + draw.purpose(1).below(Self.slots)
    let start: ProgramInstant = max(base, now) + Self.spacing * Int64(slot)
    (first, last) = (min(first, start), max(last, start))
    return start - now
  }
}
#endif
