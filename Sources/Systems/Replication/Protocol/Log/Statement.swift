import Determinism
import ProtocolKit
import Workloads

/// What somebody wants changed, in the words in which it was asked.
enum Statement: Hashable, Sendable {
  /// Something that has the same effect wherever it is carried out.
  case action(DatabaseAction)
  /// Add a row for somebody, with a generated identifier and a code drawn by chance.
  case register(owner: Int64)
  /// Conditional writes to several rows.
  case transaction(DatabaseTransaction)
}

/// What a server adds of its own to a statement: no two servers need to agree on it.
struct OwnValues: Hashable, Sendable {
  /// The identifier of a row, if one is added.
  let identifier: UInt64
  /// A number drawn by chance.
  let code: Int64
}

/// What became of a statement, as its user is told.
enum Outcome: Hashable, Sendable {
  /// It was carried out.
  case done
  /// It had no effect, and never will have.
  case refused
  /// It had no effect, as a register did not hold what was expected.
  case mismatch
  /// It added a row.
  case added(identifier: UInt64)
  /// It was a transaction, and its user is told its position.
  case committed
}

/// What a statement does to one key.
struct Change: Hashable, Sendable {
  let key: UInt64
  /// What the key holds from now on, or one more element of it.
  let values: [Int64]
  /// Whether what the key held before stays.
  let isAddition: Bool
}

/// All that a statement does, evaluated: what it was does not matter any more.
struct Effect: Hashable, Sendable {
  let changes: [Change]
  var outcome = Outcome.done
}

extension Statement: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .action(let action): visitor.visit(case: 1, action)
    case .register(let owner): visitor.visit(case: 2, owner)
    case .transaction(let transaction): visitor.visit(case: 3, transaction)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .action(try DatabaseAction(from: &reader))
    case 2: self = .register(owner: try reader.readSigned())
    case 3: self = .transaction(try DatabaseTransaction(from: &reader))
    default: throw reader.failure("a statement")
    }
  }
}

extension Statement: CustomStringConvertible {
  /// The statement in words, about the keys and the values or rows that it writes.
  var words: Sentence {
    let subjects: [Subject] =
      switch self {
      case .transaction(let transaction):
        transaction.writes.flatMap { [$0.subject, Subject("key", name: $0.key)] }
      case .register(let owner): [Subject("value", name: owner)]
      case .action(.write(let key, let value)), .action(.compareAndSet(let key, _, let value)),
        .action(.append(let key, let value)), .action(.add(let key, let value)):
        [Subject("key", name: key), Subject("value", name: value)]
      case .action(let action): action.key.map { [Subject("key", name: $0)] } ?? []
      }
    if case .transaction(let transaction) = self, !transaction.writes.allSatisfy(\.hasPlainKey) {
      return Sentence("write \(transaction.writes.count, of: "row")", about: subjects)
    }
    return Sentence(description, about: subjects)
  }

  /// What a server has generated for it; nothing if it needs no such values.
  func words(generating own: OwnValues) -> Sentence {
    guard case .register = self else { return "" }
    return """
      , with the generated ID \(Subject("key", name: own.identifier)) and the random code \
      \(own.code)
      """
  }

  var description: String {
    switch self {
    case .action(let action): action.description
    case .register(let owner): "add a row for user \(owner)"
    case .transaction(let transaction): transaction.description
    }
  }
}

extension Outcome: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .done: visitor.visit(case: 1)
    case .refused: visitor.visit(case: 2)
    case .added(let identifier): visitor.visit(case: 3, identifier)
    case .mismatch: visitor.visit(case: 4)
    case .committed: visitor.visit(case: 5)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .done
    case 2: self = .refused
    case 3: self = .added(identifier: try reader.readNumber())
    case 4: self = .mismatch
    case 5: self = .committed
    default: throw reader.failure("the outcome of a statement")
    }
  }
}

extension Change: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, values)
    visitor.visit(isAddition)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      key: try reader.readNumber(), values: try reader.readList(),
      isAddition: try reader.readFlag())
  }
}

extension Effect: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(changes)
    visitor.visit(outcome)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(changes: try reader.readList(), outcome: try Outcome(from: &reader))
  }
}
