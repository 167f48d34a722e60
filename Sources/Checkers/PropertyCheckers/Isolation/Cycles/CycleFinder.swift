import OrreryBase

/// Finds shortest cycles of each class in the cyclic components of a serialization graph.
///
/// Whether a level is violated is decided by components alone, in linear time. Only the choice of
/// the witness has a budget: when that ends, the shortest cycle so far is taken.
struct CycleFinder {
  private typealias Graph = ReasonGraph<Dependency>

  /// The edges on cycles, between nodes that are numbered anew.
  private var graph: Graph
  private let successors: Graph.Adjacency
  /// The number that each node has in the whole graph.
  private let names: [Int32]

  /// Keeps what lies on cycles no milder than `mildest`; nil if nothing does.
  init?(_ whole: ReasonGraph<Dependency>, mildest: CycleClass, order: TransactionOrder) {
    let widest = CyclePattern(shape: .within(mildest <= .g1c ? mildest : .g2), order: order)
    let isUsed = (0..<8).map { raw in
      Dependency.Kind(rawValue: raw).map { $0 == .implied || widest.state(after: $0, in: 0) != nil }
        == true
    }
    let labels = DependencyGraph(nodeCount: whole.nodeCount) { add in
      for edge in whole.edges where isUsed[Int(edge.reason.kind.rawValue)] {
        add(Int(edge.source), Int(edge.target))
      }
    }.componentLabels()
    names = (0..<Int32(whole.nodeCount)).filter { labels[Int($0)] >= 0 }
    guard !names.isEmpty else { return nil }
    var numbers = labels
    for (number, name) in names.enumerated() { numbers[Int(name)] = Int32(number) }
    graph = Graph(operationCount: names.count { $0 < whole.operationCount })
    while graph.nodeCount < names.count { _ = graph.addHelper() }
    for edge in whole.edges where isUsed[Int(edge.reason.kind.rawValue)] {
      let (source, target) = (Int(edge.source), Int(edge.target))
      guard labels[source] >= 0, labels[source] == labels[target] else { continue }
      graph.addEdge(Int(numbers[source]), target: Int(numbers[target]), reason: edge.reason)
    }
    successors = Graph.Adjacency(graph)
  }

  /// A shortest cycle for each anomaly up to a class and an order.
  ///
  /// An anomaly is left out where one that is found violates every level that it would.
  func cycles(upTo mildest: CycleClass, order: TransactionOrder) -> [Cycle] {
    var found: [Cycle] = []
    for order in TransactionOrder.allCases.filter({ $0 <= order }) {
      for kind in CycleClass.allCases.filter({ $0 <= mildest }) {
        let severer = found.filter { $0.kind <= kind }
        guard !severer.contains(where: { $0.order < order }),
          kind != .nonadjacent || severer.isEmpty
        else { continue }
        let shape: CyclePattern.Shape = kind == .g2 && !severer.isEmpty ? .adjacent : .within(kind)
        guard let cycle = shortest(CyclePattern(shape: shape, order: order)).map(sharpened),
          !found.contains(where: { $0.name == cycle.name })
        else { continue }
        found.append(cycle)
      }
    }
    return found
  }

  /// The same cycle with the most severe dependency between each two of its transactions.
  private func sharpened(_ cycle: Cycle) -> Cycle {
    var cycle = cycle
    for (place, hop) in cycle.hops.enumerated() where hop.reason.kind.order == .data {
      for edge in successors[names.partitioningIndex { $0 >= hop.source }] {
        let edge = graph.edges[Int(edge)]
        guard names[Int(edge.target)] == hop.target,
          edge.reason.kind.rawValue < cycle.hops[place].reason.kind.rawValue
        else { continue }
        cycle.hops[place].reason = edge.reason
      }
    }
    return cycle
  }

  /// A cycle of a pattern through the fewest transactions.
  func shortest(_ pattern: CyclePattern) -> Cycle? {
    var walk = Walk(labels: labels(for: pattern.hull))
    let budget = 1_000_000 + 8 * graph.edges.count
    var best: [Cycle.Hop]?
    for (place, edge) in graph.edges.enumerated()
    where edge.reason.kind == pattern.firstKind && edge.source < graph.operationCount {
      let (start, end) = (2 * Int(edge.target) + pattern.firstState, 2 * Int(edge.source))
      guard walk.labels[end] >= 0, walk.labels[start] == walk.labels[end] else { continue }
      let longest = (best?.count ?? .max) - 1
      if let path = path(from: start, to: end, pattern: pattern, longest: longest, walk: &walk) {
        best = simplified(hops(along: [place] + path))
      }
      if best?.count == 2 || walk.cost > budget { break }
    }
    return best.map(Cycle.init)
  }

  /// Node `n` in state `s` is `2n + s`; a helper passes the state on.
  private func successor(of place: Int, along edge: Graph.Edge, in pattern: CyclePattern) -> Int? {
    let state =
      edge.source < graph.operationCount
      ? pattern.state(after: edge.reason.kind, in: place & 1) : place & 1
    return state.map { 2 * Int(edge.target) + $0 }
  }

  private func labels(for pattern: CyclePattern) -> [Int32] {
    if case .adjacent = pattern.shape {
      let labels = labels(for: CyclePattern(shape: .within(.g2), order: pattern.order))
      return labels.indices.map { labels[$0 & ~1] }
    }
    return DependencyGraph(nodeCount: 2 * graph.nodeCount) { add in
      for edge in graph.edges {
        for place in 2 * Int(edge.source)...2 * Int(edge.source) + pattern.firstState {
          if let next = successor(of: place, along: edge, in: pattern) { add(place, next) }
        }
      }
    }.componentLabels()
  }

  /// What the searches for one pattern share.
  private struct Walk {
    let labels: [Int32]
    /// For each place the search that reached it last, and from where along which edge.
    var arrivals: [(search: Int32, from: Int32, edge: Int32)]
    var search: Int32 = 0
    var cost: Int = 0

    init(labels: [Int32]) {
      self.labels = labels
      arrivals = Array(repeating: (0, 0, 0), count: labels.count)
    }

    func edges(from start: Int, to end: Int) -> [Int] {
      let places = sequence(first: end) { Int(arrivals[$0].from) }
      return Array(places.prefix { $0 != start }).reversed().map { Int(arrivals[$0].edge) }
    }
  }

  /// The edges of a path that closes a cycle of at most `longest` transactions; helpers are free.
  private func path(
    from start: Int, to end: Int, pattern: CyclePattern, longest: Int, walk: inout Walk
  ) -> [Int]? {
    walk.search += 1
    walk.arrivals[start].search = walk.search
    if case .adjacent = pattern.shape { walk.arrivals[start ^ 1].search = walk.search }
    // Helpers are expanded in the round of the transaction that leads to them.
    var (current, next, length) = ([start], [Int](), start >> 1 < graph.operationCount ? 2 : 1)
    while !current.isEmpty, length <= longest {
      while let place = current.popLast() {
        for edge in successors[place >> 1] {
          walk.cost += 1
          guard let target = successor(of: place, along: graph.edges[Int(edge)], in: pattern),
            walk.labels[target] == walk.labels[end], walk.arrivals[target].search != walk.search
          else { continue }
          walk.arrivals[target] = (walk.search, Int32(place), edge)
          guard target != end else { return walk.edges(from: start, to: end) }
          if target >> 1 < graph.operationCount {
            next.append(target)
          } else {
            current.append(target)
          }
        }
      }
      (current, next, length) = (next.reversed(), [], length + 1)
    }
    return nil
  }

  private func hops(along places: [Int]) -> [Cycle.Hop] {
    let edges = places.map { graph.edges[$0] }.map {
      Cycle.Hop(source: $0.source, target: $0.target, reason: $0.reason)
    }
    return Cycle.hops(along: edges, transactionCount: graph.operationCount).map {
      Cycle.Hop(source: names[Int($0.source)], target: names[Int($0.target)], reason: $0.reason)
    }
  }

  /// A walk that meets a transaction in both states has a loop that is forbidden by itself.
  private func simplified(_ hops: [Cycle.Hop]) -> [Cycle.Hop] {
    var seen: [Int32: Int] = [:]
    for (place, hop) in hops.enumerated() {
      if let earlier = seen.updateValue(place, forKey: hop.target) {
        return Array(hops[earlier + 1...place])
      }
    }
    return hops
  }
}
