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
}
