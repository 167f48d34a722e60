import Checking
import Determinism
import Histories

/// The reads and writes of registers, each read tied to the one write whose value it returned.
///
/// Failed writes, reads without a result and indeterminate writes that no read saw are left out:
/// they constrain nothing. An indeterminate write whose value was read has happened.
struct RegisterHistory {
  /// A read with a result, or a write that happened; operations are named by their positions.
  struct Access {
    enum Kind: Equatable {
      case write
      /// A read of what this write wrote, or of the initial value.
      case read(from: Int?)
    }

    let operation: Int
    /// The place of its key in `keys`.
    let key: Int
    let kind: Kind
  }

  private struct KeyedValue: Hashable {
    let key: Int
    let value: Value
  }

  /// Every operation of the history.
  let operations: ChunkedLog<Operation>
  /// The keys in the order in which the history first mentions them.
  private(set) var keys: [Value] = []
  /// What was read and written, in order of invocation.
  private(set) var accesses: [Access] = []
  /// Reads of values that no write can have written.
  private(set) var anomalies: [Anomaly] = []
  /// The advice for the first read whose writer is ambiguous, because its value was written twice; else nil.
  private(set) var advice: StructuredText?

  private let initial: Value
  private var keyNumbers: [Value: Int] = [:]
  private var writers: [KeyedValue: Int] = [:]
  private var failedWriters: [KeyedValue: Int] = [:]
  private var repeatedWriters: [KeyedValue: Int] = [:]

  /// Reads a history of `read` and `write`; any other function is an error.
  init(_ history: History, initial: Value) throws(SpecificationError) {
    operations = history.operations
    self.initial = initial
    var actions: [RegisterSpecification.Action?] = []
    let specification = RegisterSpecification()
    for (position, operation) in operations.enumerated() {
      let action = try specification.action(for: operation)
      actions.append(action)
      switch action {
      case .write(let value): noteWrite(position, value: value)
      case .compareAndSet, .mismatch:
        throw SpecificationError(
          operation, message: "this checker needs blind writes", fix: "use read and write only")
      default: break
      }
    }
    tieReads(actions)
  }

  /// The option that says what registers hold before the first write.
  static let initialOption = CheckerOption(
    "initial", values: .number(minimum: .min, default: nil),
    meaning: "the number that every register holds at first; without it registers are empty")

  /// The initial value that was chosen.
  static func initial(_ options: CheckerOptions) -> Value {
    options.number(initialOption.name).map { .integer($0) } ?? .none
  }

  private mutating func number(of key: Value) -> Int {
    if let number = keyNumbers[key] { return number }
    keyNumbers[key] = keys.count
    keys.append(key)
    return keys.count - 1
  }

  private mutating func noteWrite(_ position: Int, value: Value) {
    let operation = operations[position]
    let written = KeyedValue(key: number(of: operation.invocation.key), value: value)
    if operation.completion == .fail {
      failedWriters[written] = position
    } else if writers[written] == nil {
      writers[written] = position
    } else {
      repeatedWriters[written] = position
    }
  }

  private mutating func tieReads(_ actions: [RegisterSpecification.Action?]) {
    var isObserved = [Bool](repeating: false, count: operations.count)
    var reads = [Access.Kind?](repeating: nil, count: operations.count)
    for (position, action) in actions.enumerated() {
      guard case .read(let value) = action else { continue }
      let key = number(of: operations[position].invocation.key)
      reads[position] = read(KeyedValue(key: key, value: value), position: position)
      if case .read(from: let write?) = reads[position] { isObserved[write] = true }
    }
    for (position, action) in actions.enumerated() {
      var kind = reads[position]
      if case .write = action { kind = happened(position, isObserved: isObserved) ? .write : nil }
      guard let kind else { continue }
      let key = number(of: operations[position].invocation.key)
      accesses.append(Access(operation: position, key: key, kind: kind))
    }
  }

  private func happened(_ write: Int, isObserved: [Bool]) -> Bool {
    switch operations[write].completion {
    case .ok: true
    case .info: isObserved[write]
    case .fail: false
    }
  }

  /// A read tied to the write that it saw, or nil when there is no such write or no telling.
  private mutating func read(_ read: KeyedValue, position: Int) -> Access.Kind? {
    let writer = writers[read]
    if read.value == initial {
      guard let writer else { return .read(from: nil) }
      note(
        ambiguous: read, why: "its initial value was also written",
        events: .event(operations[writer].invokedAt))
      return nil
    }
    if let writer {
      guard let again = repeatedWriters[read] else { return .read(from: writer) }
      note(
        ambiguous: read, why: "it was written more than once",
        events: .events(operations[writer].invokedAt, operations[again].invokedAt))
      return nil
    }
    noteUnexplained(read, position: position)
    return nil
  }

  private mutating func noteUnexplained(_ read: KeyedValue, position: Int) {
    let key = keys[read.key]
    let what: Sentence = "a read\(ofKey: key) returned \(value: read.value)"
    if let failed = failedWriters[read] {
      anomalies.append(
        Anomaly(
          "aborted-read", key: key, operations: [OperationID(failed), OperationID(position)],
          saying: "\(what), although its only write was reported as failed"))
    } else {
      anomalies.append(
        Anomaly(
          "thin-air-read", key: key, operations: [OperationID(position)],
          saying: "\(what), which no client wrote"))
    }
  }

  /// Sets the advice, unless it is set already; `events` are the invocations of the competing writes.
  private mutating func note(
    ambiguous read: KeyedValue, why: String, events: StructuredText.Reference
  ) {
    guard advice == nil else { return }
    advice = """
      there is no telling which write the reads of \(read.value)\(ofKey: keys[read.key]) saw: \
      \(why) (\(reference: events)); give every write of a key a value of its own
      """
  }

  /// An operation in words, with its key and value as subjects.
  func sentence(_ position: Int) -> Sentence {
    let call = operations[position].invocation
    let isRead = ["read", "get"].contains(call.function)
    let value = (isRead ? operations[position].output : nil) ?? call.input
    let keys = call.key == .none ? [] : [Subject("key", name: call.key)]
    return Sentence(
      words(position), about: keys + (value == .none ? [] : [Subject("value", name: value)]))
  }

  /// An operation in words, such as `write 3 of key "x"`.
  func words(_ position: Int) -> String {
    let operation = operations[position]
    let call = operation.invocation
    let key = call.key == .none ? "" : " of key \(call.key)"
    guard ["read", "get"].contains(call.function), case .ok(let result) = operation.completion
    else { return "write \(call.input)\(key)" }
    return "read \(result)\(key)"
  }
}
