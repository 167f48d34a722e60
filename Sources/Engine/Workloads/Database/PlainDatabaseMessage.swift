public import Determinism
public import ProtocolKit

/// What sessions carry where a database needs nothing from them.
public struct NoToken: SessionToken, Hashable {
  /// Creates the only token.
  public init() {}

  /// Learns nothing.
  public mutating func merge(_ other: NoToken) {}

  /// Shows nothing.
  public func visitFields(_ visitor: inout some FieldVisitor) {}

  /// No words.
  public var description: String { "" }
}

/// The messages of a database whose servers tell each other things of one type.
public enum PlainDatabaseMessage<Word: WireMessage>: DatabaseMessage {
  /// What a client asks.
  case request(DatabaseRequest<NoToken>)
  /// What a server answers.
  case reply(DatabaseReply<NoToken>)
  /// What servers tell each other.
  case peer(Word)

  /// The reply in this message, if it is one.
  public var asReply: DatabaseReply<NoToken>? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request):
      visitor.visit(case: 1)
      visitor.visit(request)
    case .reply(let reply):
      visitor.visit(case: 2)
      visitor.visit(reply)
    case .peer(let word):
      visitor.visit(case: 3)
      visitor.visit(word)
    }
  }

  /// The message in words.
  public var description: String {
    switch self {
    case .request(let request): "\(request)"
    case .reply(let reply): "\(reply)"
    case .peer(let word): "\(word)"
    }
  }
}
