import Determinism

/// One request of an interactive transaction.
enum Statement: Hashable, Sendable {
  /// `SELECT` of one key or a range, optionally `FOR UPDATE`.
  case select(Range<UInt64>, forUpdate: Bool)
  /// An upsert.
  case write(UInt64, Int64)
  /// An upsert that adds an element to a list.
  case append(UInt64, Int64)
  /// `UPDATE SET value = value + n RETURNING value`.
  case increment(UInt64, by: Int64)
  /// `UPDATE SET value = new WHERE value = expected`.
  case compareAndSet(UInt64, expected: Int64, new: Int64)
  case delete(UInt64)
  case commit
  case rollback

  /// `SELECT` of one key.
  static func read(_ key: UInt64) -> Statement { .select(key.alone, forUpdate: false) }

  /// The keys that it addresses; none for the end of a transaction.
  var range: Range<UInt64> {
    switch self {
    case .select(let range, _): range
    case .write(let key, _), .append(let key, _), .increment(let key, _),
      .compareAndSet(let key, _, _), .delete(let key):
      key.alone
    case .commit, .rollback: 0..<0
    }
  }

  /// Whether it may write, or locks as if it did.
  var isExclusive: Bool {
    switch self {
    case .select(_, let forUpdate): forUpdate
    case .write, .append, .increment, .compareAndSet, .delete: true
    case .commit, .rollback: false
    }
  }

  /// Whether its result or its write depends on the rows that it finds.
  var reads: Bool {
    switch self {
    case .select, .append, .increment, .compareAndSet, .delete: true
    case .write, .commit, .rollback: false
    }
  }

  /// What it returns and writes, given the rows of its range.
  func evaluate(on rows: [Row]) -> (result: StatementResult, change: Row?) {
    let old = rows.first?.value
    switch self {
    case .select: return (.rows(rows), nil)
    case .write(let key, let number): return (.updated(true), Row(key: key, value: .number(number)))
    case .append(let key, let element):
      let elements = (old?.elements ?? []) + [element]
      guard elements.count <= RowValue.longestList else { return (.aborted(.rowTooLarge), nil) }
      return (.updated(true), Row(key: key, value: .list(elements)))
    case .increment(let key, let amount):
      guard let old else { return (.rows([]), nil) }
      let row = Row(key: key, value: .number(old.number &+ amount))
      return (.rows([row]), row)
    case .compareAndSet(let key, let expected, let new):
      guard old == .number(expected) else { return (.updated(false), nil) }
      return (.updated(true), Row(key: key, value: .number(new)))
    case .delete(let key):
      return old == nil ? (.updated(false), nil) : (.updated(true), Row(key: key, value: nil))
    case .commit, .rollback: preconditionFailure("the end of a transaction addresses no rows")
    }
  }

  var sentence: Sentence {
    let target = range.isEmpty ? "" : range.sentence
    switch self {
    case .select(_, let forUpdate): return "select \(target)\(forUpdate ? " for update" : "")"
    case .write(_, let number): return "set \(target) to \(Subject("value", name: number))"
    case .append(_, let element): return "append \(Subject("value", name: element)) to \(target)"
    case .increment(_, let amount): return "add \(amount) to \(target)"
    case .compareAndSet(_, let expected, let new):
      return "set \(target) to \(Subject("value", name: new)) if it is \(expected)"
    case .delete: return "delete \(target)"
    case .commit: return "commit"
    case .rollback: return "rollback"
    }
  }
}

extension Statement: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    let (kind, first, second): (UInt8, Int64, Int64) =
      switch self {
      case .select(_, let forUpdate): (forUpdate ? 2 : 1, 0, 0)
      case .write(_, let number): (3, number, 0)
      case .append(_, let element): (4, element, 0)
      case .increment(_, let amount): (5, amount, 0)
      case .compareAndSet(_, let expected, let new): (6, expected, new)
      case .delete: (7, 0, 0)
      case .commit: (8, 0, 0)
      case .rollback: (9, 0, 0)
      }
    visitor.visit(case: kind, range.lowerBound, range.upperBound, first)
    visitor.visit(signed: second)
  }
}

/// Why a transaction did not commit.
enum AbortReason: UInt8, Hashable, Sendable, CaseIterable {
  case rollback = 1
  case writeConflict, serializationFailure, validationFailure, deadlock
  case snapshotTooOld, idleTimeout, rowTooLarge
  /// The server restarted during the transaction.
  case connectionLost
  /// Its client gave up and began another.
  case abandoned

  var text: String {
    switch self {
    case .rollback: "rollback"
    case .writeConflict: "concurrent update"
    case .serializationFailure: "serialization failure"
    case .validationFailure: "validation failure"
    case .deadlock: "deadlock"
    case .snapshotTooOld: "snapshot too old"
    case .idleTimeout: "idle-in-transaction timeout"
    case .rowTooLarge: "row too large"
    case .connectionLost: "connection lost"
    case .abandoned: "abandoned by its client"
    }
  }
}

/// What a statement returns.
enum StatementResult: Hashable, Sendable {
  case rows([Row])
  /// Whether a write found its row.
  case updated(Bool)
  /// With the commit sequence number, or zero if the transaction logged nothing.
  case committed(csn: UInt64)
  case aborted(AbortReason)

  /// The rows of a query; none for anything else.
  var rows: [Row] { if case .rows(let rows) = self { rows } else { [] } }

  /// Whether the transaction has ended.
  var isFinal: Bool {
    switch self {
    case .rows, .updated: false
    case .committed, .aborted: true
    }
  }

  var sentence: Sentence {
    switch self {
    case .rows(let rows): rows.sentence
    case .updated(let found): found ? "1 row updated" : "0 rows updated"
    case .committed: "committed"
    case .aborted(let reason): "aborted: \(reason.text)"
    }
  }
}

extension StatementResult: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .rows(let rows): visitor.visit(case: 1, rows)
    case .updated(let found): visitor.visit(case: found ? 2 : 3)
    case .committed(let csn): visitor.visit(case: 4, csn)
    case .aborted(let reason):
      visitor.visit(case: 5)
      visitor.visit(case: reason.rawValue)
    }
  }
}
