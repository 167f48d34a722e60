import Checking
import Determinism
import Histories

extension AnomalyWording {
  /// The text of an anomaly tells this many edges; its `cycle` has all.
  private static var mostEdgesTold: Int { 12 }

  /// A cycle of inferred dependencies.
  func anomaly(_ cycle: Cycle) -> Anomaly {
    anomaly(
      cycle, named: cycle.name,
      headline: "\(subject(of: cycle))\(commonName(of: cycle).map { " (\($0))" } ?? "")")
  }

  /// Most everyday names describe only the smallest cycles of their classes.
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

  /// One of the cycles that a search met when it found that every version order has some.
  func anomaly(_ cycle: Cycle, named name: String, refuting level: IsolationLevel) -> Anomaly {
    anomaly(
      cycle, named: name,
      headline: """
        no order of the writes satisfies \(level.rawValue); in one of them \(subject(of: cycle))
        """)
  }

  /// A cycle that visibility implies; `past` holds the dependencies that make a writer visible.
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

  /// The dependencies that lead from a writer to a reader, and the read that misses its write.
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

  private func path(from start: Int32, to end: Int32, in past: ReasonGraph<Dependency>) -> [Cycle
    .Hop]
  {
    let edges = (past.shortPath(from: Int(start), to: Int(end)) ?? []).map {
      Cycle.Hop(source: $0.source, target: $0.target, reason: $0.reason)
    }
    return Cycle.hops(along: edges, transactionCount: past.operationCount)
  }

  private func keys(of cycle: Cycle) -> [Int32] {
    Set(cycle.hops.filter { $0.reason.kind.order == .data }.map { table[$0.reason.step].key })
      .sorted()
  }

  /// `T1 and T4 form a dependency cycle on keys 1 and 2`.
  private func subject(of cycle: Cycle) -> String {
    let names = cycle.hops.map { "T\($0.source)" }
    let keys = keys(of: cycle).map { table.name(ofKey: $0).excerpt }
    let place =
      keys.count > 4
      ? "\(keys.count) keys" : (keys.count == 1 ? "key " : "keys ") + Sentence.list(keys)
    return (names.count > 6 ? "\(names.count) transactions" : Sentence.list(names))
      + " form a dependency cycle on \(place)"
  }

  private func anomaly(
    _ cycle: Cycle, named name: String, headline: Sentence, past: ReasonGraph<Dependency>? = nil
  ) -> Anomaly {
    var text = headline
    var edges: [CycleEdge] = []
    for (place, hop) in cycle.hops.enumerated() {
      let clause = clause(hop, past: place < Self.mostEdgesTold ? past : nil)
      edges.append(edge(hop, saying: clause))
      guard place < Self.mostEdgesTold else { continue }
      text = text + ". T\(hop.source) precedes T\(hop.target) (\(edges[place].kind)): \(clause)"
    }
    let untold = cycle.hops.count - Self.mostEdgesTold
    if untold > 0 { text = text + ". \(untold) more edges lead back to T\(cycle.hops[0].source)" }
    let members = cycle.hops.map { id($0.source) }
    let witnesses = cycle.hops.filter { $0.reason.kind == .implied }.map {
      id(table[$0.reason.step].transaction)
    }
    let keys = keys(of: cycle)
    var anomaly = Anomaly(
      name, key: keys.count == 1 ? table.name(ofKey: keys[0]) : nil,
      operations: members + witnesses.distinct.filter { !members.contains($0) }, saying: text)
    anomaly.cycle = edges
    return anomaly
  }

  func edge(_ hop: Cycle.Hop, saying clause: Sentence? = nil) -> CycleEdge {
    let kind = hop.reason.kind
    return CycleEdge(
      source: id(hop.source), target: id(hop.target), kind: kind == .implied ? "ww" : "\(kind)",
      key: kind.order == .data ? table.name(ofKey: table[hop.reason.step].key) : nil,
      text: (clause ?? self.clause(hop, past: nil)).text)
  }

  /// The evidence for one edge.
  private func clause(_ hop: Cycle.Hop, past: ReasonGraph<Dependency>?) -> Sentence {
    let (step, source, target) = (hop.reason.step, "T\(hop.source)", "T\(hop.target)")
    let chosen: Sentence = hop.isChosen ? " in this order" : ""
    switch hop.reason.kind {
    case .process: return "the same process ran \(source) and then \(target)"
    case .realtime: return "\(source) completed before \(target) was invoked"
    case .wr:
      let write = write(of: hop.source, seenBy: step) ?? table[step].source
      return "\(target) \(action(step)) and so observed \(owned(write))"
    case .ww:
      return "\(target) \(action(step)) after \(owned(write(of: hop.source, before: step)))"
        + chosen
    case .rw:
      let write = write(of: hop.target, missedBy: step)
      return "\(source) \(action(step)) and so missed \(owned(write))"
        + (hop.isChosen ? ", which is later" : "") + chosen
    case .implied:
      let path = past.map { self.path(from: hop.source, to: table[step].transaction, in: $0) } ?? []
      let route = path.map { " -\($0.reason.kind)-> T\($0.target)" }.joined()
      return """
        \(who(step)) \(action(step)) from \(target) although it had to see \(source)\
        \(route.isEmpty ? "" : " (\(source)\(route))"), so that \
        \(owned(write(of: hop.source, before: step))) is the older one
        """
    }
  }

  /// The writes of a transaction to the key of a step.
  private func writes(of transaction: Int32, like step: Int32) -> [Int32] {
    table.transactions[Int(transaction)].steps.filter {
      table[$0].isWrite && table[$0].key == table[step].key
    }
  }

  private func isReturned(_ write: Int32, by read: Int32) -> Bool {
    table.datatype == .list
      ? table.elements(of: table[read]).contains(table[write].value)
      : table[read].value == table[write].value
  }

  private func write(of transaction: Int32, seenBy read: Int32) -> Int32? {
    writes(of: transaction, like: read).last { isReturned($0, by: read) }
  }

  private func write(of transaction: Int32, missedBy read: Int32) -> Int32 {
    let all = writes(of: transaction, like: read)
    let first = table.datatype == .list ? all.first { !isReturned($0, by: read) } : nil
    return first ?? all[all.count - 1]
  }

  /// The write of a transaction that a step follows; appends of two transactions may interleave.
  private func write(of transaction: Int32, before step: Int32) -> Int32 {
    let all = writes(of: transaction, like: step)
    let limit = table[step].length < 0 ? .max : table[step].length
    return all.last { (0..<limit).contains(table[$0].length) } ?? all[all.count - 1]
  }
}
