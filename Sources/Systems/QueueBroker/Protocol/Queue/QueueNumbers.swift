import Determinism
import ProtocolKit

/// Identifies a message to those who publish and consume it.
struct MessageID: MemberwiseNumber, SentenceSubject {
  let number: UInt64

  /// Histories know a message as the value of an enqueue or a dequeue.
  var subject: Subject { Subject("value", name: self) }
  var description: String { "\(number)" }
}

/// A publisher, in one of its lives.
struct PublisherID: MemberwiseNumber {
  let number: UInt64

  /// Another queue, whose dead letters come here.
  static let queue = PublisherID(0)
}

/// The place of a message in its queue: no other message gets it, even while the message is away.
struct Place: MemberwiseNumber {
  let number: UInt64
}

/// A consumer's connection to a queue; one that is closed never opens again.
struct ChannelID: MemberwiseNumber {
  let number: UInt64
}

/// Which delivery of its channel something is, from one on: AMQP 0-9-1, section 3.1.
struct DeliveryTag: MemberwiseNumber {
  let number: UInt64

  static let none = DeliveryTag(0)

  /// The delivery in a note or a violation; tags start again on every channel.
  func words(on channel: ChannelID) -> Sentence {
    "delivery tag \(number) on channel \(channel.number)"
  }
}
