import OrreryBase

/// Why one transaction must be ordered before another, in 32 bits.
struct Dependency {
  enum Kind: UInt8 {
    case ww, wr, rw, process, realtime
    /// A write-write dependency that follows from what a third transaction saw.
    case implied

    var order: TransactionOrder {
      self == .process ? .process : self == .realtime ? .realtime : .data
    }
  }

  private let bits: UInt32

  /// `step` is the later write of a `ww`, and the read of a `wr`, an `rw` or an `implied`.
  init(_ kind: Kind, step: Int32 = 0) { bits = UInt32(step) << 3 | UInt32(kind.rawValue) }

  var kind: Kind { Kind(rawValue: UInt8(bits & 7)) ?? .ww }
  var step: Int32 { Int32(bits >> 3) }
}

/// Adya's direct serialization graph, as far as the history shows it.
///
/// An `rw` or `ww` edge may skip versions: the true graph then has that edge followed by `ww` edges,
/// which makes no cycle milder. Helper nodes keep the number of edges linear; every edge on a path
/// through helpers has the same kind.
struct SerializationGraph {
  typealias Step = TransactionTable.Step

  private(set) var graph: ReasonGraph<Dependency>
  /// For each key with several, the committed writes whose order the history leaves open.
  var unordered: [[Int32]] = []
  private var orders: [TransactionOrder] = []

  init(transactionCount: Int, expectedEdges: Int = 0) {
    graph = ReasonGraph(operationCount: transactionCount)
    graph.reserve(edges: expectedEdges)
  }

  mutating func add(_ source: Int32, before target: Int32, for reason: Dependency) {
    if source != target { graph.addEdge(Int(source), target: Int(target), reason: reason) }
  }

  /// Adds a `wr` edge for every read of another transaction's write.
  mutating func addReads(of table: TransactionTable) {
    for number in 0..<Int32(table.steps.count) where table[number].source >= 0 {
      let read = table[number]
      add(
        table[read.source].transaction, before: read.transaction, for: Dependency(.wr, step: number)
      )
    }
  }

  /// Adds an `rw` edge from each read to each write of another transaction, in linear space.
  ///
  /// The writes belong to distinct transactions.
  mutating func add(reads: ArraySlice<Int32>, missing writes: [Int32], in table: TransactionTable) {
    guard reads.count > 4, writes.count > 4 else {
      for read in reads {
        for write in writes {
          add(
            table[read].transaction, before: table[write].transaction,
            for: Dependency(.rw, step: read))
        }
      }
      return
    }
    // A reader that is one of the writers must not reach itself: it enters both chains beside it.
    let writers = writes.map { table[$0].transaction }.sorted()
    let (down, up) = (addChain(to: writers), Array(addChain(to: writers.reversed()).reversed()))
    for read in reads {
      let (reader, reason) = (table[read].transaction, Dependency(.rw, step: read))
      let below = writers.partitioningIndex { $0 >= reader }
      let above = below < writers.count && writers[below] == reader ? below + 1 : below
      if below > 0 { add(reader, before: down[below - 1], for: reason) }
      if above < writers.count { add(reader, before: up[above], for: reason) }
    }
  }

  /// Helpers of which each leads to its writer and all writers before it.
  private mutating func addChain(to writers: [Int32]) -> [Int32] {
    var helpers: [Int32] = []
    for writer in writers {
      let helper = Int32(graph.addHelper())
      add(helper, before: writer, for: Dependency(.rw))
      if let last = helpers.last { add(helper, before: last, for: Dependency(.rw)) }
      helpers.append(helper)
    }
    return helpers
  }

  /// Adds the edges of an order unless they are there.
  ///
  /// None leaves a transaction with an unknown outcome: it may have committed at any later time.
  mutating func include(_ order: TransactionOrder, of table: TransactionTable) {
    guard !orders.contains(order) else { return }
    orders.append(order)
    switch order {
    case .data: return
    case .process: addProcessOrder(of: table)
    case .realtime: addRealTimeOrder(of: table)
    }
  }

  private mutating func addProcessOrder(of table: TransactionTable) {
    // The helper that follows all that a process has completed.
    var latest = [Int32](repeating: -1, count: table.processCount)
    let reason = Dependency(.process)
    for (number, transaction) in table.transactions.enumerated() where transaction.isCommitted {
      let earlier = latest[Int(transaction.process)]
      if earlier >= 0 { add(earlier, before: Int32(number), for: reason) }
      guard transaction.outcome == .ok else { continue }
      let helper = Int32(graph.addHelper())
      add(Int32(number), before: helper, for: reason)
      if earlier >= 0 { add(earlier, before: helper, for: reason) }
      latest[Int(transaction.process)] = helper
    }
  }

  /// Helpers are points in time: one for each run of completions that no invocation interrupts.
  private mutating func addRealTimeOrder(of table: TransactionTable) {
    var events = [Int32](repeating: -1, count: 2 * table.transactions.count)
    for (number, transaction) in table.transactions.enumerated() where transaction.isCommitted {
      events[Int(transaction.invokedAt)] = Int32(number)
      if transaction.outcome == .ok { events[Int(transaction.completedAt)] = Int32(number) }
    }
    let reason = Dependency(.realtime)
    var (now, isOpen): (Int32, Bool) = (-1, false)
    for (event, number) in events.enumerated() where number >= 0 {
      guard table.transactions[Int(number)].invokedAt != event else {
        if now >= 0 { add(now, before: number, for: reason) }
        isOpen = false
        continue
      }
      if !isOpen {
        let next = Int32(graph.addHelper())
        if now >= 0 { add(now, before: next, for: reason) }
        (now, isOpen) = (next, true)
      }
      add(number, before: now, for: reason)
    }
  }
}
