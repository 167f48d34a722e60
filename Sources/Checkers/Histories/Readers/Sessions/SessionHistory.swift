/// Sessions of transactions as values, for readers whose variables need not be numbers.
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
  private var readsZerosAsInitial: Bool = false

  init(sessions: [[Transaction]] = []) { self.sessions = sessions }

  /// Takes reads of 0 for reads of the value before the first write, where no transaction wrote a 0.
  mutating func readZerosAsInitial() { readsZerosAsInitial = true }

  /// The history of all sessions, as `SessionPacker` lays it out.
  func file(_ format: HistoryFormat, of source: SourceText) -> HistoryFile {
    var packer = SessionPacker()
    for (session, transactions) in sessions.enumerated() {
      for transaction in transactions {
        let number = packer.begin(
          in: session, at: transaction.offset, isCommitted: transaction.isCommitted)
        for access in transaction.accesses {
          packer.add(
            isWrite: access.isWrite, variable: access.variable, value: access.value, to: number)
        }
      }
    }
    if readsZerosAsInitial { packer.readZerosAsInitial() }
    return packer.file(format, of: source)
  }
}
