import Batch
import LogBroker
import ProtocolKit
import Streams

/// Embeds a node of a stream job; what it has to say to the log travels as the log's own.
enum StreamLink: Embedding {
  typealias Inner = StreamJob

  static func wrap(_ message: Inner.Message) -> PageViewMessage {
    message.log.map { .log($0) } ?? .stream(message)
  }

  static func unwrap(_ message: PageViewMessage) -> Inner.Message? {
    if let message = message.log { return Inner.Message(message) }
    return if case .stream(let message) = message { message } else { nil }
  }

  static func wrap(observation: Inner.Message.Observation) -> PageViewMessage.Observation {
    observation.log.map { .log($0) } ?? .stream(observation)
  }

  static func unwrap(observation: PageViewMessage.Observation) -> Inner.Message.Observation? {
    if case .stream(let observation) = observation { observation } else { nil }
  }
}

/// Embeds a node of the batch layer in the same way.
enum BatchLink: Embedding {
  typealias Inner = BatchCluster

  static func wrap(_ message: Inner.Message) -> PageViewMessage {
    message.log.map { .log($0) } ?? .batch(message)
  }

  static func unwrap(_ message: PageViewMessage) -> Inner.Message? {
    if let message = message.log { return Inner.Message(message) }
    return if case .batch(let message) = message { message } else { nil }
  }

  static func wrap(observation: Inner.Message.Observation) -> PageViewMessage.Observation {
    observation.log.map { .log($0) } ?? .batch(observation)
  }

  static func unwrap(observation: PageViewMessage.Observation) -> Inner.Message.Observation? {
    if case .batch(let observation) = observation { observation } else { nil }
  }
}
