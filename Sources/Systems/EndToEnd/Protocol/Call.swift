import Determinism

/// What a user wants.
enum Command: Hashable, Sendable {
  /// Charge an account; a negative amount is a top-up.
  case pay(account: Int, amount: Int64)
  /// Show an account's balance and its latest entries.
  case statement(account: Int)
  /// Create a user with this name; the operation's ID is the user's.
  case register(name: Int)
  case transfer(from: Int, to: Int, amount: Int64)
  case book(flight: Int)
  /// Publish the events of one cart: a positive number adds that item, a negative one removes it.
  case cart(events: [Int64])
}

/// A request on one hop.
struct Call: Hashable, Sendable {
  /// The user's operation, which payments record in the ledger and never deduplicate by.
  let operation: Token
  let command: Command
  /// The ID on this hop: retransmissions share it, and the reply goes to the node that issued it.
  var hop: Token
  /// The ID on the first hop, from the client.
  var origin: Token
  /// A payment's end-to-end idempotency key, if the client sends one.
  var key: Token?

  /// A call that has one hop, so that the operation's ID serves for all.
  init(_ operation: Token, command: Command) {
    (self.operation, self.command, hop, origin) = (operation, command, operation, operation)
  }
}

/// How an operation ended.
enum Answer: Hashable, Sendable {
  /// Charged, registered, debited or booked.
  case accepted
  /// Declined, name taken or sold out.
  case refused
  /// The idempotency key may have been purged, so the outcome is unknown.
  case expired
  /// A statement, or the items that a replica has output for a cart.
  case values([Int64])

  init(isAccepted: Bool) {
    self = isAccepted ? .accepted : .refused
  }
}

/// Names and flights as notes and violations speak of them.
extension Subject {
  static func name(_ number: Int) -> Subject { Subject("name", name: "@user\(number)") }

  static func flight(_ number: Int) -> Subject { Subject("flight", name: "flight \(number)") }
}

extension Command: BinaryCodable, Visitable, CustomStringConvertible {
  /// The case's number and its arguments.
  var fields: (tag: UInt8, numbers: [Int64]) {
    switch self {
    case .pay(let account, let amount): (1, [Int64(account), amount])
    case .statement(let account): (2, [Int64(account)])
    case .register(let name): (3, [Int64(name)])
    case .transfer(let from, let to, let amount): (4, [Int64(from), Int64(to), amount])
    case .book(let flight): (5, [Int64(flight)])
    case .cart(let events): (6, events)
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    let (tag, numbers) = fields
    visitor.visit(case: tag, numbers)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let (tag, numbers) = (try reader.readByte(), try reader.readList(of: Int64.self))
    switch (tag, numbers.count) {
    case (1, 2): self = .pay(account: Int(numbers[0]), amount: numbers[1])
    case (2, 1): self = .statement(account: Int(numbers[0]))
    case (3, 1): self = .register(name: Int(numbers[0]))
    case (4, 3): self = .transfer(from: Int(numbers[0]), to: Int(numbers[1]), amount: numbers[2])
    case (5, 1): self = .book(flight: Int(numbers[0]))
    case (6, _): self = .cart(events: numbers)
    default: throw reader.failure("a command")
    }
  }

  var description: String {
    switch self {
    case .pay(let account, let amount):
      amount < 0
        ? "top up account \(account) by \(-amount)" : "charge \(amount) to account \(account)"
    case .statement(let account): "show account \(account)"
    case .register(let name): "register \(Subject.name(name))"
    case .transfer(let from, let to, let amount): "move \(amount) from account \(from) to \(to)"
    case .book(let flight): "book \(Subject.flight(flight))"
    case .cart(let events): events.map(LogEvent.words(ofCartEvent:)).joined(separator: ", ")
    }
  }
}

extension Call: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(operation, command, hop, origin)
    visitor.visit(key)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    (operation, command) = (try Token(from: &reader), try Command(from: &reader))
    (hop, origin) = (try Token(from: &reader), try Token(from: &reader))
    key = try reader.readOptional(Token.self)
  }

  var description: String {
    "request \(hop): \(command)" + (key.map { ", idempotency key \($0)" } ?? "")
  }
}

extension Answer: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .accepted: visitor.visit(case: 1)
    case .refused: visitor.visit(case: 2)
    case .expired: visitor.visit(case: 3)
    case .values(let values): visitor.visit(case: 4, values)
    }
  }

  var description: String {
    switch self {
    case .accepted: "accepted"
    case .refused: "refused"
    case .expired: "expired"
    case .values(let values): "\(values)"
    }
  }
}
