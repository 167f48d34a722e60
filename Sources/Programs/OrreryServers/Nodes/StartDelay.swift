import Determinism
import ProtocolKit

extension Cluster {
  /// Twice the spread within a slot, so that two slots are at least a millisecond apart.
  private static let startSlot: UInt64 = 2_000_000
  /// Enough for any order of starts in a usual cluster, and short against the timeouts of servers.
  private static let startSlotCount: UInt64 = 25

  /// How long the next program of a node takes to start: up to 50 ms, or 2 ms for each node of a larger cluster.
  ///
  /// Each node has slots of its own, so nodes that start together do so at least a millisecond apart, and generators
  /// that are seeded with the time differ.
  func startDelay(of node: HostedNode) -> Int64 {
    let (count, index): (UInt64, UInt64) = (UInt64(nodes.count), UInt64(node.id.denseIndex))
    let rotation: UInt64 = randomness.draw(.nodeChoice, 9 << 32).below(count)
    let draw: Draw = randomness.draw(.nodeChoice, 10 << 32 | index, node.lives)
    let slot: UInt64 =
      draw.below(max(1, Self.startSlotCount / count)) * count + (index + rotation) % count
    return Int64(slot * Self.startSlot + draw.purpose(1).below(Self.startSlot / 2))
  }
}
