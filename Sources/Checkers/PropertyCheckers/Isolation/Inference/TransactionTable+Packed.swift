import Determinism
import Histories

extension TransactionTable {
  /// Reads a history whose values are packed; nil if it is malformed, which only its values can tell.
  init?(_ history: History, packed: PackedTransactions) {
    self.init(packed.hasAppends ? .list : .register)
    transactions.reserveCapacity(history.operations.count)
    var list: [UInt32] = []
    for (operation, range) in zip(history.operations, packed.ranges) {
      let transaction = begin(operation)
      let isAnswered = transactions[Int(transaction)].outcome == .ok
      var place = Int(range.lowerBound)
      while place < range.upperBound {
        let end = packed.end(ofStepAt: place)
        defer { place = end }
        let key = number(ofKey: ValueCodes.code(ofSmall: packed.words[place + 1]))
        let argument = ValueCodes.code(ofSmall: packed.words[place + 2])
        switch (PackedTransactions.Kind(rawValue: packed.words[place]), datatype) {
        case (.append, .list), (.write, .register):
          guard addWrite(of: argument, to: key, by: transaction) == nil else { return nil }
        case (.readValue, _) where !isAnswered, (.readList, _) where !isAnswered,
          (.readNil, _) where !isAnswered:
          continue
        case (.readList, .list), (.readNil, .list):
          list.removeAll(keepingCapacity: true)
          for word in place + 3..<end { list.append(ValueCodes.code(ofSmall: packed.words[word])) }
          addRead(of: list, from: key, by: transaction)
        case (.readValue, .register): addRead(of: argument, from: key, by: transaction)
        case (.readNil, .register): addRead(of: ValueCodes.none, from: key, by: transaction)
        default: return nil
        }
      }
    }
  }

  /// Reads a history of packed sessions; nil if a value is written twice, which needs words.
  init?(_ history: History, sessions: PackedSessions) {
    self.init(.register, codes: sessions.codes, writes: sessions.accesses.count(where: \.isWrite))
    transactions.reserveCapacity(history.operations.count)
    steps.reserveCapacity(sessions.accesses.count)
    for (operation, first) in zip(history.operations, sessions.firsts) {
      let transaction = begin(operation)
      let isAnswered = transactions[Int(transaction)].outcome == .ok
      var place = Int(first)
      while place >= 0 {
        let access = sessions.accesses[place]
        place = access.next
        let key = number(ofKey: access.key)
        if access.isWrite {
          guard access.value != ValueCodes.none,
            addWrite(of: access.value, to: key, by: transaction) == nil
          else { return nil }
        } else if isAnswered {
          addRead(of: access.value, from: key, by: transaction)
        }
      }
    }
  }

  /// Reads the values of a file that are packed, in either way.
  init?(packed file: HistoryFile) {
    if let sessions = file.sessions {
      self.init(file.history, sessions: sessions)
    } else if let packed = file.packed {
      self.init(file.history, packed: packed)
    } else {
      return nil
    }
  }
}
