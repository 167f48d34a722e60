public import ProtocolKit

/// A host's message or observation: an enum with a case `database` for those of the database.
@usableFromInline
package protocol DatabaseCarrier {
  associatedtype DatabaseContent

  static func database(_ content: DatabaseContent) -> Self

  /// What the case `database` carries; nil for any other.
  var database: DatabaseContent? { get }
}

/// Embeds a machine that speaks to the database: one of its nodes, a session or a change stream.
///
/// All of it is inlinable: every message passes through, so each host must specialise it.
@usableFromInline
package enum DatabaseLink<Inner: StateMachine, Outer: WireMessage & DatabaseCarrier>: Embedding
where
  Outer.DatabaseContent == Inner.Message, Outer.Observation: DatabaseCarrier,
  Outer.Observation.DatabaseContent == Inner.Message.Observation
{
  @inlinable package static var rulePrefix: String { "database-" }

  @inlinable package static func wrap(_ message: Inner.Message) -> Outer { .database(message) }

  @inlinable package static func unwrap(_ message: Outer) -> Inner.Message? { message.database }

  @inlinable package static func wrap(observation: Inner.Message.Observation) -> Outer.Observation {
    .database(observation)
  }

  @inlinable package static func unwrap(observation: Outer.Observation) -> Inner.Message
    .Observation?
  {
    observation.database
  }
}
