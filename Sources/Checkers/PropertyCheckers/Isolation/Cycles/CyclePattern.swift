/// A family of cycles, as an automaton with two states that reads the kinds of their edges.
///
/// A cycle is a first edge and a path from its target, entered in `firstState`, back to its source,
/// reached in state 0.
struct CyclePattern {
  enum Shape {
    /// The cycles of a class. `nonadjacent` takes in G-single, and `g2` every cycle with an `rw`.
    case within(CycleClass)
    /// Two `rw` edges in a row, where milder cycles would hide them.
    case adjacent
    /// What prefix consistency forbids: each `rw` follows a `wr` or a process edge.
    case prefix
    /// Cycles without `rw` through an edge that visibility implies.
    case implied
  }

  let shape: Shape
  let order: TransactionOrder

  /// The pattern whose strongly connected components confine the search for this one.
  ///
  /// Where that is the pattern itself, every first edge within a component lies on a cycle.
  var hull: CyclePattern {
    switch shape {
    case .within(.single): CyclePattern(shape: .within(.nonadjacent), order: order)
    case .within, .adjacent, .prefix, .implied: self
    }
  }

  var firstKind: Dependency.Kind {
    switch shape {
    case .within(.g0): .ww
    case .within(.g1c): .wr
    case .implied: .implied
    case .within, .adjacent, .prefix: .rw
    }
  }

  var firstState: Int {
    switch shape {
    case .within(.g0), .within(.g1c), .within(.g2), .implied: 0
    case .within, .adjacent, .prefix: 1
    }
  }

  /// The state behind an edge that leaves a transaction, or nil if the edge may not follow.
  func state(after kind: Dependency.Kind, in state: Int) -> Int? {
    guard kind.order <= order, kind != .implied || firstKind == .implied else { return nil }
    switch shape {
    case .within(.g0): return kind == .rw || kind == .wr ? nil : 0
    case .within(.g1c), .within(.single), .implied: return kind == .rw ? nil : 0
    case .within(.nonadjacent): return kind != .rw ? 0 : state == 0 ? 1 : nil
    case .within(.g2): return 0
    case .adjacent: return state == 0 || kind == .rw ? 0 : nil
    case .prefix: return kind == .ww ? 1 : kind != .rw ? 0 : state == 0 ? 1 : nil
    }
  }
}
