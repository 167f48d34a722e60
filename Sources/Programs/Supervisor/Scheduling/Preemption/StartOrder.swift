#if os(Linux)
import Determinism

/// Starts the goroutines that appear together one after another, in a random order.
///
/// Go runs the newest first, and a short stall lets any other finish. So independent stalls seldom let one goroutine
/// get far ahead of several others.
struct StartOrder {
  private static let (places, spacing): (UInt64, Int64) = (8, 1_000_000)
  /// So many are all held; of further ones a falling share is.
  private static let few: UInt64 = 32

  /// Whether those that appear meanwhile go ahead of the waiting ones; otherwise they form the next generation.
  let isDepthFirst: Bool
  private var actors: Set<UInt64> = []
  /// When the places of the newest generation begin, and when its first and its last member start.
  private var (base, first, last): (Int64, Int64, Int64) = (0, 0, 0)

  /// Nil for half of the seeds.
  init?(by draw: Draw) {
    guard draw.below(2) == 0 else { return nil }
    isDepthFirst = draw.purpose(1).below(2) == 0
  }

  /// Nil unless this is the first site to which a goroutine comes.
  mutating func stall(of actor: Actor, by luck: Draw, now: Int64) -> Int64? {
    guard !actor.isFirst, actors.insert(actor.key).inserted,
      luck.below(UInt64(actors.count)) < Self.few
    else { return nil }
    if first <= now {
      guard !isDepthFirst || last <= now else { return nil }
      (base, first) = (max(now, last), .max)
    }
    let start: Int64 = max(base, now) + Self.spacing * Int64(1 + luck.purpose(1).below(Self.places))
    (first, last) = (min(first, start), max(last, start))
    return start - now
  }
}
#endif
