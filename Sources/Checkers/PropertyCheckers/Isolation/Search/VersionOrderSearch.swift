import Checking

/// Searches for an order of the writes that the history leaves unordered, under which a level holds.
///
/// The problem is NP-complete. A topological order of the known dependencies is a candidate
/// execution. Only where it misplaces two writes of a key is their order chosen, which adds edges
/// and moves the nodes between them; a choice that closes a cycle teaches a clause. Each transaction
/// has a node for its snapshot and one for its commit, which coincide in a serial execution.
struct VersionOrderSearch {
  enum Result {
    case found
    /// Every order closes a forbidden cycle; this one is among the last that were met.
    case refuted(Cycle)
    case exhausted
  }

  /// How many edges may be followed for each configuration of the limits; both take about as long.
  private static var stepsPerConfiguration: Int { 25 }

  private let table: TransactionTable
  private let unordered: [[Int32]]
  private let reads: Grouping
  private let execution: Execution
  private var graph: AcyclicGraph
  private var choices: Choices = Choices()
  /// The two writes of each variable; its even literal puts them in this order.
  private var pairs: [(Int32, Int32)] = []
  private var variables: NumberTable = NumberTable()
  /// How many edges there were before each applied literal.
  private var edgeCounts: [Int] = []
  /// The cycles of the latest conflicts.
  private var lastCycles: [[AcyclicGraph.Edge]] = []
  private var scanned: Int = 0

  /// Prepares the search; the known dependencies must have no cycle that the execution forbids.
  init(
    _ observed: Observations, known: SerializationGraph, execution: Execution,
    order: TransactionOrder
  ) {
    (table, unordered, reads) = (observed.table, known.unordered, observed.readsByVersion())
    self.execution = execution
    let transactions = observed.table.transactions
    let count = Int32(transactions.count)
    var edges: [AcyclicGraph.Edge] = known.graph.edges.lazy.filter {
      $0.reason.kind.order == .data || $0.reason.kind.order == order
    }.map {
      Self.edge($0.source, before: $0.target, reason: $0.reason, in: execution, count: count)
    }
    if execution != .serial {
      edges += (0..<count).map { .init(2 * $0, before: 2 * $0 + 1, reason: Dependency(.implied)) }
    }
    // Databases mostly commit in the order in which they answer.
    let times = transactions.map { $0.outcome == .ok ? $0.completedAt : $0.invokedAt }
    let byTime: [Int32] = (0..<count).sorted { times[Int($0)] < times[Int($1)] }
    let preferred: [Int32] = byTime.map { 2 * $0 + 1 }
    graph = AcyclicGraph(nodeCount: 2 * known.graph.nodeCount, edges: edges, preferred: preferred)
  }

  /// The snapshot of transaction `t` is node `2t`; its commit, or helper `t`, is node `2t + 1`.
  private static func edge(
    _ source: Int32, before target: Int32, reason: Dependency, literal: Int32 = -1,
    in execution: Execution, count: Int32
  ) -> AcyclicGraph.Edge {
    let isSplit = execution != .serial
    let leavesSnapshot = isSplit && source < count && reason.kind == .rw
    let entersCommit = reason.kind == .rw || reason.kind == .ww && execution == .prefix
    let entersSnapshot = isSplit && target < count && !entersCommit
    return AcyclicGraph.Edge(
      2 * source + (leavesSnapshot ? 0 : 1), before: 2 * target + (entersSnapshot ? 0 : 1),
      reason: reason, literal: literal)
  }

  /// Searches until it knows, or has used the limits beyond some passes over the history.
  mutating func run(within limits: SearchLimits) -> Result {
    let steps = min(limits.configurations, .max / 1024) * Self.stepsPerConfiguration
    let (budget, mostEdges) = (
      steps + 16 * graph.edges.count, graph.edges.count + limits.bytes / 64
    )
    var isSettled = false
    while !isSettled {
      isSettled = true
      for writes in unordered {
        let ordered = writes.sorted { commit(of: $0) < commit(of: $1) }
        scanned += 4 * writes.count
        for (earlier, later) in zip(ordered, ordered.dropFirst())
        where isMisplaced(earlier, before: later) {
          guard graph.cost + choices.cost + scanned < budget,
            graph.edges.count + 4 * pairs.count < mostEdges
          else { return .exhausted }
          isSettled = false
          choices.decide(literal(earlier, before: later))
          guard propagate() else { return .refuted(witness()) }
        }
      }
    }
    return .found
  }

  private func commit(of step: Int32) -> Int32 { graph.ranks[2 * Int(table[step].transaction) + 1] }

  private func snapshot(of step: Int32) -> Int32 {
    graph.ranks[2 * Int(table[step].transaction) + (execution == .serial ? 1 : 0)]
  }

  /// Whether two writes commit in this order although they overlap, or a read misses the later.
  private mutating func isMisplaced(_ earlier: Int32, before later: Int32) -> Bool {
    guard commit(of: earlier) < commit(of: later) else { return false }
    if execution == .snapshot, snapshot(of: later) < commit(of: earlier) { return true }
    scanned += reads.places(of: earlier).count
    return reads.places(of: earlier).contains {
      snapshot(of: reads.member(at: $0)) > commit(of: later)
    }
  }

  private mutating func literal(_ earlier: Int32, before later: Int32) -> Int32 {
    let pair = (min(earlier, later), max(earlier, later))
    let name = UInt64(pair.0) << 32 | UInt64(pair.1)
    let variable = variables[name].map { Int32($0) } ?? choices.addVariable()
    if variable == pairs.count {
      variables[name] = UInt32(variable)
      pairs.append(pair)
    }
    return 2 * variable + (earlier < later ? 0 : 1)
  }

  /// Applies the pending literals and all that they force; false if no choice avoids a cycle.
  private mutating func propagate() -> Bool {
    while let literal = choices.next() {
      edgeCounts.append(graph.edges.count)
      guard let conflict = apply(literal) ?? choices.propagate(literal) else { continue }
      guard choices.learn(from: conflict) else { return false }
      graph.truncate(to: edgeCounts[choices.applied])
      edgeCounts.removeLast(edgeCounts.count - choices.applied)
    }
    return true
  }

  /// Adds the edges of a literal, or returns the literals on a cycle that they close.
  private mutating func apply(_ literal: Int32) -> [Int32]? {
    let pair = pairs[Int(literal >> 1)]
    let (earlier, later) = literal & 1 == 0 ? pair : (pair.1, pair.0)
    let (writer, count) = (table[later].transaction, Int32(table.transactions.count))
    for step in [earlier] + reads[earlier] where table[step].transaction != writer {
      let reason = step == earlier ? Dependency(.ww, step: later) : Dependency(.rw, step: step)
      let edge = Self.edge(
        table[step].transaction, before: writer, reason: reason, literal: literal, in: execution,
        count: count)
      guard let cycle = graph.add(edge) else { continue }
      lastCycles = lastCycles.suffix(7) + [cycle]
      return cycle.map(\.literal).filter { $0 >= 0 }
    }
    return nil
  }

  /// The last cycle, or one with an `rw` that refuted the opposite choice: that one shows the read.
  private func witness() -> Cycle {
    let last = lastCycles[lastCycles.count - 1].filter { $0.literal >= 0 }.map { $0.literal >> 1 }
    let related = lastCycles.filter { $0.contains { last.contains($0.literal >> 1) } }
    let cycles = related.map { edges in
      let between = edges.filter { $0.source >> 1 != $0.target >> 1 }.map {
        Cycle.Hop(
          source: $0.source >> 1, target: $0.target >> 1, reason: $0.reason,
          isChosen: $0.literal >= 0)
      }
      return Cycle(Cycle.hops(along: between, transactionCount: table.transactions.count))
    }
    return cycles.last { $0.kind > .g1c } ?? cycles[cycles.count - 1]
  }
}
