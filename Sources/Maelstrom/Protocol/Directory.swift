import Histories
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

/// The neighbours that the broadcast workload suggests to each node.
enum Topology: String, CaseIterable, Sendable {
  case grid, line, total, tree, tree2, tree3, tree4

  /// The places of the neighbours of the node at a place.
  func neighbours(of place: Int, among count: Int) -> [Int] {
    let tree = { (fanOut: Int) in
      (place > 0 ? [(place - 1) / fanOut] : []) + (1...fanOut).map { place * fanOut + $0 }
    }
    let side = (1...count).first { $0 * $0 >= count } ?? count
    let candidates: [Int] =
      switch self {
      case .grid:
        [place + side, place - side] + [place + 1, place - 1].filter { $0 / side == place / side }
      case .line: [place - 1, place + 1]
      case .total: (0..<count).filter { $0 != place }
      case .tree, .tree2: tree(2)
      case .tree3: tree(3)
      case .tree4: tree(4)
      }
    return candidates.filter((0..<count).contains)
  }

  /// The body of the message `topology`.
  func body(for nodes: [String]) -> JSON {
    let lists = nodes.indices.map { place in
      (nodes[place], JSON.list(neighbours(of: place, among: nodes.count).map { .text(nodes[$0]) }))
    }
    return .body("topology", with: [("topology", .object(lists))])
  }
}
