import Checking
import Determinism
import Histories

extension AnomalyWording {
  /// The most edges that an anomaly's text lists, so that it stays readable; the anomaly's `cycle` has all.
  private static var mostEdgesTold: Int { 12 }
  /// The most transactions that a cycle's headline names; it counts more than these, to fit a line or two.
  private static var mostTransactionsNamed: Int { 6 }
  /// The most keys that a cycle's headline names; it counts more than these, to fit a line or two.
  private static var mostKeysNamed: Int { 4 }

  /// Describes a cycle of the dependencies that were inferred from the history.
  func anomaly(_ cycle: Cycle) -> Anomaly {
    let alias: String = commonName(of: cycle).map { " (\($0))" } ?? ""
    return anomaly(cycle, named: cycle.name, headline: "\(summary(of: cycle))\(alias)")
  }

  /// Returns the everyday name of a cycle, such as `write skew`, or nil if it has none.
  ///
  /// Most of these names apply only to the smallest cycles of their classes.
  private func commonName(of cycle: Cycle) -> String? {
    let kinds = cycle.hops.map(\.reason.kind)
    let spansKeys = cycle.order == .data && keys(of: cycle).count > 1
    return switch cycle.kind {
    case .g0: "a write cycle"
    case .g1c: "circular information flow"
    case .single where kinds.count == 2 && cycle.order != .data: "a stale read"
    case .single where kinds.count == 2 && spansKeys && kinds.contains(.wr): "read skew"
    case .nonadjacent where kinds.count == 4 && spansKeys && !kinds.contains(.ww): "a long fork"
    case .g2 where kinds.count == 2 && spansKeys: "write skew"
    case .single, .nonadjacent, .g2: nil
    }
  }

  /// Describes one example of a cycle, after a search has found that every order of the versions has a cycle.
  func anomaly(_ cycle: Cycle, named name: String, refuting level: IsolationLevel) -> Anomaly {
    anomaly(
      cycle, named: name,
      headline: """
        no order of the writes satisfies \(level.rawValue); in one of them \(summary(of: cycle))
        """)
  }

  /// Describes a cycle in which a read missed a write that the level of visibility required it to see.
  ///
  /// `past` holds the dependencies that make the writer visible to the reader.
  func anomaly(_ cycle: Cycle, lacking visibility: Visibility, past: ReasonGraph<Dependency>)
    -> Anomaly
  {
    let (name, what) =
      switch visibility {
      case .monotonic: ("non-monotonic-read", "a transaction that it had already read from")
      case .atomic: ("fractured-read", "a transaction that it saw or that its session committed")
      case .causal: ("causality-violation", "a transaction in its causal past")
      }
    let read = cycle.hops.first { [.rw, .implied].contains($0.reason.kind) }?.reason.step ?? 0
    return anomaly(
      cycle, named: name, headline: "\(who(read)) missed a write to \(key(of: read)) by \(what)",
      past: past)
  }

  /// Returns the cycle formed by the dependencies from a writer to a reader and the read that missed the write.
  func cycle(of writer: Int32, missedBy read: Int32, in past: ReasonGraph<Dependency>) -> Cycle {
    let reader = table[read].transaction
    // Any element of a list shows its writer.
    let shown = table.transactions[Int(reader)].steps.first { step in
      table.datatype == .list && !table[step].isWrite && write(of: writer, seenBy: step) != nil
    }
    let path =
      shown.map { [Cycle.Hop(source: writer, target: reader, reason: Dependency(.wr, step: $0))] }
      ?? path(from: writer, to: reader, in: past)
    return Cycle(
      path + [Cycle.Hop(source: reader, target: writer, reason: Dependency(.rw, step: read))])
  }

  /// Returns a short chain of dependencies from one transaction to another.
  private func path(from start: Int32, to end: Int32, in past: ReasonGraph<Dependency>) -> [Cycle
    .Hop]
  {
    let edges = (past.shortPath(from: Int(start), to: Int(end)) ?? []).map {
      Cycle.Hop(source: $0.source, target: $0.target, reason: $0.reason)
    }
    return Cycle.hops(along: edges, transactionCount: past.operationCount)
  }

  /// Returns the sorted indices of the keys on which a cycle has data dependencies.
  private func keys(of cycle: Cycle) -> [Int32] {
    Set(cycle.hops.filter { $0.reason.kind.order == .data }.map { table[$0.reason.step].key })
      .sorted()
  }

  /// Summarises a cycle, as in `T1 and T4 form a dependency cycle on keys 1 and 2`.
  private func summary(of cycle: Cycle) -> StructuredText {
    let transactions: StructuredText =
      cycle.hops.count > Self.mostTransactionsNamed
      ? "\(cycle.hops.count) transactions"
      : StructuredText(listing: cycle.hops.map { "\(transaction: $0.source)" })
    let keys: [String] = keys(of: cycle).map { table.name(ofKey: $0).excerpt }
    let keyList: String =
      keys.count > Self.mostKeysNamed
      ? "\(keys.count) keys" : (keys.count == 1 ? "key " : "keys ") + Sentence.list(keys)
    return "\(transactions) form a dependency cycle on \(keyList)"
  }

  /// Returns the anomaly of a cycle, whose text is the headline and then a sentence for each edge.
  private func anomaly(
    _ cycle: Cycle, named name: String, headline: StructuredText,
    past: ReasonGraph<Dependency>? = nil
  ) -> Anomaly {
    var text = headline
    var edges: [CycleEdge] = []
    for (index, hop) in cycle.hops.enumerated() {
      let clause = clause(hop, past: index < Self.mostEdgesTold ? past : nil)
      edges.append(edge(hop, saying: clause))
      guard index < Self.mostEdgesTold else { continue }
      text.append(". \(transaction: hop.source) precedes \(transaction: hop.target)")
      text.append(" (\(edges[index].kind)): \(clause)")
    }
    let untold = cycle.hops.count - Self.mostEdgesTold
    if untold > 0 {
      text.append(". \(untold) more edges lead back to \(transaction: cycle.hops[0].source)")
    }
    let members = cycle.hops.map { id($0.source) }
    let witnesses = cycle.hops.filter { $0.reason.kind == .implied }.map {
      id(table[$0.reason.step].transaction)
    }
    let keys = keys(of: cycle)
    var anomaly = Anomaly(
      name, key: keys.count == 1 ? table.name(ofKey: keys[0]) : nil,
      operations: members + witnesses.distinct.filter { !members.contains($0) }, describedBy: text)
    anomaly.gist = headline.text
    anomaly.cycle = edges
    return anomaly
  }

  /// Returns the public form of an edge; `clause` is its evidence, if the caller has written that already.
  func edge(_ hop: Cycle.Hop, saying clause: StructuredText? = nil) -> CycleEdge {
    let kind = hop.reason.kind
    return CycleEdge(
      source: id(hop.source), target: id(hop.target), kind: kind == .implied ? "ww" : "\(kind)",
      key: kind.order == .data ? table.name(ofKey: table[hop.reason.step].key) : nil,
      text: (clause ?? self.clause(hop, past: nil)).text)
  }

  /// Describes the reads and writes that prove one edge; with `past`, also why a writer had to be visible.
  private func clause(_ hop: Cycle.Hop, past: ReasonGraph<Dependency>?) -> StructuredText {
    let step: Int32 = hop.reason.step
    let source: StructuredText = "\(transaction: hop.source)"
    let target: StructuredText = "\(transaction: hop.target)"
    let chosen: String = hop.isChosen ? " in this order" : ""
    switch hop.reason.kind {
    case .process: return "the same process ran \(source) and then \(target)"
    case .realtime: return "\(source) completed before \(target) was invoked"
    case .wr:
      let write = write(of: hop.source, seenBy: step) ?? table[step].source
      return "\(target) \(action(step)) and so observed \(owned(write))"
    case .ww:
      let write: Int32 = write(of: hop.source, before: step)
      return "\(target) \(action(step)) after \(owned(write))\(chosen)"
    case .rw:
      let write = write(of: hop.target, missedBy: step)
      let order: String = hop.isChosen ? ", which is later" : ""
      return "\(source) \(action(step)) and so missed \(owned(write))\(order)\(chosen)"
    case .implied:
      let path = past.map { self.path(from: hop.source, to: table[step].transaction, in: $0) } ?? []
      var chain: StructuredText = source
      for link in path {
        chain.append(" -\(String(describing: link.reason.kind))-> \(transaction: link.target)")
      }
      let route: StructuredText = path.isEmpty ? "" : " (\(chain))"
      return """
        \(who(step)) \(action(step)) from \(target) although it had to see \(source)\
        \(route), so that \(owned(write(of: hop.source, before: step))) is the older one
        """
    }
  }

  /// Returns a transaction's writes to the key that a step accesses.
  private func writes(of transaction: Int32, like step: Int32) -> [Int32] {
    table.transactions[Int(transaction)].steps.filter {
      table[$0].isWrite && table[$0].key == table[step].key
    }
  }

  /// Returns whether the result of a read contains the value of a write.
  private func isReturned(_ write: Int32, by read: Int32) -> Bool {
    table.datatype == .list
      ? table.elements(of: table[read]).contains(table[write].value)
      : table[read].value == table[write].value
  }

  /// Returns a transaction's last write whose value a read returned.
  private func write(of transaction: Int32, seenBy read: Int32) -> Int32? {
    writes(of: transaction, like: read).last { isReturned($0, by: read) }
  }

  /// Returns a transaction's first append that a read lacks, or else its last write to that key.
  private func write(of transaction: Int32, missedBy read: Int32) -> Int32 {
    let all = writes(of: transaction, like: read)
    let first = table.datatype == .list ? all.first { !isReturned($0, by: read) } : nil
    return first ?? all[all.count - 1]
  }

  /// Returns a transaction's last write that comes before a step; appends of two transactions may interleave.
  private func write(of transaction: Int32, before step: Int32) -> Int32 {
    let all = writes(of: transaction, like: step)
    let limit = table[step].length < 0 ? .max : table[step].length
    return all.last { (0..<limit).contains(table[$0].length) } ?? all[all.count - 1]
  }
}
