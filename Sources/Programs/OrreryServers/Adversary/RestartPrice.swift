import Determinism
import ProtocolKit

/// Makes a preset's restarts as much rarer as they are costly, so that the starts of a JVM or of a large framework do
/// not use up a campaign.
///
/// A start takes almost no virtual time. Its cost is counted in system calls, which are the same on every machine.
struct RestartPrice {
  /// The calls up to which a restart is never declined; they cover the starts of three small servers such as etcd.
  private static let cheapCalls: UInt64 = 6_000
  /// Even the costliest restart is accepted once in so many times.
  private static let longestOdds: UInt64 = 8

  private let cluster: Cluster
  /// A run's first restart is free, so that as many runs have one as with cheap servers.
  private var hasRestarted: Bool = false

  init(in cluster: Cluster) {
    self.cluster = cluster
  }

  /// Draws whether these nodes may restart; one that is listed twice is to restart twice.
  mutating func accepts(_ nodes: [NodeID], by dice: Dice) -> Bool {
    guard !nodes.isEmpty, exchange(&hasRestarted, with: true) else { return true }
    let calls: UInt64 = nodes.map { UInt64(cluster[$0].callsOfStart) }.reduce(0, +)
    return calls <= Self.cheapCalls
      || dice.next().below(min(calls, Self.cheapCalls * Self.longestOdds)) < Self.cheapCalls
  }
}
