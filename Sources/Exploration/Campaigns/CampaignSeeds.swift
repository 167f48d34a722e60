import Determinism

/// Which seeds a campaign has: the nth is a function of n alone, whatever the number of workers.
public enum CampaignSeeds: Hashable, Sendable {
  /// Drawn from a base seed, without end.
  case drawn(from: UInt64)
  /// All of a range.
  case range(ClosedRange<UInt64>)

  /// Whether a campaign of so many scenarios, each with one turn or `share` turns, can have a run.
  public func allows(_ run: CampaignRun, scenarios: Int, share: Int) -> Bool {
    (0...scenarios).contains { varying in
      let round = run.ordinal / UInt64(max(1, scenarios + varying * (share - 1)))
      return seed(round) == run.seed
        || (0..<UInt64(share)).contains { seed(round &* UInt64(share) &+ $0) == run.seed }
    }
  }

  /// Whether a campaign whose scenarios have these turns in each round can have a run.
  package func allows(_ run: CampaignRun, shares: [Int]) -> Bool {
    let round: UInt64 = run.ordinal / UInt64(shares.reduce(0, +))
    let share: UInt64 = UInt64(shares[run.scenario])
    return (0..<share).contains { seed(round &* share &+ $0) == run.seed }
  }

  /// The nth seed, counted from zero, or nil if there are not so many.
  public func seed(_ ordinal: UInt64) -> UInt64? {
    switch self {
    case .drawn(let base): Randomness(seed: base).draw(.campaign, 0, ordinal).bits
    case .range(let range):
      ordinal <= range.upperBound - range.lowerBound ? range.lowerBound + ordinal : nil
    }
  }
}
