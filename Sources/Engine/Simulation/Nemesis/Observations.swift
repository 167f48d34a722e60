import Determinism
import ProtocolKit

/// What a nemesis learns from outside the nodes: which events are rare, who is busiest, and the timeouts.
struct Observations: Sendable {
  /// When an event was last seen, by its hash; a collision only makes an event look common.
  private var lastSeen: [Instant?] = Array(repeating: nil, count: 4_096)
  /// Recent messages to and from each node.
  private var traffic: DenseMap<NodeID, Int>
  private var totalTraffic: Int = 0
  /// For each power of two, how often a timer of that size was set, and the latest delay.
  private var timers: [(count: Int, delay: Nanoseconds)] = Array(repeating: (0, .zero), count: 64)

  init(nodeCount: Int) {
    traffic = DenseMap(repeating: 0, count: nodeCount)
  }

  /// Takes in an event; true if none like it has happened for the length of a gap.
  mutating func isRare(_ event: Digest, at now: Instant, gap: Nanoseconds) -> Bool {
    let place: Int = Int(event.value % UInt64(lastSeen.count))
    defer { lastSeen[place] = now }
    return lastSeen[place].map { now - $0 > gap } ?? true
  }

  mutating func countMessage(at node: NodeID) {
    traffic[node] += 1
    totalTraffic += 1
    // Old traffic fades, so that a new leader soon counts as the busiest.
    guard totalTraffic >= 8 * traffic.count else { return }
    for node in traffic.keys { traffic[node] /= 2 }
    totalTraffic = 0
  }

  /// The node that has exchanged the most messages lately, which is the leader in most protocols.
  func busiest(of nodes: [NodeID]) -> NodeID? { nodes.max { traffic[$0] < traffic[$1] } }

  mutating func countTimer(_ delay: Nanoseconds) {
    let size: Int = 63 - delay.count.leadingZeroBitCount
    timers[size] = (timers[size].count + 1, delay)
  }

  /// One delay of each size that was seen, the shortest first.
  var delays: [Nanoseconds] { timers.filter { $0.count > 0 }.map(\.delay) }

  /// The longest delay that is set regularly: an election timeout or a lease, but not a backoff.
  var timeout: Nanoseconds? {
    let total: Int = timers.reduce(0) { $0 + $1.count }
    return timers.last { $0.count > 0 && $0.count * 20 >= total }?.delay
  }
}
