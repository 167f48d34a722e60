public import ProtocolKit

/// A host's message or observation that may carry one of the log; an enum has a case `log` for it.
@usableFromInline
package protocol LogCarrier {
  /// What it carries.
  associatedtype Content

  /// Wraps what belongs to the log.
  static func log(_ content: Content) -> Self

  /// What it carries; nil if it is the host's own.
  var log: Content? { get }
}

/// The messages of a cluster that embeds the log.
@usableFromInline
package protocol LogHostMessage: WireMessage, LogCarrier
where
  Content == ReplicatedLog.Message, Observation: LogCarrier,
  Observation.Content == ReplicatedLog.Message.Observation
{
  /// The process numbers that the role `reader` and the host's writers get in the common history.
  static var populations: (readers: ClientPopulation, writers: ClientPopulation) { get }
}

extension LogHostMessage {
  /// The second and the last of three: the first is left to the host's own clients.
  @inlinable package static var populations: (readers: ClientPopulation, writers: ClientPopulation)
  {
    (ClientPopulation(1, of: 3), ClientPopulation(2, of: 3))
  }
}

/// Embeds a machine that speaks to the log, one of its nodes or a client, in a host.
///
/// All of it is inlinable: otherwise `Embedded` would not be specialised in the hosts.
@usableFromInline
package enum LogLink<Inner: StateMachine, Outer: LogHostMessage>: Embedding
where Inner.Message == ReplicatedLog.Message {
  @inlinable package static var rulePrefix: String { "log-" }

  @inlinable package static var population: ClientPopulation {
    Inner.self == ReplicatedLog.self ? Outer.populations.readers : Outer.populations.writers
  }

  @inlinable package static func wrap(_ message: Inner.Message) -> Outer { .log(message) }

  @inlinable package static func unwrap(_ message: Outer) -> Inner.Message? { message.log }

  @inlinable package static func wrap(observation: Inner.Message.Observation) -> Outer.Observation {
    .log(observation)
  }

  @inlinable package static func unwrap(observation: Outer.Observation) -> Inner.Message
    .Observation?
  {
    observation.log
  }
}
