import ProtocolKit
import Simulation
import Text

/// Whom a scripted fault hits, where its entry names more than one node or the leader.
enum ScriptTarget {
  /// Each of these nodes.
  case each([NodeID])
  /// The one of these that leads when the fault begins.
  case leader(among: [NodeID])

  private static let leaderName: String = "leader"

  /// Reads the value of a parameter; nil if the fault can read it by itself.
  init?(
    _ value: StrictValue, of parameter: FaultParameter, in cluster: ClusterShape
  ) throws(ScenarioError) {
    let elements: [StrictValue] = try Self.elements(of: value)
    let leaders: [[NodeID]] = try elements.map { (element) throws(ScenarioError) in
      try Self.candidates(element, in: cluster)
    }.compactMap(\.self)
    guard leaders.count <= 1 else {
      throw value.failure(
        "\(value.label) can name only one leader", hint: "script a fault for each")
    }
    if let among = leaders.first, elements.count == 1 || parameter.form == .nodes {
      self = .leader(among: among)
    } else if parameter.form == .node {
      let nodes = try value.nodes(cluster)
      guard !nodes.isEmpty else { throw value.failure("\(value.label) must name a node") }
      self = .each(nodes)
    } else {
      return nil
    }
  }

  private static func elements(of value: StrictValue) throws(ScenarioError) -> [StrictValue] {
    value.isList ? try value.list { (element) throws(ScenarioError) in element } : [value]
  }

  /// The other nodes that a list names beside the leader.
  static func companions(
    in value: StrictValue, of leader: NodeID, in cluster: ClusterShape
  ) throws(ScenarioError) -> [NodeID] {
    var nodes: [NodeID] = []
    for element in try elements(of: value) where try candidates(element, in: cluster) == nil {
      nodes += try element.nodes(cluster).filter { $0 != leader && !nodes.contains($0) }
    }
    return nodes
  }

  /// The nodes of `leader`, which is that of the first role, or of `leader of ROLE`; nil for any other name.
  private static func candidates(
    _ value: StrictValue, in cluster: ClusterShape
  ) throws(ScenarioError) -> [NodeID]? {
    // A role may be called so.
    guard let name = try? value.string(), cluster.nodes(named: name) == nil else { return nil }
    if name == leaderName {
      // In Maelstrom's clusters the clients come first.
      return cluster.roles.first { !$0.groups.isEmpty && $0.name != ClusterShape.clientRole }?.nodes
    }
    let prefix = "\(leaderName) of "
    guard name.hasPrefix(prefix) else { return nil }
    let role = String(name.dropFirst(prefix.count))
    guard let nodes = cluster.nodes(named: role) else {
      throw value.failure(
        "unknown role \"\(role)\"",
        hint: Suggestion.hint(for: role, among: cluster.names) ?? "there are \(cluster)")
    }
    return nodes
  }

  /// The entries of a plan, given those that the fault has at one node.
  func entries(
    _ ofNode: (NodeID) throws(ScenarioError) -> [FaultPlan.Entry]
  ) throws(ScenarioError) -> [FaultPlan.Entry] {
    switch self {
    case .each(let nodes): return Array(try nodes.map(ofNode).joined())
    case .leader(let nodes):
      let rows = try nodes.map(ofNode)
      return rows[0].enumerated().map { index, entry in
        let choices = zip(nodes, rows).map { (leader: $0, fault: $1[index].fault) }
        return FaultPlan.Entry(begins: entry.begins, lasts: entry.lasts, fault: .atLeader(choices))
      }
    }
  }
}
