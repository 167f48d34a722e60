public import Determinism
public import ProtocolKit

/// What a session carries from answers to later requests, such as how much of a log it has seen.
///
/// Servers make tokens and compare them; clients only keep and merge them.
public protocol SessionToken: Sendable, Visitable, CustomStringConvertible {
  /// Creates the token of a session that has seen nothing.
  init()

  /// Takes in what another token has seen.
  mutating func merge(_ other: Self)
}

/// One user of a database in one life of a client: it asks for one thing after the other.
public struct UserID: WrappedNumber {
  /// A number that no other user has.
  public let number: UInt64

  /// Creates the identity of a user.
  public init(_ number: UInt64) {
    self.number = number
  }
}

/// What a client asks of a server of a database.
public struct DatabaseRequest<Token: SessionToken>: Sendable {
  /// Identifies this attempt: the answer names it.
  public let id: RequestID
  /// Who asks.
  public let user: UserID
  /// Numbers the operations of the user from one on; attempts of one operation share it.
  public let sequence: UInt64
  /// What is asked.
  public let action: DatabaseAction
  /// What the user has seen, as far as the request tells.
  public let token: Token
  /// How many copies must take part; nil leaves it to the database.
  public let level: ConsistencyLevel?

  /// Creates a request.
  public init(
    id: RequestID, user: UserID, sequence: UInt64, action: DatabaseAction, token: Token,
    level: ConsistencyLevel? = nil
  ) {
    self.id = id
    self.user = user
    self.sequence = sequence
    self.action = action
    self.token = token
    self.level = level
  }
}

/// What a server of a database answers.
public struct DatabaseReply<Token: SessionToken>: Sendable {
  /// The kinds of answer.
  public enum Body: Hashable, Sendable {
    /// The change is made, as safely as was asked for.
    case done
    /// What the key holds: nothing or one value of a register, all elements, a counter's number, or
    /// the balances in the order of the accounts.
    case contents([Int64])
    /// Nothing was changed, as the key did not hold what was expected.
    case mismatch
    /// Nothing was done here; another server may be the one to ask.
    case notHere(hint: NodeID?)
    /// It was certainly not done, and never will be.
    case failed
    /// It may have been done, or may still be.
    case unknown
  }

  /// The attempt that is answered.
  public let id: RequestID
  /// The answer.
  public let body: Body
  /// What the user has seen with it.
  public let token: Token

  /// Creates a reply.
  public init(id: RequestID, body: Body, token: Token = Token()) {
    self.id = id
    self.body = body
    self.token = token
  }
}

/// A message type that can carry the requests and replies of a database.
public protocol DatabaseMessage: WireMessage {
  /// What sessions carry.
  associatedtype Token: SessionToken

  /// Wraps a request.
  static func request(_ request: DatabaseRequest<Token>) -> Self

  /// The reply in this message, if it is one.
  var asReply: DatabaseReply<Token>? { get }
}

extension DatabaseRequest: Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id)
    visitor.visit(user)
    visitor.visit(sequence)
    visitor.visit(action)
    visitor.visit(token)
    if let level { visitor.visit(case: level.code) }
  }

  /// The request in words.
  public var description: String {
    switch level {
    case nil: "\(action)"
    case .one: "\(action), with one copy"
    case .quorum: "\(action), with a quorum"
    case .all: "\(action), with all copies"
    }
  }
}

extension DatabaseReply: Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id)
    visitor.visit(token)
    switch body {
    case .done: visitor.visit(case: 1)
    case .contents(let values):
      visitor.visit(case: 2)
      visitor.visit(values.count)
      for value in values { visitor.visit(signed: value) }
    case .notHere(let hint):
      visitor.visit(case: 3)
      visitor.visit(hint)
    case .failed: visitor.visit(case: 4)
    case .unknown: visitor.visit(case: 5)
    case .mismatch: visitor.visit(case: 6)
    }
  }

  /// The reply in words.
  public var description: String {
    switch body {
    case .done: "done"
    case .contents(let values): values.isEmpty ? "nothing" : "\(values)"
    case .notHere(let hint): hint.map { "not here, try \($0)" } ?? "not here"
    case .failed: "failed"
    case .unknown: "perhaps done"
    case .mismatch: "it holds something else"
    }
  }
}
