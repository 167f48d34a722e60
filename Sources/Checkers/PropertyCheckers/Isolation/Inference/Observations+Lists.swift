extension Observations {
  /// The first element of a branch with a flaw of some kind; every read that reaches it shares it.
  private struct Blemish {
    let kind: Flaw.Kind
    let place: Int
    let appends: [Int32]
  }

  mutating func traceLists() {
    var blemishes: [[Blemish]] = []
    // The branch in which each append was seen last.
    var seenIn = [Int32](repeating: -1, count: table.steps.count)
    for branch in table.branches.indices { blemishes.append(trace(branch, seenIn: &seenIn)) }
    for branch in table.branches where branch.rival >= 0 {
      let rival = table.branches[Int(branch.rival)].read
      flaws.add(.incompatibleOrder, shown: Flaw(step: branch.read, others: [rival]))
    }
    for number in 0..<Int32(table.steps.count) where !table[number].isWrite {
      let read = table[number]
      for blemish in blemishes[Int(read.value)] where blemish.place < read.length {
        let element = table.branches[Int(read.value)].elements[blemish.place]
        flaws.add(blemish.kind, shown: Flaw(step: number, others: blemish.appends, value: element))
      }
      checkInternally(number)
      traceEnd(of: number)
    }
    findFutureReads()
  }

  /// Whether a read returned an append to its key.
  func read(_ read: Step, contains append: Step) -> Bool {
    table.branches[Int(table.latestBranch[Int(read.key)])].rival < 0
      ? append.length >= 0 && append.length < read.length
      : table.elements(of: read).contains(append.value)
  }

  private mutating func trace(_ branch: Int, seenIn: inout [Int32]) -> [Blemish] {
    let key = table[table.branches[branch].read].key
    var (found, blemishes): ([Int32], [Blemish]) = ([], [])
    var aborted: Int32?
    found.reserveCapacity(table.branches[branch].elements.count)
    for (place, element) in table.branches[branch].elements.enumerated() {
      func note(_ kind: Flaw.Kind, _ appends: Int32...) {
        guard !blemishes.contains(where: { $0.kind == kind }) else { return }
        blemishes.append(Blemish(kind: kind, place: place, appends: appends))
      }
      let write = table.write(of: element, to: key)
      guard let write, seenIn[Int(write)] != branch else {
        note(write == nil ? .garbageRead : .duplicateElements)
        found.append(Step.nothing)
        continue
      }
      found.append(write)
      seenIn[Int(write)] = Int32(branch)
      table[write].length = Int32(place)
      observe(write)
      if table.owner(of: write).outcome == .failed {
        note(.abortedRead, write)
        aborted = write
      } else if let aborted, table.owner(of: write).outcome == .ok {
        note(.dirtyUpdate, aborted, write)
      }
      if let earlier = appendBefore(write), seenIn[Int(earlier)] != branch {
        note(.incompatibleOrder, earlier, write)
      }
    }
    appends.append(found)
    return blemishes
  }

  /// The append of the same transaction to the same key before a step.
  private func appendBefore(_ step: Int32) -> Int32? {
    var earlier = table[step].previous
    while earlier >= 0, !table[earlier].isWrite { earlier = table[earlier].previous }
    return earlier >= 0 ? earlier : nil
  }

  /// A read must return the transaction's previous read, if any, followed by its appends since.
  private mutating func checkInternally(_ number: Int32) {
    var earlier = table[number].previous
    guard earlier >= 0 else { return }
    var rest = table.elements(of: table[number])
    while earlier >= 0, table[earlier].isWrite {
      guard rest.popLast() == table[earlier].value else {
        return flaws.add(.missedOwnWrite, shown: Flaw(step: number, others: [earlier]))
      }
      earlier = table[earlier].previous
    }
    guard earlier >= 0, rest != table.elements(of: table[earlier]) else { return }
    if let own = appendBefore(number), table.elements(of: table[number]).last != table[own].value {
      flaws.add(.missedOwnWrite, shown: Flaw(step: number, others: [own]))
    } else {
      flaws.add(.nonRepeatableRead, shown: Flaw(step: number, others: [earlier]))
    }
  }

  /// The version that a read observed is its last element before the transaction's own.
  private mutating func traceEnd(of number: Int32) {
    let read = table[number]
    for place in (0..<Int(read.length)).reversed() {
      let write = appends[Int(read.value)][place]
      guard write >= 0 else { return }
      guard table[write].transaction != read.transaction else { continue }
      if !table[write].isFinal {
        flaws.add(.intermediateRead, shown: Flaw(step: number, others: [write]))
      }
      if table.owner(of: write).isCommitted { table[number].source = write }
      return
    }
    table[number].source = Step.initial
  }

  /// No earlier read of a transaction may contain its append; the longest one has all that others do.
  private mutating func findFutureReads() {
    var longest = [Int32](repeating: Step.nothing, count: table.keyCount)
    for number in 0..<Int32(table.steps.count) {
      let step = table[number]
      if step.previous < 0 { longest[Int(step.key)] = Step.nothing }
      let earlier = longest[Int(step.key)]
      if !step.isWrite {
        if earlier < 0 || table[earlier].length < step.length { longest[Int(step.key)] = number }
      } else if earlier >= 0, step.length >= 0, read(table[earlier], contains: step) {
        flaws.add(.futureRead, shown: Flaw(step: earlier, others: [number]))
      }
    }
  }
}
