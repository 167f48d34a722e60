import Checking
import Determinism
import Histories

extension TransactionTable {
  /// Reads transactions in Jepsen's shape, such as `[[:append 1 5] [:r 2 [3 4]]]`.
  init(_ history: History, of datatype: Datatype) throws(SpecificationError) {
    self.init(datatype)
    transactions.reserveCapacity(history.operations.count)
    var list: [UInt32] = []
    for operation in history.operations { try add(operation, list: &list) }
  }

  private var examples: String {
    datatype == .list ? "[:append k v] and [:r k [v ...]]" : "[:w k v] and [:r k v]"
  }

  private mutating func add(
    _ operation: Operation, list: inout [UInt32]
  ) throws(SpecificationError) {
    _ = begin(operation)
    var (value, isAnswered) = (operation.invocation.input, false)
    if case .ok(.list(let result)) = operation.completion {
      (value, isAnswered) = (.list(result), true)
    }
    guard case .list(let steps) = value else {
      guard value == .none, operation.invocation.function == "txn" || operation.output == nil else {
        throw SpecificationError(
          operation, message: "this is no transaction",
          fix: "give it a list of \(examples), or leave the operation out of the history")
      }
      return
    }
    for step in steps {
      guard case .list(let parts) = step, parts.count == 2 || parts.count == 3,
        let isWrite = isWrite(parts[0])
      else { throw unknown(step, in: operation) }
      let object = operation.invocation.key
      let key = number(ofKey: code(of: object == .none ? parts[1] : .list([object, parts[1]])))
      if isWrite {
        try addWrite(parts, to: key, of: operation)
      } else if operation.output != nil {
        guard isAnswered, parts.count == 3 else {
          throw SpecificationError(
            operation, message: "the completion does not say what \(step.excerpt) returned",
            fix: "complete it with its micro-operations, as in \(examples)")
        }
        try addRead(parts[2], from: key, of: operation, list: &list)
      }
    }
  }

  /// Whether a micro-operation's name is that of a write; nil if the datatype has no such name.
  private func isWrite(_ name: Value) -> Bool? {
    guard let word = name.word else { return nil }
    if word == "r" { return false }
    if datatype == .list ? word == "append" : word == "w" || word == "write" { return true }
    return word == "read" ? false : nil
  }

  private func unknown(_ step: Value, in operation: Operation) -> SpecificationError {
    SpecificationError(
      operation,
      message: "\(step.excerpt) is no micro-operation of "
        + (datatype == .list ? "list-append" : "rw-register"),
      fix: step.elements == nil
        ? "if values are pairs of a key and a transaction, add --key independent"
        : "use only \(examples) in one history")
  }

  private mutating func addWrite(
    _ parts: [Value], to key: Int32, of operation: Operation
  ) throws(SpecificationError) {
    guard parts.count == 3, parts[2] != .none else {
      throw SpecificationError(
        operation, message: "\(Value.list(parts).excerpt) writes no value",
        fix: "write a value other than nil, which stands for the initial state")
    }
    let transaction = Int32(transactions.count - 1)
    guard let earlier = addWrite(of: code(of: parts[2]), to: key, by: transaction) else { return }
    let first = self[earlier].transaction
    let origin: StructuredText =
      first == transaction
      ? "both times here"
      : "first by the transaction at \(reference: .event(Int(owner(of: earlier).invokedAt)))"
    throw SpecificationError(
      operation,
      structuredMessage:
        "\(parts[2].excerpt) is written to key \(name(ofKey: key).excerpt) twice, \(origin)",
      fix: "write each value to a key at most once, so that a read identifies its writer")
  }

  private mutating func addRead(
    _ result: Value, from key: Int32, of operation: Operation, list: inout [UInt32]
  ) throws(SpecificationError) {
    let transaction = Int32(transactions.count - 1)
    guard datatype == .list else {
      return addRead(of: code(of: result), from: key, by: transaction)
    }
    guard let elements = result.elements else {
      throw SpecificationError(
        operation,
        message: "the read of key \(name(ofKey: key).excerpt) returned \(result.excerpt), which "
          + "is no list",
        fix: "return all elements in order, or nil for none")
    }
    list.removeAll(keepingCapacity: true)
    for element in elements { list.append(code(of: element)) }
    addRead(of: list, from: key, by: transaction)
  }
}
