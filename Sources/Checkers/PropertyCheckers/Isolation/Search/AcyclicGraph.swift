/// A graph that keeps a topological order while edges come and go (Pearce and Kelly 2006).
struct AcyclicGraph {
  struct Edge {
    let source: Int32
    let target: Int32
    let reason: Dependency
    /// The choice that added it, or -1.
    let literal: Int32
    /// The edges that were added before it with the same source, and with the same target.
    fileprivate var nextOut: Int32 = -1
    fileprivate var nextIn: Int32 = -1

    init(_ source: Int32, before target: Int32, reason: Dependency, literal: Int32 = -1) {
      (self.source, self.target, self.reason, self.literal) = (source, target, reason, literal)
    }
  }

  private(set) var edges: [Edge] = []
  /// The place of each node in the order.
  private(set) var ranks: [Int32]
  /// How many edges were followed so far.
  private(set) var cost: Int = 0
  private var lastOut: [Int32]
  private var lastIn: [Int32]
  private var visits: [(search: Int32, edge: Int32)]
  private var search: Int32 = 0

  /// Orders an acyclic graph: nodes as in `preferred`, each as late as its successors allow.
  init(nodeCount: Int, edges: [Edge], preferred: [Int32]) {
    ranks = Array(repeating: -1, count: nodeCount)
    (lastOut, lastIn) = (ranks, ranks)
    visits = Array(repeating: (0, -1), count: nodeCount)
    self.edges.reserveCapacity(edges.count)
    for edge in edges { link(edge) }
    var (pending, path, rank) = (lastIn, [Int](), Int32(0))
    for root in preferred + Array(0..<Int32(nodeCount)) where ranks[Int(root)] == -1 {
      path.append(Int(root))
      while let node = path.last {
        ranks[node] = -2
        guard pending[node] >= 0 else {
          (ranks[path.removeLast()], rank) = (rank, rank + 1)
          continue
        }
        let edge = self.edges[Int(pending[node])]
        pending[node] = edge.nextIn
        precondition(ranks[Int(edge.source)] != -2, "the known dependencies have no cycle")
        if ranks[Int(edge.source)] == -1 { path.append(Int(edge.source)) }
      }
    }
  }

  private mutating func link(_ edge: Edge) {
    var edge = edge
    (edge.nextOut, edge.nextIn) = (lastOut[Int(edge.source)], lastIn[Int(edge.target)])
    lastOut[Int(edge.source)] = Int32(edges.count)
    lastIn[Int(edge.target)] = Int32(edges.count)
    edges.append(edge)
  }

  /// Removes the latest edges; the order stays as it is.
  mutating func truncate(to count: Int) {
    while edges.count > count {
      let edge = edges.removeLast()
      (lastOut[Int(edge.source)], lastIn[Int(edge.target)]) = (edge.nextOut, edge.nextIn)
    }
  }

  /// Adds an edge, or returns the shortest cycle that it would close, beginning with it.
  mutating func add(_ edge: Edge) -> [Edge]? {
    let (low, high) = (ranks[Int(edge.target)], ranks[Int(edge.source)])
    if low < high {
      let behind = reach(from: edge.target, isForward: true, within: low...high, goal: edge.source)
      guard visits[Int(edge.source)].search != search else {
        var (path, node) = ([Edge](), edge.source)
        while node != edge.target {
          path.append(edges[Int(visits[Int(node)].edge)])
          node = path[path.count - 1].source
        }
        return [edge] + path.reversed()
      }
      let ahead = reach(from: edge.source, isForward: false, within: low...high, goal: -1)
      let moved = inOrder(ahead) + inOrder(behind)
      for (node, rank) in zip(moved, moved.map { ranks[Int($0)] }.sorted()) {
        ranks[Int(node)] = rank
      }
    }
    link(edge)
    return nil
  }

  private func inOrder(_ nodes: [Int32]) -> [Int32] {
    nodes.sorted { ranks[Int($0)] < ranks[Int($1)] }
  }

  /// The nodes within some ranks that a node leads to, or that lead to it, breadth first.
  private mutating func reach(
    from start: Int32, isForward: Bool, within range: ClosedRange<Int32>, goal: Int32
  ) -> [Int32] {
    search += 1
    visits[Int(start)].search = search
    var (found, next) = ([start], 0)
    while next < found.count {
      var place = isForward ? lastOut[Int(found[next])] : lastIn[Int(found[next])]
      next += 1
      while place >= 0 {
        let edge = edges[Int(place)]
        let node = isForward ? edge.target : edge.source
        cost += 1
        if range.contains(ranks[Int(node)]), visits[Int(node)].search != search {
          visits[Int(node)] = (search, place)
          found.append(node)
          if node == goal { return found }
        }
        place = isForward ? edge.nextOut : edge.nextIn
      }
    }
    return found
  }
}
