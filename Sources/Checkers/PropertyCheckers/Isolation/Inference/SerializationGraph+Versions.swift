extension SerializationGraph {
  /// Infers the data dependencies; `assumed` are pairs of writes in version order.
  init(_ observed: Observations, assumed: [VersionAssumptions.Pair]) {
    self.init(transactionCount: observed.table.transactions.count)
    addReads(of: observed.table)
    if observed.table.datatype == .list {
      addLists(observed)
      for pair in assumed { add(pair.earlier, overwrittenBy: pair.later, in: observed.table) }
    } else {
      addRegisters(observed, assumed: assumed)
    }
  }

  private mutating func add(
    _ earlier: Int32, overwrittenBy later: Int32, in table: TransactionTable
  ) {
    add(
      table[earlier].transaction, before: table[later].transaction,
      for: Dependency(.ww, step: later))
  }

  /// Reads spell out the version order of a list; appends that nobody read come after all that.
  private mutating func addLists(_ observed: Observations) {
    let table = observed.table
    var last = [Int32](repeating: Step.nothing, count: table.branches.count)
    for (branch, appends) in observed.appends.enumerated() {
      for append in appends where append >= 0 && table.owner(of: append).isCommitted {
        if last[branch] >= 0 { add(last[branch], overwrittenBy: append, in: table) }
        last[branch] = append
      }
    }
    for number in 0..<Int32(table.steps.count) where table[number].source != Step.nothing {
      let read = table[number]
      let place = read.source == Step.initial ? 0 : Int(table[read.source].length) + 1
      // Behind its own appends a reader's dependency is a `ww` already.
      guard place == read.length, place < observed.appends[Int(read.value)].count else { continue }
      let next = observed.appends[Int(read.value)][place]
      guard next >= 0, table.owner(of: next).isCommitted else { continue }
      add(read.transaction, before: table[next].transaction, for: Dependency(.rw, step: number))
    }
    addUnreadAppends(observed, after: last)
  }

  private mutating func addUnreadAppends(_ observed: Observations, after last: [Int32]) {
    let table = observed.table
    let fullReads = Grouping(count: table.steps.count, groups: table.keyCount) { number in
      let read = table[number]
      return read.source != Step.nothing && read.length == observed.appends[Int(read.value)].count
        ? read.key : -1
    }
    let writes = observed.writesByKey()
    for key in 0..<Int32(table.keyCount) {
      let unread = writes[key].filter { table[$0].length < 0 }
      if unread.count > 1 { unordered.append(unread) }
      let branch = Int(table.latestBranch[Int(key)])
      // Where reads contradict each other, no list is known to be the last.
      guard !unread.isEmpty, branch >= 0, table.branches[branch].rival < 0 else { continue }
      for append in unread where last[branch] >= 0 {
        add(last[branch], overwrittenBy: append, in: table)
      }
      add(reads: fullReads[key], missing: unread, in: table)
    }
  }

  /// The initial state precedes every version, and a write follows what its transaction read.
  ///
  /// The second is no assumption: the opposite order would be a G1c cycle.
  private mutating func addRegisters(_ observed: Observations, assumed: [VersionAssumptions.Pair]) {
    let table = observed.table
    let (reads, writes) = (observed.readsByVersion(), observed.writesByKey())
    for key in 0..<Int32(table.keyCount) {
      let versions = Array(writes[key])
      if versions.count > 1 { unordered.append(versions) }
      add(reads: reads[Int32(table.steps.count) + key], missing: versions, in: table)
    }
    for pair in assumed { add(pair.earlier, overwrittenBy: pair.later, in: table) }
    let pairs = assumed + VersionAssumptions.writesFollowingReads(in: table)
    let successors = Grouping(count: pairs.count, groups: table.steps.count) {
      pairs[Int($0)].earlier
    }
    for version in 0..<Int32(table.steps.count) where !successors.places(of: version).isEmpty {
      let later = Set(successors[version].map { pairs[Int($0)].later }).sorted()
      add(reads: reads[version], missing: later, in: table)
    }
  }
}
