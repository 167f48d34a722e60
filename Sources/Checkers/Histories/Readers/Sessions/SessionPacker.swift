/// Collects sessions of transactions without times, which several tools write down in their own ways.
///
/// A session becomes a process and a transaction a `txn`, which fails if it did not commit. The history
/// goes round: the first transactions of all sessions are concurrent, then the second ones. That order
/// between sessions is an invention, so that only checkers of session order may judge it.
struct SessionPacker {
  private struct Transaction {
    /// Where it begins in its file.
    let offset: Int
    /// The places of its first and last access, and the session's next transaction; or -1.
    var first: Int32 = -1
    var last: Int32 = -1
    var next: Int32 = -1
    let session: Int32
    let isCommitted: Bool
  }

  private var packed: PackedSessions = PackedSessions()
  private var transactions: [Transaction] = []
  /// The first and the last transaction of each session, or -1.
  private var sessions: [(first: Int32, last: Int32)] = []

  /// Makes room for so many accesses, which costs no memory until they come.
  init(mostAccesses: Int = 0) { packed.accesses.reserveCapacity(mostAccesses) }

  /// Begins the next transaction of a session and returns its number; both count from zero.
  mutating func begin(in session: Int, at offset: Int, isCommitted: Bool = true) -> Int {
    let number = Int32(transactions.count)
    while sessions.count <= session { sessions.append((-1, -1)) }
    if sessions[session].last < 0 {
      sessions[session].first = number
    } else {
      transactions[Int(sessions[session].last)].next = number
    }
    sessions[session].last = number
    transactions.append(
      Transaction(offset: offset, session: Int32(session), isCommitted: isCommitted))
    return Int(number)
  }

  func session(of transaction: Int) -> Int { Int(transactions[transaction].session) }

  mutating func add(isWrite: Bool, key: Int64, value: Int64, to transaction: Int) {
    let (key, value) = (packed.codes.code(ofInteger: key), packed.codes.code(ofInteger: value))
    add(PackedSessions.Access(isWrite: isWrite, key: key, value: value), to: transaction)
  }

  /// Adds an access whose value is `none` if it is that before the first write.
  mutating func add(isWrite: Bool, variable: Value, value: Value, to transaction: Int) {
    let (key, value) = (packed.codes.code(of: variable), packed.codes.code(of: value))
    add(PackedSessions.Access(isWrite: isWrite, key: key, value: value), to: transaction)
  }

  private mutating func add(_ access: PackedSessions.Access, to transaction: Int) {
    let (place, last) = (packed.accesses.count, Int(transactions[transaction].last))
    if last < 0 {
      transactions[transaction].first = Int32(place)
    } else {
      packed.accesses[last].next = place
    }
    transactions[transaction].last = Int32(place)
    packed.accesses.append(access)
  }

  /// Takes reads of 0 for reads of the value before the first write, where no transaction wrote a 0.
  mutating func readZerosAsInitial() {
    let zero = ValueCodes.code(ofSmall: 0)
    var zeroed: Set<UInt32> = []
    for transaction in transactions where transaction.isCommitted {
      var place = Int(transaction.first)
      while place >= 0 {
        let access = packed.accesses[place]
        if access.isWrite, access.value == zero { zeroed.insert(access.key) }
        place = access.next
      }
    }
    for place in packed.accesses.indices {
      let access = packed.accesses[place]
      guard !access.isWrite, access.value == zero, !zeroed.contains(access.key) else { continue }
      packed.accesses[place].value = ValueCodes.none
    }
  }

  /// The history of all sessions, whose values are still packed; it does not hold on to the text.
  func file(_ format: HistoryFormat, of source: SourceText) -> HistoryFile {
    var counter = LineCounter(source)
    let positions = transactions.map { counter.position(at: $0.offset) }
    var (history, packed, events) = (History(), packed, [LineCounter.Position]())
    packed.firsts.reserveCapacity(transactions.count)
    events.reserveCapacity(2 * transactions.count)
    var round = sessions.map { Int($0.first) }.filter { $0 >= 0 }
    while !round.isEmpty {
      let start = history.operations.count
      for number in round {
        let process = ProcessID(Int64(transactions[number].session))
        _ = history.invoke(Invocation(process: process, function: "txn"))
        packed.firsts.append(transactions[number].first)
        events.append(positions[number])
      }
      for (place, number) in round.enumerated() {
        let completion: Completion = transactions[number].isCommitted ? .ok(.none) : .fail
        history.complete(OperationID(start + place), as: completion)
        events.append(positions[number])
      }
      round = round.map { Int(transactions[$0].next) }.filter { $0 >= 0 }
    }
    var file = HistoryFile(history, format: format, hasRealTimeOrder: false)
    file.places = EventPlaces(source: SourceText([]), offsets: [], positions: events)
    file.sessions = packed
    return file
  }
}
