import Determinism

/// Divides the time of a run among its injection points, so that a kind of point gets the same share however often it
/// occurs.
///
/// A fault with a rate is as likely to hit a point as to fall into that point's share of time. So frequent polls do not
/// absorb the faults, and what happens only in a recovery or a shutdown gets many.
struct InjectionPointShares {
  /// How many kinds of point are tracked, which bounds memory; further kinds get no share.
  private static let mostKinds: Int = 8_192
  /// The sum of claims starts as if one point of this weight had occurred, which is that of a request that changes
  /// data.
  ///
  /// Otherwise the first few points would share all of the time.
  private static let priorWeight: Int64 = 32

  /// The largest share that one point can get.
  private let longest: Nanoseconds
  private var lastSeen: SortedMap<UInt64, Instant> = SortedMap()
  /// The sum of the claims of all points so far; a point claims its weight times the time since its kind last occurred.
  private var totalClaim: Int64

  init(longest: Nanoseconds) {
    self.longest = longest
    totalClaim = Self.claim(weight: Self.priorWeight, gap: longest) + 1
  }

  /// A weight times a duration, in microseconds so that the sum of a long run does not overflow.
  private static func claim(weight: Int64, gap: Nanoseconds) -> Int64 {
    weight * gap.count / Nanoseconds.microseconds(1).count
  }

  /// Records a point, and returns the time that it stands for.
  mutating func share(of point: InjectionPoint, at now: Instant) -> Nanoseconds {
    guard lastSeen.count < Self.mostKinds || lastSeen.contains(key: point.kind) else {
      return .zero
    }
    let elapsed: Nanoseconds = now - .start
    let gap: Nanoseconds = min(now - (lastSeen[point.kind] ?? .start), longest)
    lastSeen[point.kind] = now
    let claim: Int64 = Self.claim(weight: Int64(point.weight), gap: gap)
    totalClaim += claim
    let share: Int128 = Int128(elapsed.count) * Int128(claim) / Int128(totalClaim)
    return min(Nanoseconds(Int64(share)), longest)
  }
}
