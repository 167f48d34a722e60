import ProtocolKit

/// Who has which name: nodes are `n0` and on, clients `c1` and on, and `c0` sets the nodes up.
struct Directory: Sendable {
  /// The simulated nodes that host all clients, and all services.
  static let clientHost: NodeID = NodeID(0)
  static let serviceHost: NodeID = NodeID(1)
  static let setUpClient: String = "c0"

  /// The names of the nodes.
  let nodes: [String]
  let clientCount: Int

  init(servers: [NodeID], clientCount: Int) {
    (nodes, self.clientCount) = (servers.map(NodeNaming.maelstrom.name), clientCount)
  }

  /// Where messages to a name go; nil if nobody has it.
  func host(of name: String) -> NodeID? {
    if let place = nodes.firstIndex(of: name) { return NodeID(place + 2) }
    if Services.Name(rawValue: name) != nil { return Self.serviceHost }
    return name == Self.setUpClient || worker(named: name) != nil ? Self.clientHost : nil
  }

  /// The node that a worker asks, under any of its process numbers.
  func node(of process: Int) -> String { nodes[process % clientCount % nodes.count] }

  /// The place of a client among the workers.
  func worker(named name: String) -> Int? {
    guard let number = Int(name.dropFirst()), name == "c\(number)",
      (1...clientCount).contains(number)
    else { return nil }
    return number - 1
  }
}
