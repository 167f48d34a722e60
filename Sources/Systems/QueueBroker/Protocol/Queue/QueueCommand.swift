import Determinism
import ProtocolKit

/// What may happen to a queue.
enum QueueCommand: Sendable {
  /// Somebody publishes a message.
  case publish(Publication)
  /// A consumer wants messages, up to so many at a time; one that has a channel is told again what is on it.
  case open(NodeID, life: UInt64, prefetch: Int)
  /// A consumer is done with a message.
  case settle(Settlement)
  /// A consumer has had a message for too long: others get all that it has.
  case close(NodeID, ChannelID)
  /// A dead letter has arrived in another queue, the first that was still here.
  case moved(UInt64)
  /// A broker runs a later release than the first.
  case runs(NodeID, release: UInt64)
  /// The queue holds this, whatever was before.
  indirect case restore(QueueContent)
}

/// A message as its publisher sends it, the same however often.
struct Publication: Hashable, Sendable {
  let message: MessageID
  let publisher: PublisherID
  /// Which message of the publisher it is, from one on.
  let sequence: UInt64
}

/// What a consumer says about a message: the outcomes of AMQP 1.0, section 3.4.
enum DeliveryOutcome: UInt64, Sendable {
  /// It is done.
  case accepted = 1
  /// Somebody else may have it.
  case released
  /// No consumer can do anything with it: a dead letter.
  case rejected
}

extension DeliveryOutcome {
  /// The name of the frame that carries it.
  var name: String {
    switch self {
    case .accepted: "ack"
    case .released: "requeue"
    case .rejected: "reject"
    }
  }

  /// The name with its article.
  var words: String { "\(self == .accepted ? "an" : "a") \(name)" }
}

/// How a delivery ends, as its consumer wants.
struct Settlement: Hashable, Sendable {
  let consumer: NodeID
  let channel: ChannelID
  let tag: DeliveryTag
  let outcome: DeliveryOutcome
}

/// What a queue answers.
enum QueueResponse: Hashable, Sendable {
  /// It has the message.
  case published(MessageID)
  /// The delivery with a tag has ended; nil if it had ended before, and others may have the message.
  case settled(DeliveryTag, of: ChannelID, MessageID?)
  /// So many messages are not done.
  case holds(Int)
  /// There is nothing to say.
  case done
}

/// What can be asked of a queue: how many messages it has, those that consumers work on included.
struct QueueSize: Hashable, Sendable {}
