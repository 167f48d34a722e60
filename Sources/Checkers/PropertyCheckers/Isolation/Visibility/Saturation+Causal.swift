import OrreryBase

extension Saturation {
  /// How many sessions the vector clocks cover in one pass, so that their memory stays linear.
  private static var clockWidth: Int { 64 }

  /// The writers of one key in one chain.
  private struct Run {
    let chain: Int32
    var places: Range<Int32>
    /// The writer that was found last, or -1, and the one after it: the next reader mostly agrees.
    var found: Int32 = -1
    var next: Int32 = -1
  }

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
    var runs: [Run] = []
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
      writers.reserveCapacity(writes.count)
      runs.reserveCapacity(writes.count)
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
        runs.append(Run(chain: chain, places: start..<place + 1))
        writers.append(Int32(truncatingIfNeeded: entry))
      }
      runsByKey.append(first..<runs.count)
    }

    /// The last writer of a run that is not after a transaction of its chain, or -1.
    @inline(__always)
    mutating func lastWriter(in run: Int, upTo limit: Int32) -> Int32 {
      if limit < runs[run].found || limit >= runs[run].next { search(run, upTo: limit) }
      return runs[run].found
    }

    @inline(never)
    private mutating func search(_ run: Int, upTo limit: Int32) {
      let places = runs[run].places
      let low: Int = Int(places.partitioningIndex { writers[Int($0)] > limit })
      runs[run].found = low > places.lowerBound ? writers[low - 1] : -1
      runs[run].next = low < places.upperBound ? writers[low] : .max
    }
  }

  /// Of each session, the last writer of a key in a reader's causal past is visible to it.
  mutating func addCausalPast() {
    // A cycle of session order and reads is a violation by itself.
    guard let committed = committedInCausalOrder() else { return }
    var chains = Chains(table, writes: writes)
    for first in stride(from: 0, to: chains.count, by: Self.clockWidth) {
      let block = first..<min(first + Self.clockWidth, chains.count)
      addCausalPast(in: block, of: &chains, order: committed)
      chains.runsByKey = chains.runsByKey.map { runs in
        runs.drop { chains.runs[$0].chain < block.upperBound }
      }
    }
  }

  /// Each behind its causal past; nil if there is no such order.
  private func committedInCausalOrder() -> [Int]? {
    let known = graph.graph
    let order = known.sources(.init(known))
    guard order.count == known.nodeCount else { return nil }
    return order.filter { $0 < known.operationCount && table.transactions[$0].isCommitted }
  }

  /// A clock holds, for each chain of the block, its last transaction in the causal past.
  private mutating func addCausalPast(in block: Range<Int>, of chains: inout Chains, order: [Int]) {
    var clocks = VectorClocks(count: table.transactions.count, width: block.count)
    for number in order { forEachCause(of: number, in: chains) { clocks.retain($0) } }
    for number in order {
      clocks.begin(number)
      forEachCause(of: number, in: chains) { clocks.merge($0, into: number) }
      let own = clocks.start(of: number)
      for step in table.transactions[number].steps where table[step].source != Step.nothing {
        let read = table[step]
        let source = read.source >= 0 ? clocks.start(of: Int(table[read.source].transaction)) : -1
        for run in chains.runsByKey[Int(read.key)] {
          let column = Int(chains.runs[run].chain) - block.lowerBound
          guard column < block.count else { break }
          let writer = chains.lastWriter(in: run, upTo: clocks[own &+ column])
          // What precedes the version's writer causally needs no edge.
          if writer > (source >= 0 ? clocks[source &+ column] : -1) {
            require(writer, visibleTo: step)
          }
        }
      }
      let chain = Int(chains.chain[number])
      if block.contains(chain) { clocks[own + chain - block.lowerBound] = Int32(number) }
      forEachCause(of: number, in: chains) { clocks.release($0) }
      clocks.release(number)
    }
  }

  /// The transaction before one in its session, and the writer of each of its reads.
  @inline(__always)
  private func forEachCause(of number: Int, in chains: Chains, _ body: (Int) -> Void) {
    if chains.previous[number] >= 0 { body(Int(chains.previous[number])) }
    for step in table.transactions[number].steps where table[step].source >= 0 {
      body(Int(table[table[step].source].transaction))
    }
  }
}
