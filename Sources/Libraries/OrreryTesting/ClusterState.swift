public import ProtocolKit

/// The machines of all running nodes at one instant, as a collection in the order of their nodes.
///
/// A crashed node has no machine until it restarts. A paused node keeps its machine.
public struct ClusterState<Machine: StateMachine>: RandomAccessCollection, Sendable {
  /// The running nodes, in the order of their machines.
  public private(set) var nodes: [NodeID] = []
  /// The true time since the run began.
  public internal(set) var elapsed: Duration = .zero

  private var machines: [Machine] = []
  var clocks: [LocalTime] = []

  /// Zero.
  public var startIndex: Int { 0 }
  /// The number of running nodes.
  public var endIndex: Int { machines.count }

  /// The machine at a position among the running nodes.
  public subscript(position: Int) -> Machine { machines[position] }

  /// The machine of a node; nil while the node is down.
  public internal(set) subscript(node: NodeID) -> Machine? {
    get { nodes.firstIndex(of: node).map { machines[$0] } }
    set {
      let place = nodes.firstIndex { $0 >= node } ?? nodes.count
      let old = place..<(place < nodes.count && nodes[place] == node ? place + 1 : place)
      nodes.replaceSubrange(old, with: newValue == nil ? [] : [node])
      machines.replaceSubrange(old, with: newValue.map { [$0] } ?? [])
    }
  }

  /// What the monotonic clock of a node shows, which is what its handlers read as `effects.now`.
  public func clock(of node: NodeID) -> LocalTime { clocks[node.denseIndex] }
}
