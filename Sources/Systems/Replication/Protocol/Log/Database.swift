import Determinism
import OrreryBase
import Workloads

/// What comes of carrying out the records of a log in order: rows, and what became of operations.
///
/// It is the same wherever the same records were carried out, provided that they say all.
struct Database: Sendable {
  /// The last operation of a user, so that one that comes again is recognised.
  struct LastOperation: Hashable, Sendable {
    let sequence: UInt64
    /// Where in the log it is.
    let position: LogPosition
    let outcome: Outcome
  }

  /// What the keys hold; a key without anything is not there.
  private(set) var rows = SortedMap<UInt64, [Int64]>()
  private(set) var users = SortedMap<UserID, LastOperation>()
  /// What those who wrote all this had seen of other shards.
  private(set) var causes = ReplicationToken()

  /// Creates an empty database, or one of accounts or counters that hold something from the start.
  init(accounts: UInt64 = 0, balance: Int64 = 0) {
    for account in 0..<accounts { rows[account] = [balance] }
  }

  /// Carries out the record at a position, with what this server adds of its own if it must.
  mutating func apply(_ record: LogRecord, at position: LogPosition, adding own: OwnValues) {
    guard let deed = record.deed else { return }
    let effect =
      switch deed.content {
      case .effect(let effect): effect
      case .statement(let statement): evaluate(statement, adding: own)
      }
    for change in effect.changes {
      if change.isAddition {
        rows[change.key, default: []] += change.values
      } else {
        rows[change.key] = change.values.isEmpty ? nil : change.values
      }
    }
    users[deed.user] = LastOperation(
      sequence: deed.sequence, position: position, outcome: effect.outcome)
    causes.merge(deed.seen)
  }

  /// What a statement does to the database as it is; nothing is changed yet.
  func evaluate(_ statement: Statement, adding own: OwnValues) -> Effect {
    switch statement {
    case .register(let owner):
      let row = Change(key: own.identifier, values: [owner, own.code], isAddition: false)
      return Effect(changes: [row], outcome: .added(identifier: own.identifier))
    case .action(let action): return evaluate(action)
    case .transaction(let transaction):
      guard transaction.expected.allSatisfy({ rows[$0.key] ?? [] == $0.values }) else {
        return Effect(changes: [], outcome: .mismatch)
      }
      return Effect(
        changes: transaction.writes.map { .put($0.key, values: $0.values) }, outcome: .committed)
    }
  }

  private func evaluate(_ action: DatabaseAction) -> Effect {
    switch action {
    case .write(let key, let value): Effect(changes: [.put(key, values: [value])])
    case .delete(let key): Effect(changes: [.put(key, values: [])])
    case .compareAndSet(let key, let expected, let value):
      rows[key]?.first == expected
        ? Effect(changes: [.put(key, values: [value])]) : Effect(changes: [], outcome: .mismatch)
    case .append(let key, let element), .add(let key, let element):
      Effect(changes: [Change(key: key, values: [element], isAddition: true)])
    case .increment(let key, let amount):
      Effect(changes: [.put(key, values: [number(key) + amount])])
    case .transfer(let source, let target, let amount):
      if number(source) < amount {
        Effect(changes: [], outcome: .refused)
      } else {
        Effect(changes: [
          .put(source, values: [number(source) - amount]),
          .put(target, values: [number(target) + amount]),
        ])
      }
    case .read, .readAll: preconditionFailure("who reads changes nothing")
    }
  }

  private func number(_ key: UInt64) -> Int64 { rows[key]?.first ?? 0 }

  /// The first rows of a key range.
  func rows(in keys: Range<UInt64>, limit: Int) -> [DatabaseRow] {
    let low: Int = rows.keys.partitioningIndex { $0 >= keys.lowerBound }
    return (low..<rows.count).prefix(limit).prefix { rows.keys[$0] < keys.upperBound }
      .map { DatabaseRow(rows.keys[$0], values: rows.values[$0]) }
  }

  /// What a read shows.
  func contents(for action: DatabaseAction) -> [Int64] {
    guard let key = action.key else { return rows.values.compactMap(\.first) }
    return rows[key] ?? []
  }
}

extension Change {
  fileprivate static func put(_ key: UInt64, values: [Int64]) -> Change {
    Change(key: key, values: values, isAddition: false)
  }
}

extension Database: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(rows.count)
    for (key, values) in rows {
      visitor.visit(key, values)
    }
    visitor.visit(users.count)
    for (user, last) in users {
      visitor.visit(user, last.sequence, last.position, last.outcome)
    }
    visitor.visit(causes)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    for _ in 0..<(try reader.readNumber()) {
      rows[try reader.readNumber()] = try reader.readList()
    }
    for _ in 0..<(try reader.readNumber()) {
      users[try UserID(from: &reader)] = LastOperation(
        sequence: try reader.readNumber(), position: try LogPosition(from: &reader),
        outcome: try Outcome(from: &reader))
    }
    causes = try ReplicationToken(from: &reader)
  }
}
