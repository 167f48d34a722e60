package import Histories

/// The neighbours that the broadcast workload suggests to each node.
package enum Topology: String, CaseIterable, Sendable {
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
  package func body(for nodes: [String]) -> JSON {
    let lists = nodes.indices.map { place in
      (nodes[place], JSON.list(neighbours(of: place, among: nodes.count).map { .text(nodes[$0]) }))
    }
    return .body("topology", with: [("topology", .object(lists))])
  }
}
