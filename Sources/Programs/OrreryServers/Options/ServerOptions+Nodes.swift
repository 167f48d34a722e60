import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor

/// What the options mean for one node.
extension ServerOptions {
  /// The place of a node's role.
  func role(of node: NodeID) -> Int {
    guard let place = cluster.roles.firstIndex(where: { $0.nodes.contains(node) }) else {
      preconditionFailure("every node has a role")
    }
    return place
  }

  /// The server that a client is to use at first.
  func server(of client: NodeID) -> NodeID {
    servers[(client.denseIndex - cluster.serverCount) % servers.count]
  }

  /// What the programs of a node find in their environment, besides that of their role.
  func variables(of node: NodeID) -> [ServerProgram.Pair] {
    let name = { [plan] (node: NodeID) -> String in plan.names[node.denseIndex] }
    let own: ClusterShape.Role = cluster.roles[role(of: node)]
    var pairs: [(String, String)] = [
      ("ORRERY_NODE", name(node)), ("ORRERY_ROLE", own.name),
      ("ORRERY_INDEX", "\((own.nodes.firstIndex(of: node) ?? 0) + 1)"),
      ("ORRERY_ADDRESS", Endpoint.text(of: Endpoint.address(ofNode: node.denseIndex))),
      ("ORRERY_FOLDER", NodePaths.scenario), ("ANTITHESIS_SDK_LOCAL_OUTPUT", NodePaths.assertions),
      ("ANTITHESIS_OUTPUT_DIR", NodePaths.output),
    ]
    for (role, program) in zip(cluster.roles, programs) {
      let suffix: String = role.name.uppercased().replacing("-", with: "_")
      let spares: [String] = program.actions.spares.map(name)
      let first: [String] = role.nodes.dropLast(spares.count).map(name)
      pairs.append(("ORRERY_NODES_\(suffix)", first.joined(separator: ",")))
      guard program.actions.fewestMembers != nil else { continue }
      pairs.append(("ORRERY_SPARES_\(suffix)", spares.joined(separator: ",")))
    }
    pairs += clients.variables
    if cluster.clients.contains(node) {
      if !servers.isEmpty { pairs.append(("ORRERY_SERVER", name(server(of: node)))) }
      pairs.append(("ORRERY_HISTORY", NodePaths.history))
    }
    return pairs.map { ServerProgram.Pair(name: $0, text: $1) }
  }
}
