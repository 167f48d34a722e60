import Determinism
import Histories

/// The application code of one transaction, and how the history records it.
struct Program: Sendable {
  /// A statement that has run, and its answer.
  typealias Step = (statement: Statement, answer: StatementAnswer)

  /// The statement that follows the opening ones and depends on their result.
  enum Decision: Sendable {
    case nothing
    /// Writes back the counter that was read, plus one.
    case writeBack(comparing: Bool)
    /// Takes a doctor off call if both are on.
    case leave(UInt64)
    /// Inserts a booking if there is none.
    case book(UInt64)
    /// Deletes the booking if there is one.
    case cancel
  }

  /// What a committed transaction returns.
  enum Report: Sendable {
    case nothing
    /// Elle's micro-operations.
    case microOperations
    /// The counter after its increment.
    case counter
    /// Pairs of account and balance.
    case balances
    /// How many doctors or bookings it saw, and whether it wrote: `[:found 2 :wrote]`.
    case occupancy
    /// What it read at which snapshot, what it wrote, and its commit sequence number.
    case dependencies
  }

  let function: String
  var key: Value = .none
  var input: Value = .none
  let opening: [Statement]
  var decision: Decision = .nothing
  let report: Report
  var ending: Statement = .commit
  var isReadOnly: Bool = false

  func statement(after steps: [Step]) -> Statement {
    if steps.count < opening.count { return opening[steps.count] }
    let result = steps.last?.answer.result
    guard steps.count == opening.count else {
      if case .writeBack = decision, result == .updated(false) { return .rollback }
      return ending
    }
    let rows = result?.rows ?? []
    switch decision {
    case .nothing: return ending
    case .writeBack(let comparing):
      guard let row = rows.first, let old = row.value?.number else { return .rollback }
      return comparing
        ? .compareAndSet(row.key, expected: old, new: old + 1) : .write(row.key, old + 1)
    case .leave(let doctor): return Self.occupancy(rows) >= 2 ? .write(doctor, 0) : ending
    case .book(let slot): return rows.isEmpty ? .write(slot, 1) : ending
    case .cancel: return rows.first.map { .delete($0.key) } ?? ending
    }
  }

  func output(after steps: [Step], csn: UInt64) -> Value {
    switch report {
    case .nothing: return .none
    case .microOperations: return .list(steps.map { Self.microOperation($0.statement, $0.answer) })
    case .counter:
      let read = steps[0].answer.result.rows.first?.value?.number ?? 0
      return .integer(read + Int64(steps.count - 1))
    case .balances:
      return .list(
        steps.map { .list([.key($0.statement.range.lowerBound), Self.value(in: $0.answer)]) })
    case .occupancy:
      let wrote = steps.count > opening.count
      let seen = Self.occupancy(steps[opening.count - 1].answer.result.rows)
      return .list([.keyword("found"), .integer(seen)] + (wrote ? [.keyword("wrote")] : []))
    case .dependencies: return AccessRecord(steps, csn: csn).value
    }
  }

  /// A statement in Elle's notation; a read has no value before its answer.
  static func microOperation(_ statement: Statement, _ answer: StatementAnswer? = nil) -> Value {
    let (function, value): (String, Value) =
      switch statement {
      case .write(_, let number): ("w", .integer(number))
      case .append(_, let element): ("append", .integer(element))
      default: ("r", answer.map(value(in:)) ?? .none)
      }
    return .list([.keyword(function), .key(statement.range.lowerBound), value])
  }

  private static func value(in answer: StatementAnswer) -> Value {
    switch answer.result.rows.first?.value {
    case nil: .none
    case .number(let number): .integer(number)
    case .list(let elements): .list(elements.map(Value.integer))
    }
  }

  private static func occupancy(_ rows: [Row]) -> Int64 {
    Int64(rows.count { $0.value?.number != 0 })
  }
}

extension Value {
  static func key(_ key: UInt64) -> Value { .integer(Int64(key)) }
}
