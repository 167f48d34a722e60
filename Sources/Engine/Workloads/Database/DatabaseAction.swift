public import Determinism

/// What clients of a replicated database keep under its keys, and so what they can do to them.
public enum DataType: String, Hashable, Sendable, CaseIterable {
  /// One value, which a write replaces and a deletion takes away.
  case register
  /// Elements in an order, to which new ones are appended.
  case list
  /// Elements without an order, to which new ones are added.
  case set
  /// A number that is only ever added to.
  case counter
  /// Balances, between which money is transferred; all of them are read together.
  case accounts
}

/// What a client asks of a database.
public enum DatabaseAction: Hashable, Sendable {
  /// Show what a key holds.
  case read(key: UInt64)
  /// Replace what a register holds.
  case write(key: UInt64, value: Int64)
  /// Take away what a register holds.
  case delete(key: UInt64)
  /// Replace what a register holds if it holds what is expected, or nothing where nothing is.
  case compareAndSet(key: UInt64, expected: Int64?, value: Int64)
  /// Put an element behind those of a list.
  case append(key: UInt64, element: Int64)
  /// Put an element into a set.
  case add(key: UInt64, element: Int64)
  /// Add an amount to a counter.
  case increment(key: UInt64, amount: Int64)
  /// Move an amount from one account to another.
  case transfer(from: UInt64, to: UInt64, amount: Int64)
  /// Show the balances of all accounts as they were at one moment.
  case readAll

  /// Whether it changes nothing.
  public var isRead: Bool {
    switch self {
    case .read, .readAll: true
    case .write, .delete, .compareAndSet, .append, .add, .increment, .transfer: false
    }
  }

  /// The key that it is about; that of the account from which money is taken; none for all accounts.
  public var key: UInt64? {
    switch self {
    case .read(let key), .write(let key, _), .delete(let key), .compareAndSet(let key, _, _),
      .append(let key, _), .add(let key, _), .increment(let key, _), .transfer(let key, _, _):
      key
    case .readAll: nil
    }
  }
}

extension DatabaseAction: BinaryCodable {
  /// Reads an action.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    let number = try reader.readByte()
    if number == 8 {
      self = .readAll
      return
    }
    let key = try reader.readNumber()
    switch number {
    case 1: self = .read(key: key)
    case 2: self = .write(key: key, value: try reader.readSigned())
    case 3: self = .delete(key: key)
    case 4: self = .append(key: key, element: try reader.readSigned())
    case 5: self = .add(key: key, element: try reader.readSigned())
    case 6: self = .increment(key: key, amount: try reader.readSigned())
    case 7:
      self = .transfer(from: key, to: try reader.readNumber(), amount: try reader.readSigned())
    case 9:
      let expected = try reader.readByte() == 1 ? try reader.readSigned() : nil
      self = .compareAndSet(key: key, expected: expected, value: try reader.readSigned())
    default: throw reader.failure("an action of a database")
    }
  }
}

extension DatabaseAction: Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .read(let key): visit(1, key: key, &visitor)
    case .write(let key, let value): visit(2, key: key, number: value, &visitor)
    case .delete(let key): visit(3, key: key, &visitor)
    case .append(let key, let element): visit(4, key: key, number: element, &visitor)
    case .add(let key, let element): visit(5, key: key, number: element, &visitor)
    case .increment(let key, let amount): visit(6, key: key, number: amount, &visitor)
    case .transfer(let source, let target, let amount):
      visit(7, key: source, &visitor)
      visitor.visit(target)
      visitor.visit(signed: amount)
    case .readAll: visitor.visit(case: 8)
    case .compareAndSet(let key, let expected, let value):
      visit(9, key: key, &visitor)
      visitor.visit(case: expected == nil ? 0 : 1)
      if let expected { visitor.visit(signed: expected) }
      visitor.visit(signed: value)
    }
  }

  private func visit(
    _ number: UInt8, key: UInt64, number value: Int64? = nil, _ visitor: inout some FieldVisitor
  ) {
    visitor.visit(case: number)
    visitor.visit(key)
    if let value { visitor.visit(signed: value) }
  }

  /// The action in words.
  public var description: String {
    switch self {
    case .read(let key): "read k\(key)"
    case .write(let key, let value): "write k\(key) = \(value)"
    case .delete(let key): "delete k\(key)"
    case .compareAndSet(let key, let expected, let value):
      "write k\(key) = \(value) if it holds \(expected.map(\.description) ?? "nothing")"
    case .append(let key, let element): "append \(element) to k\(key)"
    case .add(let key, let element): "add \(element) to k\(key)"
    case .increment(let key, let amount): "add \(amount) to the counter k\(key)"
    case .transfer(let source, let target, let amount):
      "transfer \(amount) from k\(source) to k\(target)"
    case .readAll: "read all accounts"
    }
  }
}
