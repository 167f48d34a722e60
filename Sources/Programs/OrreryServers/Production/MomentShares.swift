import Determinism

/// Shares out the time of a run among its moments, so that a kind gets the same however often it occurs.
///
/// A fault with a rate hits a moment as it would hit that much time. So polls do not absorb the faults, and
/// what happens only in a recovery or a shutdown gets many.
struct MomentShares {
  private static let mostKinds: Int = 8_192

  /// What a moment stands for at the most, as the first of its kind does.
  private let longest: Nanoseconds
  private var lastSeen: SortedMap<UInt64, Instant> = SortedMap()
  /// The sum of all claims, in weighted microseconds.
  private var total: Int64

  init(longest: Nanoseconds) {
    self.longest = longest
    // Or the first few moments would stand for all time.
    total = 32 * longest.count / 1_000 + 1
  }

  mutating func share(of moment: Moment, at now: Instant) -> Nanoseconds {
    guard lastSeen.count < Self.mostKinds || lastSeen.contains(key: moment.kind) else {
      return .zero
    }
    let elapsed: Nanoseconds = now - .start
    let gap: Nanoseconds = min(now - (lastSeen[moment.kind] ?? .start), longest)
    lastSeen[moment.kind] = now
    let claim: Int64 = Int64(moment.weight) * gap.count / 1_000
    total += claim
    let share: Int128 = Int128(elapsed.count) * Int128(claim) / Int128(total)
    return min(Nanoseconds(Int64(share)), longest)
  }
}
