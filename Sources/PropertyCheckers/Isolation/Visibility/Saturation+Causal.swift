extension Saturation {
  /// How many sessions the vector clocks cover in one pass, so that their memory stays linear.
  private static var clockWidth: Int { 64 }

  /// The committed transactions as chains in session order, and the writers of each key by chain.
  private struct Chains {
    /// The chain of each transaction.
    ///
    /// One with an unknown outcome precedes nothing in its session,
    /// so that it is a chain of its own.
    var chain: [Int32]
    /// The transaction before each in its session, or -1.
    var previous: [Int32]
    var count: Int
    /// The writers by key, then by chain, then in order.
    var writers: [Int32] = []
    /// The runs of `writers` with one key and chain, and the runs of each key.
    var runs: [(chain: Int32, places: Range<Int32>)] = []
    var runsByKey: [Range<Int>] = []

    init(_ table: TransactionTable, writes: Grouping) {
      (chain, count) = (table.transactions.map(\.process), table.processCount)
      previous = Array(repeating: -1, count: chain.count)
      var latest = [Int32](repeating: -1, count: count)
      for (number, transaction) in table.transactions.enumerated() where transaction.isCommitted {
        previous[number] = latest[Int(transaction.process)]
        if transaction.outcome == .ok {
          latest[Int(transaction.process)] = Int32(number)
        } else {
          (chain[number], count) = (Int32(count), count + 1)
        }
      }
      var sorted: [Int] = []
      for key in 0..<Int32(table.keyCount) {
        sorted.removeAll(keepingCapacity: true)
        for place in writes.places(of: key) {
          let writer = Int(table[writes.member(at: place)].transaction)
          sorted.append(Int(chain[writer]) << 32 | writer)
        }
        sorted.sort()
        add(sorted)
      }
    }

    private mutating func add(_ sorted: [Int]) {
      let first = runs.count
      for entry in sorted {
        let (chain, place) = (Int32(entry >> 32), Int32(writers.count))
        let start =
          runs.count > first && runs.last?.chain == chain
          ? runs.removeLast().places.lowerBound : place
        runs.append((chain, start..<place + 1))
        writers.append(Int32(truncatingIfNeeded: entry))
      }
      runsByKey.append(first..<runs.count)
    }

    /// The last writer of a run that is not after a transaction of its chain, or -1.
    func lastWriter(in places: Range<Int32>, upTo limit: Int32) -> Int32 {
      var (low, high) = (Int(places.lowerBound), Int(places.upperBound))
      while low < high {
        let middle = (low + high) >> 1
        if writers[middle] > limit { high = middle } else { low = middle + 1 }
      }
      return low > places.lowerBound ? writers[low - 1] : -1
    }
  }

  /// Of each session, the last writer of a key in a reader's causal past is visible to it.
  mutating func addCausalPast() {
    let known = graph.graph
    let order = known.sources(.init(known))
    // A cycle of session order and reads is a violation by itself.
    guard order.count == known.nodeCount else { return }
    var chains = Chains(table, writes: writes)
    let committed = order.filter { $0 < known.operationCount && table.transactions[$0].isCommitted }
    for first in stride(from: 0, to: chains.count, by: Self.clockWidth) {
      let block = first..<min(first + Self.clockWidth, chains.count)
      addCausalPast(in: block, of: chains, order: committed)
      chains.runsByKey = chains.runsByKey.map { runs in
        runs.drop { chains.runs[$0].chain < block.upperBound }
      }
    }
  }

  /// A clock holds, for each chain of the block, its last transaction in the causal past.
  private mutating func addCausalPast(in block: Range<Int>, of chains: Chains, order: [Int]) {
    let width = block.count
    var clocks = [Int32](repeating: -1, count: table.transactions.count * width)
    clocks.withUnsafeMutableBufferPointer { clocks in
      for number in order {
        let (own, steps) = (number * width, table.transactions[number].steps)
        func merge(_ earlier: Int32) {
          let other = Int(earlier) * width
          for column in 0..<width {
            clocks[own &+ column] = max(clocks[own &+ column], clocks[other &+ column])
          }
        }
        if chains.previous[number] >= 0 { merge(chains.previous[number]) }
        for step in steps where table[step].source >= 0 {
          merge(table[table[step].source].transaction)
        }
        for step in steps where table[step].source != Step.nothing {
          let read = table[step]
          let source = read.source >= 0 ? Int(table[read.source].transaction) * width : -1
          for run in chains.runsByKey[Int(read.key)] {
            let column = Int(chains.runs[run].chain) - block.lowerBound
            guard column < width else { break }
            // What precedes the version's writer causally needs no edge.
            let floor = source >= 0 ? clocks[source + column] : -1
            guard clocks[own + column] > floor else { continue }
            let writer = chains.lastWriter(in: chains.runs[run].places, upTo: clocks[own + column])
            if writer > floor { require(writer, visibleTo: step) }
          }
        }
        let chain = Int(chains.chain[number])
        if block.contains(chain) { clocks[own + chain - block.lowerBound] = Int32(number) }
      }
    }
  }
}
