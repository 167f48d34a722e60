import Determinism
import Simulation

/// Which seeds a campaign has: the nth is a function of n alone, whatever the number of workers.
package enum CampaignSeeds: Hashable, Sendable {
  /// Drawn from a base seed, without end.
  case drawn(from: UInt64)
  /// All of a range.
  case range(ClosedRange<UInt64>)

  /// Whether a campaign of so many scenarios, each with one turn or `share` turns, can have a run.
  package func allows(_ run: CampaignRun, scenarios: Int, share: Int) -> Bool {
    (0...scenarios).contains { varying in
      let round = run.ordinal / UInt64(max(1, scenarios + varying * (share - 1)))
      return mayBe(run.seed, at: round)
        || (0..<UInt64(share)).contains { mayBe(run.seed, at: round &* UInt64(share) &+ $0) }
    }
  }

  /// Whether a campaign whose scenarios have these turns in each round can have a run.
  package func allows(_ run: CampaignRun, shares: [Int]) -> Bool {
    let round: UInt64 = run.ordinal / UInt64(shares.reduce(0, +))
    let share: UInt64 = UInt64(shares[run.scenario])
    return (0..<share).contains { mayBe(run.seed, at: round &* share &+ $0) }
  }

  private func mayBe(_ wanted: UInt64, at ordinal: UInt64) -> Bool {
    (1...ExternalPrograms.mostRunsPerBoot).contains { seed(ordinal, runsPerBoot: $0) == wanted }
  }

  /// The nth seed of a scenario whose consecutive seeds share a boot: only the boots are drawn.
  ///
  /// The `chosen` boots take the place of the first drawn ones.
  package func seed(_ ordinal: UInt64, runsPerBoot: UInt64, chosen: [UInt64] = []) -> UInt64? {
    guard case .drawn = self else { return seed(ordinal) }
    let number: UInt64 = ordinal / runsPerBoot
    let boot: UInt64? = number < UInt64(chosen.count) ? chosen[Int(number)] : seed(number)
    return boot.map { ($0 - $0 % runsPerBoot) &+ ordinal % runsPerBoot }
  }

  /// The nth seed, counted from zero, or nil if there are not so many.
  package func seed(_ ordinal: UInt64) -> UInt64? {
    switch self {
    case .drawn(let base): Randomness(seed: base).draw(.campaign, 0, ordinal).bits
    case .range(let range):
      ordinal <= range.upperBound - range.lowerBound ? range.lowerBound + ordinal : nil
    }
  }
}
