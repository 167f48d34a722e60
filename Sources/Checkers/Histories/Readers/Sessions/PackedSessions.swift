import Determinism

/// The reads and writes of sessions as numbers: twelve bytes each, a tenth of what values take.
package struct PackedSessions: Sendable {
  /// A read or write; key and value are codes.
  package struct Access: Sendable {
    package let key: UInt32
    package var value: UInt32
    /// Twice the place of the transaction's next access, and one more for a write.
    private var link: UInt32

    init(isWrite: Bool, key: UInt32, value: UInt32) {
      (self.key, self.value, link) = (key, value, isWrite ? 1 : 0)
    }

    package var isWrite: Bool { link & 1 == 1 }

    /// The place of the transaction's next access, or -1: the lines of transactions may be mixed.
    package var next: Int {
      get { link > 1 ? Int(link >> 1) : -1 }
      set { link = UInt32(newValue << 1) | link & 1 }
    }
  }

  package internal(set) var codes: ValueCodes = ValueCodes()
  /// In the order of the file.
  package internal(set) var accesses: [Access] = []
  /// For each operation of the history the place of its first access, or -1.
  package internal(set) var firsts: [Int32] = []

  /// Gives a transaction its micro-operations, such as `[[:w :x 1] [:r :y nil]]`.
  ///
  /// One that did not commit reports what it read as a partial result.
  func unpack(_ id: OperationID, in history: inout History) {
    var (asked, answered) = ([Value](), [Value]())
    var place = Int(firsts[id.position])
    while place >= 0 {
      let access = accesses[place]
      let (name, key) = (Value.keyword(access.isWrite ? "w" : "r"), codes[access.key])
      let step = Value.list([name, key, codes[access.value]])
      answered.append(step)
      asked.append(access.isWrite ? step : .list([name, key, .none]))
      place = access.next
    }
    history.operations[id.position].invocation.input = .list(asked)
    if history.operations[id.position].completion == .fail {
      history.operations[id.position].partialResult = .list(answered)
    } else {
      history.operations[id.position].completion = .ok(.list(answered))
    }
  }
}

extension HistoryFile {
  /// Gives all operations their values, if they are still in `sessions`.
  package mutating func unpackSessions() {
    guard let packed = sessions.take() else { return }
    for position in history.operations.indices {
      packed.unpack(OperationID(position), in: &history)
    }
  }
}
