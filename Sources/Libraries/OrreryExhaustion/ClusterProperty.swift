public import ProtocolKit

/// The machines of all running nodes in one state of a search, as a collection in the order of their nodes.
public struct ClusterSnapshot<Machine: StateMachine>: RandomAccessCollection, Sendable {
  /// The running nodes, in the order of their machines.
  public let nodes: [NodeID]
  let machines: [Machine]

  /// Zero.
  public var startIndex: Int { 0 }
  /// The number of running nodes.
  public var endIndex: Int { machines.count }

  /// The machine at a position among the running nodes, which is not its node's number while another is down.
  public subscript(position: Int) -> Machine { machines[position] }

  /// The machine of a node; nil while the node is down.
  public subscript(node: NodeID) -> Machine? { nodes.firstIndex(of: node).map { machines[$0] } }
}

/// A named condition on the machines of a cluster.
///
/// Its closure must depend on nothing but its argument. It may throw in place of returning false, to say what is wrong.
public struct ClusterProperty<Machine: StateMachine>: Sendable {
  /// A condition.
  public typealias Check = @Sendable (ClusterSnapshot<Machine>) throws -> Bool

  let heading: PropertyHeading
  let check: Check

  /// An invariant: it holds in every state.
  public static func always(_ name: String, _ check: @escaping Check) -> Self {
    Self(heading: PropertyHeading(name: name, kind: .always), check: check)
  }

  /// It holds in every state at rest: all nodes are up, and no message, timer or sync is pending.
  ///
  /// Paths that never come to rest are not judged.
  public static func eventually(_ name: String, _ check: @escaping Check) -> Self {
    Self(heading: PropertyHeading(name: name, kind: .eventually), check: check)
  }

  /// It holds in some state; otherwise the search is inconclusive, since the model does less than was meant.
  public static func sometimes(_ name: String, _ check: @escaping Check) -> Self {
    Self(heading: PropertyHeading(name: name, kind: .sometimes), check: check)
  }

  /// A state constraint: states that break it are checked, but their successors are not explored.
  public static func within(_ name: String, _ check: @escaping Check) -> Self {
    Self(heading: PropertyHeading(name: name, kind: .within), check: check)
  }
}

/// A `ClusterProperty` without its closure.
struct PropertyHeading: Sendable {
  enum Kind: Sendable { case always, eventually, sometimes, within }

  let name: String
  let kind: Kind
}
