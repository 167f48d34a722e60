import Histories

/// Tiny histories of a store that shows each transaction more or less of what it should see.
struct RandomTransactions: Sendable {
  /// A micro-operation; a write has one value, a read what it returned.
  struct Access {
    let isWrite: Bool
    let key: Int
    var values: [Int]
  }

  /// A transaction as the twins see it.
  struct Transaction {
    var accesses: [Access]
    var completion: Completion = .ok(.none)
    var process: Int = 0
    var invokedAt: Int = 0
    var completedAt: Int = 0

    var isOK: Bool { completion != .fail && completion != .info }

    func writes(to key: Int) -> [Int] {
      accesses.filter { $0.isWrite && $0.key == key }.flatMap(\.values)
    }
  }

  let hasLists: Bool
  var count: ClosedRange<Int> = 3...6
  var keys: Int = 2
  /// How often a history has a read that no store would give, and how often that is an invention.
  var spoiltPercent: Int = 30
  var garbagePercent: Int = 3
  /// How often a transaction's client does not hear that it committed.
  var crashPercent: Int = 10

  func make(seed: UInt64) -> [Transaction] {
    var random = SplitMix(seed: seed)
    var value = 0
    // Long forks and write skew need transactions that read every key and write at most one.
    let isShaped = random.chance(50)
    var all = (0..<count.lowerBound + random.below(count.count)).map { _ in
      var steps = (0...random.below(4)).map { _ in (random.chance(45), random.below(keys)) }
      if isShaped {
        let reads = random.chance(70) ? (0..<keys).map { (false, $0) } : []
        steps = reads + (reads.isEmpty || random.chance(45) ? [(true, random.below(keys))] : [])
      }
      let accesses = steps.map { isWrite, key in
        value += 1
        return Access(isWrite: isWrite, key: key, values: [value])
      }
      let hasCrashed = random.chance(crashPercent)
      return Transaction(
        accesses: accesses, completion: hasCrashed ? random.chance(50) ? .fail : .info : .ok(.none))
    }
    answer(&all, random: &random)
    if random.chance(spoiltPercent) { spoil(&all, with: 1 + random.below(value), random: &random) }
    if random.chance(garbagePercent) { spoil(&all, with: value + 1, random: &random) }
    return schedule(all, random: &random)
  }

  /// Transactions commit in the order of the array, and read what a random visibility shows them.
  private func answer(_ all: inout [Transaction], random: inout SplitMix) {
    let style = random.below(5)
    let isInstalled = all.map { $0.isOK || random.chance($0.completion == .fail ? 10 : 50) }
    var orders = (0..<keys).map { _ in all.indices.filter { isInstalled[$0] } }
    if orders[0].count > 1, random.chance(12) {
      let place = random.below(orders[0].count - 1)
      orders[0].swapAt(place, place + 1)
    }
    for reader in all.indices {
      let snapshot = style == 0 ? reader : max(0, reader - random.below(4))
      var sees = all.indices.map { $0 < snapshot }
      for (place, access) in all[reader].accesses.enumerated() where !access.isWrite {
        if style == 4 || style >= 2 && all[reader].accesses[..<place].allSatisfy(\.isWrite) {
          sees = all.indices.map { $0 != reader && random.chance($0 < reader ? 55 : 4) }
        }
        let own = Transaction(accesses: Array(all[reader].accesses[..<place])).writes(
          to: access.key)
        let writers = orders[access.key].filter {
          $0 != reader && !all[$0].writes(to: access.key).isEmpty
        }
        // An append takes the latest list, as a database that locks the row does.
        let last = writers.lastIndex { own.isEmpty ? sees[$0] : $0 < reader }
        let seen = writers[..<((last ?? -1) + 1)].flatMap { all[$0].writes(to: access.key) } + own
        all[reader].accesses[place].values = hasLists ? seen : seen.suffix(1)
      }
    }
  }

  /// Changes one read; `value` may belong to another key or to no write at all.
  private func spoil(_ all: inout [Transaction], with value: Int, random: inout SplitMix) {
    let reads = all.indices.filter { all[$0].isOK }.flatMap { reader in
      all[reader].accesses.indices.filter { !all[reader].accesses[$0].isWrite }.map { (reader, $0) }
    }
    guard !reads.isEmpty else { return }
    let (reader, place) = reads[random.below(reads.count)]
    var values = all[reader].accesses[place].values
    let written = all.flatMap { $0.writes(to: all[reader].accesses[place].key) }
    let isInvention = value > all.map(\.accesses.count).reduce(0, +)
    switch isInvention || written.isEmpty ? -1 : random.below(hasLists ? 4 : 2) {
    case -1: values.append(value)
    case 0: values.append(written[value % written.count])
    case 1: values = values.dropLast()
    case 2: values = Array(values.dropFirst())
    default: values.reverse()
    }
    all[reader].accesses[place].values = hasLists ? values : values.suffix(1)
  }

  /// Gives intervals near the commits, and free processes; the result is in order of invocation.
  private func schedule(_ all: [Transaction], random: inout SplitMix) -> [Transaction] {
    let (length, error) = (1 + random.below(40), random.chance(50) ? 1 : 40)
    var events: [(time: Int, event: Int)] = []
    for number in all.indices {
      let middle = 10 * number + random.below(error)
      events.append((middle - random.below(length), 2 * number))
      events.append((middle + random.below(length), 2 * number + 1))
    }
    var (all, free, processes) = (all, [Int](), 0)
    for (place, (_, event)) in events.sorted(by: <).enumerated() {
      guard event % 2 == 0 else {
        all[event / 2].completedAt = place
        free.append(all[event / 2].process)
        continue
      }
      if free.isEmpty || random.chance(25) {
        (free, processes) = (free + [processes], processes + 1)
      }
      all[event / 2].process = free.remove(at: random.below(free.count))
      all[event / 2].invokedAt = place
    }
    return all.sorted { $0.invokedAt < $1.invokedAt }
  }

  /// The transactions in Jepsen's shape.
  func history(of all: [Transaction]) -> History {
    var history = History()
    for event in 0..<2 * all.count {
      for (number, transaction) in all.enumerated() {
        if transaction.invokedAt == event {
          let process = ProcessID(Int64(transaction.process))
          let input = value(of: transaction, isAnswered: false)
          _ = history.invoke(Invocation(process: process, function: "txn", input: input))
        } else if transaction.completedAt == event {
          let result = Completion.ok(value(of: transaction, isAnswered: true))
          history.complete(
            OperationID(number), as: transaction.isOK ? result : transaction.completion)
        }
      }
    }
    return history
  }

  private func value(of transaction: Transaction, isAnswered: Bool) -> Value {
    .list(
      transaction.accesses.map { access in
        let values = access.values.map { Value.integer(Int64($0)) }
        let result: Value = !isAnswered ? .none : hasLists ? .list(values) : values.last ?? .none
        let name = access.isWrite ? hasLists ? "append" : "w" : "r"
        return .list([
          .keyword(name), .integer(Int64(access.key)), access.isWrite ? values[0] : result,
        ])
      })
  }
}
