/// Decides the levels whose axioms do not mention the commit order, as AWDIT does.
///
/// If a transaction must see a writer of a key and reads that key from another, the first commits
/// before the second. A level holds if these implied edges close no cycle, and no such read returns
/// the initial state. O(n^1.5) for monotonic and atomic visibility, O(n · sessions) for causal.
struct Saturation {
  typealias Step = TransactionTable.Step

  let table: TransactionTable
  /// The last write of each committed transaction to each key.
  let writes: Grouping
  var graph: SerializationGraph
  /// The first read that lacks a write which it must see, and no commit order could hide.
  var missed: (writer: Int32, read: Int32)?

  /// Adds to known dependencies what a visibility implies; `hasSessions` says that sessions count.
  init(
    _ observed: Observations, known: consuming SerializationGraph, visibility: Visibility,
    hasSessions: Bool
  ) {
    (table, writes) = (observed.table, observed.writesByKey())
    graph = known
    if table.datatype == .list {
      missed = observed.missedAppend(isAtomic: visibility == .atomic)
    } else if visibility == .causal {
      addCausalPast()
    } else {
      addObservedWriters(isAtomic: visibility == .atomic)
      if visibility == .atomic, hasSessions { addSessionWriters() }
    }
  }

  /// Says that a read must see a transaction that writes its key.
  mutating func require(_ writer: Int32, visibleTo read: Int32) {
    let source = table[read].source
    if source >= 0 {
      graph.add(writer, before: table[source].transaction, for: Dependency(.implied, step: read))
    } else if missed == nil {
      missed = (writer, read)
    }
  }

  /// The reads of one transaction by key: the earliest, and the earliest of another version.
  private struct Reads {
    var keys: [Int32] = []
    var byKey: [(first: Int32, second: Int32)]

    /// Adds a read that precedes all others.
    mutating func prepend(_ read: Int32, in table: TransactionTable) {
      let key = Int(table[read].key)
      let first = byKey[key].first
      if first < 0 {
        keys.append(Int32(key))
      } else if table[first].source != table[read].source {
        byKey[key].second = first
      }
      byKey[key].first = read
    }

    mutating func removeAll() {
      for key in keys { byKey[Int(key)] = (-1, -1) }
      keys.removeAll(keepingCapacity: true)
    }
  }

  /// Each transaction that is read from is visible to the reads after that one, or to all.
  private mutating func addObservedWriters(isAtomic: Bool) {
    var reads = Reads(byKey: Array(repeating: (-1, -1), count: table.keyCount))
    // The first read from each writer in the transaction at hand.
    var firstReads = [Int32](repeating: -1, count: table.transactions.count)
    for transaction in table.transactions where transaction.outcome == .ok {
      for step in transaction.steps.reversed() where table[step].source != Step.nothing {
        if isAtomic { reads.prepend(step, in: table) }
        if table[step].source >= 0 { firstReads[Int(table[table[step].source].transaction)] = step }
      }
      for step in transaction.steps.reversed() where table[step].source != Step.nothing {
        let source = table[step].source
        if source >= 0, firstReads[Int(table[source].transaction)] == step {
          require(table[source].transaction, visibleTo: reads)
        }
        if !isAtomic { reads.prepend(step, in: table) }
      }
      reads.removeAll()
    }
  }

  /// Goes through the writer's keys or the reader's, whichever are fewer.
  private mutating func require(_ writer: Int32, visibleTo reads: Reads) {
    let steps = table.transactions[Int(writer)].steps
    if steps.count <= 16 * reads.keys.count {
      for step in steps where table[step].isWrite && table[step].isFinal {
        require(write: step, visibleTo: reads.byKey[Int(table[step].key)])
      }
      return
    }
    for key in reads.keys {
      guard let write = writes.lastMember(of: key, below: steps.upperBound), steps.contains(write)
      else { continue }
      require(write: write, visibleTo: reads.byKey[Int(key)])
    }
  }

  private mutating func require(write: Int32, visibleTo reads: (first: Int32, second: Int32)) {
    let read = reads.first >= 0 && table[reads.first].source == write ? reads.second : reads.first
    if read >= 0 { require(table[write].transaction, visibleTo: read) }
  }

  /// The session's last writer of a key is visible; its earlier ones precede that one anyway.
  private mutating func addSessionWriters() {
    let sessions = Grouping(count: table.transactions.count, groups: table.processCount) {
      table.transactions[Int($0)].outcome == .ok ? table.transactions[Int($0)].process : -1
    }
    var latest = [(session: Int32, writer: Int32)](repeating: (-1, -1), count: table.keyCount)
    for session in 0..<Int32(table.processCount) {
      for number in sessions[session] {
        let steps = table.transactions[Int(number)].steps
        for step in steps where table[step].source != Step.nothing {
          let last = latest[Int(table[step].key)]
          if last.session == session { require(last.writer, visibleTo: step) }
        }
        for step in steps where table[step].isWrite {
          latest[Int(table[step].key)] = (session, number)
        }
      }
    }
  }
}

extension Observations {
  /// A list shows every transaction that it has seen, so that a missed append needs no commit order.
  fileprivate func missedAppend(isAtomic: Bool) -> (writer: Int32, read: Int32)? {
    var lastSteps = [Int32](repeating: -1, count: table.keyCount)
    var seenBy = [Int](repeating: -1, count: table.transactions.count)
    for (number, transaction) in table.transactions.enumerated() where transaction.outcome == .ok {
      seenBy[number] = number
      for step in transaction.steps { lastSteps[Int(table[step].key)] = step }
      for step in transaction.steps where !table[step].isWrite {
        let start = isAtomic ? transaction.steps.lowerBound : step
        for seen in appends[Int(table[step].value)][..<Int(table[step].length)]
        where seen >= 0 && seenBy[Int(table[seen].transaction)] != number {
          seenBy[Int(table[seen].transaction)] = number
          for append in table.owner(of: seen).steps where table[append].isWrite {
            var later = lastSteps[Int(table[append].key)]
            while (start..<transaction.steps.upperBound).contains(later) {
              if !table[later].isWrite, !read(table[later], contains: table[append]) {
                return (table[seen].transaction, later)
              }
              later = table[later].previous
            }
          }
        }
      }
    }
    return nil
  }
}
