/// Sessions of transactions without times, which several tools write down in their own ways.
///
/// A session becomes a process, a transaction a `txn` of micro-operations such as
/// `[[:w :x 1] [:r :y nil]]`; one that did not commit fails and reports what it read. The history goes
/// round: the first transactions of all sessions are concurrent, then the second ones. That order
/// between sessions is an invention, so that only checkers of session order may judge it.
struct SessionHistory {
  /// A read or write of one variable.
  struct Access {
    var isWrite: Bool
    var variable: Value
    /// The value, or `none` for that before the first write.
    var value: Value
  }

  /// What a session did at once.
  struct Transaction {
    var accesses: [Access] = []
    var isCommitted = true
    /// Where it begins in its file.
    var offset: Int = 0
  }

  var sessions: [[Transaction]] = []

  /// Takes reads of 0 for reads of the value before the first write, where no transaction wrote a 0.
  mutating func readZerosAsInitial() {
    var zeroed: Set<Value> = []
    for transaction in sessions.joined() where transaction.isCommitted {
      for access in transaction.accesses where access.isWrite && access.value == .integer(0) {
        zeroed.insert(access.variable)
      }
    }
    for session in sessions.indices {
      for transaction in sessions[session].indices {
        for (place, access) in sessions[session][transaction].accesses.enumerated()
        where !access.isWrite && access.value == .integer(0) && !zeroed.contains(access.variable) {
          sessions[session][transaction].accesses[place].value = .none
        }
      }
    }
  }

  /// The history of all sessions.
  func file(_ format: HistoryFormat, of source: SourceText) -> HistoryFile {
    var offsets: ContiguousArray<Int> = []
    var history = History()
    var unfinished = sessions.indices.filter { !sessions[$0].isEmpty }
    var round = 0
    while !unfinished.isEmpty {
      var open: [(id: OperationID, transaction: Transaction)] = []
      for session in unfinished {
        let transaction = sessions[session][round]
        let id = history.invoke(
          Invocation(
            process: ProcessID(Int64(session)), function: "txn",
            input: value(of: transaction, withReads: false)))
        open.append((id, transaction))
      }
      for (id, transaction) in open {
        let result = value(of: transaction, withReads: true)
        if transaction.isCommitted {
          history.complete(id, as: .ok(result))
        } else {
          history.complete(id, as: .fail, partialResult: result)
        }
      }
      offsets += open.map(\.transaction.offset) + open.map(\.transaction.offset)
      round += 1
      unfinished.removeAll { sessions[$0].count == round }
    }
    var file = HistoryFile(history, format: format, hasRealTimeOrder: false)
    file.places = EventPlaces(source: source, offsets: offsets, notation: nil)
    return file
  }

  private func value(of transaction: Transaction, withReads: Bool) -> Value {
    .list(
      transaction.accesses.map { access in
        .list([
          .keyword(access.isWrite ? "w" : "r"), access.variable,
          access.isWrite || withReads ? access.value : .none,
        ])
      })
  }
}
