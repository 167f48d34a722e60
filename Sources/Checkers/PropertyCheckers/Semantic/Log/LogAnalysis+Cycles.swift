import Checking
import Histories

/// Whether transactions depend on one another in a circle (Adya 1999: G0 and G1c).
///
/// The order of a process and that of real time count, too (Kingsbury and Alvaro 2020): no transaction
/// depends on what began when it was over.
extension LogAnalysis {
  /// From the transaction that sends a message to those that poll it.
  private var readEdges: [(from: Int, to: Int)] {
    var edges: [(from: Int, to: Int)] = []
    for (number, transaction) in history.transactions.enumerated() where order.hasCommitted[number]
    {
      for item in transaction.polls {
        guard let writer = order.writer[item.message], order.hasCommitted[writer],
          writer != number
        else { continue }
        edges.append((writer, number))
      }
    }
    return edges
  }

  /// From the transaction that sends a message to the one that sends the next in the log.
  ///
  /// Lone messages are those whose operation does nothing else, so that all of it happens at once.
  private func writeEdges(amongLoneMessages isLone: Bool) -> [(from: Int, to: Int)] {
    var edges: [(from: Int, to: Int)] = []
    var last: (key: Int, writer: Int)?
    for slot in order.slots {
      guard let writer = order.writer[slot.claims[0].message], order.hasCommitted[writer],
        !isLone || history.transactions[writer].isLoneMessage
      else { continue }
      if let last, last.key == slot.key, last.writer != writer {
        edges.append((last.writer, writer))
      }
      last = (slot.key, writer)
    }
    return edges
  }

  /// Cycles of writes (G0), and those with reads (G1c).
  ///
  /// Where transactions may interleave their writes, cycles with write edges are normal, except
  /// among lone messages.
  var cycles: [LogFinding] {
    let (reads, writes) = (readEdges, writeEdges(amongLoneMessages: false))
    let precedences: [(LogFinding.Precedence, [(from: Int, to: Int)])] = [
      (.none, []), (.process, processEdges), (.realTime, processEdges + realTimeEdges),
    ]
    let count = history.transactions.count
    let all = DependencyGraph(nodeCount: count, edges: reads + writes + precedences[2].1)
    guard !all.cyclicComponents().isEmpty else { return [] }
    var search = CycleSearch(nodeCount: count)
    let lone = writeEdges(amongLoneMessages: true)
    for (precedence, edges) in precedences {
      search.run(precedence, reads: reads, others: lone + edges)
    }
    for (precedence, edges) in precedences {
      search.run(precedence, reads: [], others: writes + edges, isHarmless: !isolatesWrites)
    }
    for (precedence, edges) in precedences {
      search.run(precedence, reads: reads, others: writes + edges, isHarmless: !isolatesWrites)
    }
    return search.found.map { cycle in
      LogFinding(
        kind: cycle.hasReads ? .circularFlow : .writeCycle, key: nil,
        operations: cycle.nodes.map { history.transactions[$0].id }, isHarmless: cycle.isHarmless,
        precedence: cycle.precedence)
    }
  }
}

/// Looks for cycles in one graph after the other, and tells nothing twice.
private struct CycleSearch {
  struct Cycle {
    let hasReads: Bool
    let nodes: [Int]
    let isHarmless: Bool
    let precedence: LogFinding.Precedence
  }

  let nodeCount: Int
  private(set) var found: [Cycle] = []

  init(nodeCount: Int) { self.nodeCount = nodeCount }

  /// Adds a cycle for each component that holds none of its kind yet, with reads if there are any.
  mutating func run(
    _ precedence: LogFinding.Precedence, reads: [(from: Int, to: Int)],
    others: [(from: Int, to: Int)], isHarmless: Bool = false
  ) {
    let graph = DependencyGraph(nodeCount: nodeCount, edges: reads + others)
    let components = graph.cyclicComponents()
    guard !components.isEmpty else { return }
    var component: [Int?] = Array(repeating: nil, count: nodeCount)
    for (number, nodes) in components.enumerated() {
      for node in nodes { component[node] = number }
    }
    var read: [(from: Int, to: Int)?] = Array(repeating: nil, count: components.count)
    for edge in reads.reversed() where component[edge.from] == component[edge.to] {
      if let number = component[edge.from] { read[number] = edge }
    }
    var isTold = Array(repeating: false, count: components.count)
    for cycle in found {
      guard let number = component[cycle.nodes[0]] else { continue }
      isTold[number] = isTold[number] || cycle.hasReads == (read[number] != nil)
    }
    for (number, nodes) in components.enumerated() where !isTold[number] {
      let cycle =
        read[number].map { [$0.from] + graph.path(from: $0.to, to: $0.from, in: nodes) }
        ?? graph.cycle(in: nodes)
      let first = cycle.indices.min { cycle[$0] < cycle[$1] } ?? 0
      found.append(
        Cycle(
          hasReads: read[number] != nil, nodes: Array(cycle[first...] + cycle[..<first]),
          isHarmless: isHarmless, precedence: precedence))
    }
  }
}
