import Determinism
import ProtocolKit

/// All that commands have made of a queue.
struct QueueContent: Equatable, Sendable {
  /// How many commands that was.
  var clock: UInt64 = 0
  /// The messages that wait for a consumer, in the order of their publication.
  var ready = SortedMap<Place, MessageID>()
  /// How often messages came back, as far as that counts.
  var returns = SortedMap<Place, UInt64>()
  /// Who consumes, and what each has.
  var channels = SortedMap<NodeID, Channel>()
  /// Messages that no consumer could do anything with, and that still have to go elsewhere, oldest first.
  var deadLetters: [MessageID] = []
  /// How many others have arrived there.
  var movedCount: UInt64 = 0
  /// The place of the latest message.
  var lastPlace = Place(0)
  /// How many deliveries there were.
  var turns: UInt64 = 0
  /// The latest message of each publisher, where messages are recognised.
  var published = SortedMap<PublisherID, UInt64>()
  /// Which releases brokers run, if not the first.
  var releases = SortedMap<NodeID, UInt64>()

  /// How many messages are not done.
  var count: Int {
    channels.values.reduce(ready.count + deadLetters.count) { $0 + $1.deliveries.count }
  }
}

/// A message at a consumer that has not said what became of it.
struct Delivery: Hashable, Sendable {
  let tag: DeliveryTag
  let message: MessageID
  /// Its place in the queue.
  let place: Place
  /// How often it came back before, as far as that counts.
  let returns: UInt64
}

/// A consumer's connection, and what is on it.
struct Channel: Hashable, Sendable {
  let id: ChannelID
  /// Which life of the consumer it belongs to.
  let life: UInt64
  /// How many messages the consumer takes at a time.
  let prefetch: Int
  /// What it has, in the order of delivery.
  var deliveries: [Delivery] = []
  var lastTag = DeliveryTag.none
  /// Which delivery of the queue its last one was.
  var lastTurn: UInt64 = 0
  /// At which command there was last something to tell.
  var changedAt: UInt64

  /// Whether another message may come.
  var hasRoom: Bool { deliveries.count < prefetch }
}
