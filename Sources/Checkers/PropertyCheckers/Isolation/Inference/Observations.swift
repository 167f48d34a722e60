import Histories

/// A history whose reads are traced to the writes that they observed.
struct Observations {
  typealias Step = TransactionTable.Step

  var table: TransactionTable
  var flaws: Flaws = Flaws()
  /// For each branch the appends of its elements; `nothing` for a repeated or unwritten element.
  var appends: [[Int32]] = []

  /// Traces the reads.
  init(_ table: consuming TransactionTable, assuming assumptions: VersionAssumptions) {
    self.table = table
    if self.table.datatype == .list {
      traceLists()
    } else {
      traceRegisters(initial: assumptions.initial)
    }
    if assumptions.hasRealTime, self.table.hasRetries { findReadsBeforeRetries() }
    findLostUpdates()
  }

  /// The number of a version: the step of its write, and after all steps the initial state of a key.
  func version(readBy read: Step) -> Int32 {
    read.source == Step.initial ? Int32(table.steps.count) + read.key : read.source
  }

  var versionCount: Int { table.steps.count + table.keyCount }

  /// The reads of each version by transactions other than its writer.
  func readsByVersion() -> Grouping {
    Grouping(count: table.steps.count, groups: versionCount) { version(readBy: table[$0]) }
  }

  /// The last write of each committed transaction to each key.
  func writesByKey() -> Grouping {
    Grouping(count: table.steps.count, groups: table.keyCount) { step in
      table[step].isWrite && table[step].isFinal && table.owner(of: step).isCommitted
        ? table[step].key : -1
    }
  }

  /// Notes that a committed read returned a write, so that an unknown outcome was a commit.
  mutating func observe(_ write: Int32) {
    let writer = Int(table[write].transaction)
    if table.transactions[writer].outcome == .unknown {
      table.transactions[writer].outcome = .observed
    }
  }

  /// A value is credited to its retry; a read that ended before the retry began saw the failed attempt.
  private mutating func findReadsBeforeRetries() {
    // For each prefix of a branch, its append whose retry began last.
    let retries = appends.map { branch in
      var latest = Step.nothing
      return branch.map { write in
        if write >= 0, table.failedAttempt(before: write) != nil { latest = max(latest, write) }
        return latest
      }
    }
    for number in 0..<Int32(table.steps.count) where !table[number].isWrite {
      let read = table[number]
      let write =
        table.datatype == .register
        ? table.write(of: read.value, to: read.key)
        : retries[Int(read.value)].prefix(Int(read.length)).last
      guard let write, write >= 0, let failed = table.failedAttempt(before: write),
        table.owner(of: number).completedAt < table.owner(of: write).invokedAt
      else { continue }
      flaws.add(
        .abortedRead, shown: Flaw(step: number, others: [failed], value: table[write].value))
    }
  }

  /// Finds transactions that overwrote the version which they read last, as another one did too.
  private mutating func findLostUpdates() {
    var updaters = [Int32](repeating: Step.nothing, count: versionCount)
    for step in table.steps where step.isWrite && step.previous >= 0 {
      let read = table[step.previous]
      guard !read.isWrite, read.source != Step.nothing, !followsOwnWrite(read) else { continue }
      let version = Int(version(readBy: read))
      if updaters[version] == Step.nothing {
        updaters[version] = step.previous
      } else {
        flaws.add(.lostUpdate, shown: Flaw(step: step.previous, others: [updaters[version]]))
      }
    }
  }

  private func followsOwnWrite(_ read: Step) -> Bool {
    var step = read
    while step.previous >= 0, !step.isWrite { step = table[step.previous] }
    return step.isWrite
  }

  // MARK: Registers

  private mutating func traceRegisters(initial: InitialValues) {
    // A key whose initial value is open takes the first unwritten one that is read.
    var initials: [UInt32?] = (0..<Int32(table.keyCount)).map { key in
      initial.known(at: table.name(ofKey: key)).map { table.code(of: $0) }
    }
    var ownWrites = [Int32](repeating: Step.nothing, count: table.keyCount)
    for number in 0..<Int32(table.steps.count) {
      let step = table[number]
      let key = Int(step.key)
      if step.isWrite || step.previous < 0 { ownWrites[key] = step.isWrite ? number : Step.nothing }
      guard !step.isWrite else { continue }
      if ownWrites[key] >= 0, table[ownWrites[key]].value != step.value {
        flaws.add(.missedOwnWrite, shown: Flaw(step: number, others: [ownWrites[key]]))
      } else if ownWrites[key] < 0, step.previous >= 0, table[step.previous].value != step.value {
        flaws.add(.nonRepeatableRead, shown: Flaw(step: number, others: [step.previous]))
      }
      if let write = table.write(of: step.value, to: step.key) {
        trace(number, to: write)
      } else if initials[key] ?? step.value == step.value {
        initials[key] = step.value
        table[number].source = Step.initial
      } else {
        flaws.add(.garbageRead, shown: Flaw(step: number, value: step.value))
      }
    }
  }

  private mutating func trace(_ read: Int32, to write: Int32) {
    if table[write].transaction == table[read].transaction {
      if write > read { flaws.add(.futureRead, shown: Flaw(step: read, others: [write])) }
      return
    }
    observe(write)
    if table.owner(of: write).outcome == .failed {
      flaws.add(.abortedRead, shown: Flaw(step: read, others: [write]))
    } else if table[write].isFinal {
      table[read].source = write
    }
    if !table[write].isFinal {
      flaws.add(.intermediateRead, shown: Flaw(step: read, others: [write]))
    }
  }
}
