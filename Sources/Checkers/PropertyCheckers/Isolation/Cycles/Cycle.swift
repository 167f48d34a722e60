/// Adya's classes of dependency cycles, the most severe first.
enum CycleClass: Int, CaseIterable, Comparable {
  /// Only `ww` edges.
  case g0
  /// `ww` and `wr` edges.
  case g1c
  /// Exactly one `rw` edge.
  case single
  /// Several `rw` edges, none directly after another.
  case nonadjacent
  /// Two `rw` edges in a row.
  case g2

  static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// A cycle of transactions.
struct Cycle {
  /// A dependency between two transactions.
  struct Hop {
    let source: Int32
    var target: Int32
    var reason: Dependency
    /// Whether it rests on a version order that a search chose.
    var isChosen: Bool = false
  }

  var hops: [Hop]

  /// Joins the edges of a path through helpers; the path begins and ends at transactions.
  static func hops(along edges: [Hop], transactionCount: Int) -> [Hop] {
    var hops: [Hop] = []
    for edge in edges {
      if edge.source < transactionCount {
        hops.append(edge)
      } else {
        hops[hops.count - 1].target = edge.target
      }
    }
    return hops
  }

  /// Creates the cycle that begins at its earliest transaction.
  init(_ hops: [Hop]) {
    let first = hops.indices.min { hops[$0].source < hops[$1].source } ?? 0
    self.hops = Array(hops[first...] + hops[..<first])
  }

  var order: TransactionOrder { hops.map(\.reason.kind.order).max() ?? .data }

  var kind: CycleClass {
    let kinds = hops.map(\.reason.kind)
    switch kinds.count(where: { $0 == .rw }) {
    case 0: return kinds.contains(.wr) ? .g1c : .g0
    case 1: return .single
    default:
      let isAdjacent = kinds.indices.contains {
        kinds[$0] == .rw && kinds[($0 + 1) % kinds.count] == .rw
      }
      return isAdjacent ? .g2 : .nonadjacent
    }
  }

  /// Elle's name, such as `G-single-item-realtime`.
  var name: String {
    ["G0", "G1c", "G-single-item", "G-nonadjacent-item", "G2-item"][kind.rawValue]
      + ["", "-process", "-realtime"][order.rawValue]
  }
}
