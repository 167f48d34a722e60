import Histories

/// What is known about the version order of keys beyond what the history shows.
struct VersionAssumptions: Sendable {
  typealias Step = TransactionTable.Step

  /// Two writes to one key in version order.
  struct Pair {
    let earlier: Int32
    let later: Int32
  }

  /// The order that each key by itself is taken to respect: Elle's sequential or linearizable keys.
  var keys: TransactionOrder = .data
  /// The transactions in the order in which the database installed their writes, if it tells.
  var commitOrder: [OperationID] = []
  /// Whether the order of events is real time.
  var hasRealTime: Bool = false
  /// What registers hold before their first write.
  var initial: InitialValues = InitialValues(Value.none)

  /// Each version that a transaction read, with the transaction's own last write to the key.
  static func writesFollowingReads(in table: TransactionTable) -> [Pair] {
    var pairs: [Pair] = []
    var own = [Int32](repeating: Step.nothing, count: table.keyCount)
    for transaction in table.transactions where transaction.outcome == .ok {
      for step in transaction.steps where table[step].isWrite { own[Int(table[step].key)] = step }
      for step in transaction.steps where table[step].source >= 0 {
        let write = own[Int(table[step].key)]
        guard transaction.steps.contains(write) else { continue }
        pairs.append(Pair(earlier: table[step].source, later: write))
      }
    }
    return pairs
  }

  /// The order of appends that reads spell out, then those that nobody read; not where reads disagree.
  private static func appendOrder(in observed: Observations) -> [Pair] {
    let (table, writes) = (observed.table, observed.writesByKey())
    var pairs: [Pair] = []
    for (key, branch) in table.latestBranch.enumerated()
    where branch >= 0 && table.branches[Int(branch)].rival < 0 {
      let appends = observed.appends[Int(branch)].filter { $0 >= 0 }
      guard let last = appends.last else { continue }
      pairs += zip(appends, appends.dropFirst()).map { Pair(earlier: $0, later: $1) }
      let unread = writes[Int32(key)].filter { table[$0].length < 0 }
      pairs += unread.map { Pair(earlier: last, later: $0) }
    }
    return pairs
  }

  /// The pairs that follow from the assumptions; a key whose pairs contradict each other is a flaw.
  func pairs(in observed: inout Observations) -> [Pair] {
    let hasLists = observed.table.datatype == .list
    guard keys != .data || !hasLists && !commitOrder.isEmpty else { return [] }
    let table = observed.table
    var isCyclic = [Bool](repeating: false, count: table.keyCount)
    var pairs = hasLists ? [] : installed(in: table)
    for (earlier, later) in successiveAccesses(in: table) {
      let (old, new) = (version(at: earlier, in: table), version(at: later, in: table))
      guard old >= 0, old != new, new != Step.nothing else { continue }
      if new >= 0 {
        pairs.append(Pair(earlier: old, later: new))
      } else if !isCyclic[Int(table[old].key)] {
        isCyclic[Int(table[old].key)] = true
        observed.flaws.add(.cyclicVersions, shown: Flaw(step: later, others: [earlier]))
      }
    }
    let shown = hasLists ? Self.appendOrder(in: observed) : Self.writesFollowingReads(in: table)
    let edges = (pairs + shown).map { (Int($0.earlier), Int($0.later)) }
    let graph = DependencyGraph(nodeCount: table.steps.count, edges: edges)
    for component in graph.cyclicComponents() where !isCyclic[Int(table.steps[component[0]].key)] {
      let cycle = graph.cycle(in: component).map { Int32($0) }
      isCyclic[Int(table[cycle[0]].key)] = true
      observed.flaws.add(
        .cyclicVersions, shown: Flaw(step: cycle[0], others: Array(cycle.dropFirst())))
    }
    return pairs.filter { !isCyclic[Int(table[$0.earlier].key)] }
  }

  private func version(at step: Int32, in table: TransactionTable) -> Int32 {
    table[step].isWrite ? step : table[step].source
  }

  private func installed(in table: TransactionTable) -> [Pair] {
    var pairs: [Pair] = []
    var latest = [Int32](repeating: Step.nothing, count: table.keyCount)
    for id in commitOrder where table.transactions[id.position].isCommitted {
      for step in table.transactions[id.position].steps
      where table[step].isWrite && table[step].isFinal {
        let key = Int(table[step].key)
        if latest[key] >= 0 { pairs.append(Pair(earlier: latest[key], later: step)) }
        latest[key] = step
      }
    }
    return pairs
  }

  /// Pairs of steps on one key whose transactions follow each other directly in the assumed order.
  private func successiveAccesses(in table: TransactionTable) -> [(Int32, Int32)] {
    guard keys != .data else { return [] }
    let accesses = Grouping(count: table.steps.count, groups: table.keyCount) { number in
      let step = table[number]
      let isVersion = step.isWrite ? step.isFinal : step.source != Step.nothing
      return isVersion && table.owner(of: number).outcome == .ok ? step.key : -1
    }
    var pairs: [(Int32, Int32)] = []
    for key in 0..<Int32(table.keyCount) {
      // The accesses that no later one is known to follow yet.
      var frontier: [Int32] = []
      // Sequential keys order only the accesses of one process, so each process starts afresh.
      let group = { (step: Int32) in keys == .realtime ? 0 : table.owner(of: step).process }
      let ordered = accesses[key].sorted {
        (group($0), table[$0].transaction, $0) < (group($1), table[$1].transaction, $1)
      }
      for step in ordered {
        if frontier.last.map(group) != group(step) { frontier.removeAll() }
        let now = table.owner(of: step)
        let earlier = frontier.filter { precedes(table.owner(of: $0), now) }
        pairs += earlier.map { ($0, step) }
        frontier.removeAll { old in
          earlier.contains { precedes(table.owner(of: old), table.owner(of: $0)) }
        }
        frontier.append(step)
      }
    }
    return pairs
  }

  private func precedes(
    _ first: TransactionTable.Transaction, _ second: TransactionTable.Transaction
  ) -> Bool {
    first.completedAt < second.invokedAt && (keys == .realtime || first.process == second.process)
  }
}
