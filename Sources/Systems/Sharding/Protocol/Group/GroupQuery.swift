import Determinism

/// Which rows a read asks for.
enum Selector: Hashable, Sendable {
  /// One stored key.
  case key(Int)
  /// A range of keys, under every salt.
  case keys(first: Int, last: Int)
  /// The rows whose value has a term, by the secondary index.
  case term(Int)
}

/// The part of a read that one group answers: all of these slots, or none.
struct GroupQuery: Hashable, Sendable {
  let selector: Selector
  let slots: SlotSet
}

/// What became of a command.
enum Outcome: UInt8, Sendable {
  case applied = 1
  /// A compare-and-set found another value.
  case mismatch
  /// The client has sent a later write since.
  case superseded
  /// The group does not serve the slot, or has not reached the map; nothing has changed.
  case refused
}

/// A group's answer.
enum GroupResponse: Hashable, Sendable {
  case rows([Row], in: SlotSet)
  /// The group does not serve all of these slots.
  case wrongShard(SlotSet)
  case outcome(Outcome)
}

extension Selector: Visitable, CustomStringConvertible {
  var subject: Subject { Subject("query", name: self) }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .key(let key): visitor.visit(case: 1, key)
    case .keys(let first, let last):
      visitor.visit(case: 2, first)
      visitor.visit(last)
    case .term(let term): visitor.visit(case: 3, term)
    }
  }

  var description: String {
    switch self {
    case .key(let key): "read k\(key)"
    case .keys(let first, let last): "scan k\(first) to k\(last)"
    case .term(let term): "search term \(term)"
    }
  }
}

extension GroupQuery: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(selector, slots)
  }

  var description: String { "\(selector) in \(slots)" }
}

extension Outcome: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(case: rawValue) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let outcome = Outcome(rawValue: try reader.readByte()) else {
      throw reader.failure("the outcome of a write")
    }
    self = outcome
  }
}

extension GroupResponse: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .rows(let rows, let slots):
      visitor.visit(case: 1, rows)
      visitor.visit(slots)
    case .wrongShard(let slots): visitor.visit(case: 2, slots)
    case .outcome(let outcome): visitor.visit(case: 3, outcome)
    }
  }

  var description: String {
    switch self {
    case .rows(let rows, _):
      "[" + rows.map { "k\($0.key) = \($0.value)" }.joined(separator: ", ") + "]"
    case .wrongShard(let slots): "wrong shard for \(slots)"
    case .outcome(let outcome): "\(outcome)"
    }
  }
}
