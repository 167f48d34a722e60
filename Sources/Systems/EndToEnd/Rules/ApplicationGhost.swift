import Determinism
import ProtocolKit

/// What one committed transaction did to one row.
struct Change: Sendable {
  let row: RowAddress
  let old: [Int64]
  let new: [Int64]

  /// The ledger entry that it adds to an account; nil unless it adds exactly one and keeps those before.
  func entry(opening: Int64) -> (operation: Token, amount: Int64)? {
    guard new.count >= min(max(old.count, 1) + 1, 3), let last = new.last,
      old.dropFirst().reversed().starts(with: new.dropFirst().dropLast().reversed())
    else { return nil }
    return (Token(stored: last), new[0] - (old.first ?? opening))
  }
}

/// What clients have asked for and the database has committed.
struct Facts: Sendable {
  /// The first call of every operation.
  var calls: ChunkedMap<Token, Call> = ChunkedMap()
  private(set) var rows: ChunkedMap<RowAddress, [Int64]> = ChunkedMap()

  subscript(row: RowAddress) -> [Int64] { rows[row] ?? [] }

  mutating func write(_ values: [Int64], to row: RowAddress) -> Change {
    defer { rows[row] = values.isEmpty ? nil : values }
    return Change(row: row, old: self[row], new: values)
  }
}

/// The rules of one application, with their ghost state.
protocol ApplicationGhost: Sendable {
  static var rules: [Rule] { get }
  var exercised: [Int] { get }
  var caveats: Caveats { get }

  init(design: Design)

  /// Looks at a call as a client or a gateway sends it.
  mutating func judge(_ call: Call, facts: Facts) throws(InvariantViolation)

  /// Judges a committed transaction, which the facts already include.
  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation)

  /// Judges a record that the log has committed.
  mutating func judge(_ event: LogEvent, in partition: Int, facts: Facts) throws(InvariantViolation)

  /// Judges an answer, when a node sends it and again when a client accepts it.
  mutating func judge(
    _ answer: Answer, to call: Call, by node: NodeID, facts: Facts
  ) throws(InvariantViolation)

  /// Judges an item that a replica outputs.
  mutating func judge(
    output item: Int64, of cart: Token, by node: NodeID, facts: Facts
  ) throws(InvariantViolation)

  /// Whether all that a record asks for is committed, so that no replay is needed.
  func hasTakenEffect(_ event: LogEvent) -> Bool

  /// Judges the end of a run, at which these services are up.
  mutating func judgeEnd(services: [NodeID], facts: Facts) throws(InvariantViolation)
}

extension ApplicationGhost {
  var caveats: Caveats { Caveats() }

  mutating func judge(_ call: Call, facts: Facts) throws(InvariantViolation) {}

  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation) {}

  mutating func judge(
    _ event: LogEvent, in partition: Int, facts: Facts
  ) throws(InvariantViolation) {}

  mutating func judge(
    output item: Int64, of cart: Token, by node: NodeID, facts: Facts
  ) throws(InvariantViolation) {}

  func hasTakenEffect(_ event: LogEvent) -> Bool { true }

  mutating func judgeEnd(services: [NodeID], facts: Facts) throws(InvariantViolation) {}
}

extension Design.Application {
  var ghost: any ApplicationGhost.Type {
    switch self {
    case .payments: PaymentGhost.self
    case .usernames: UsernameGhost.self
    case .transfers: TransferGhost.self
    case .bookings: BookingGhost.self
    case .carts: CartGhost.self
    }
  }
}

extension Caveats {
  /// The caveats of rules that a setting may waive.
  init<Name: RuleName>(waiving names: [Name], by setting: String?) {
    self.init()
    if let setting { waive(names, by: setting) }
  }
}
