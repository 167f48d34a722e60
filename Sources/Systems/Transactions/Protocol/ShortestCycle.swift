import Determinism

/// A shortest cycle through a vertex, beginning with it; nil if there is none.
func shortestCycle<Vertex: Comparable & Sendable>(
  through start: Vertex, successors: (Vertex) -> [Vertex]
) -> [Vertex]? {
  var parents = SortedMap<Vertex, Vertex>()
  var (queue, next) = ([start], 0)
  while next < queue.count {
    let vertex = queue[next]
    next += 1
    for successor in successors(vertex) where parents[successor] == nil {
      if successor == start { return sequence(first: vertex) { parents[$0] }.reversed() }
      parents[successor] = vertex
      queue.append(successor)
    }
  }
  return nil
}
