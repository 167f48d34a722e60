import Determinism
import ProtocolKit

extension Cluster {
  /// How long the next program of a node takes to start: up to 50 ms, or 2 ms for each node of a larger cluster.
  ///
  /// Each node has slots of its own, so nodes that start together do so at least a millisecond apart, and generators
  /// that are seeded with the time differ.
  func startDelay(of node: HostedNode) -> Int64 {
    let (count, index): (UInt64, UInt64) = (UInt64(nodes.count), UInt64(node.id.denseIndex))
    let rotation: UInt64 = randomness.draw(.nodeChoice, 9 << 32).below(count)
    let draw: Draw = randomness.draw(.nodeChoice, 10 << 32 | index, node.lives)
    let slot: UInt64 = draw.below(max(1, 25 / count)) * count + (index + rotation) % count
    return Int64(slot * 2_000_000 + draw.purpose(1).below(1_000_000))
  }
}
