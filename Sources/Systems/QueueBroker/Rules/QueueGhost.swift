import Determinism
import OrreryBase
import ProtocolKit

/// What an observer remembers of a queue.
struct QueueGhost: Sendable {
  /// What came on a channel.
  private struct Channel: Sendable {
    /// The messages, in the order of their tags.
    var messages: ContiguousArray<MessageID> = []
    /// The last place that no consumer had been given before.
    var lastPlace = Place(0)
  }

  private var channels = SortedMap<ChannelID, Channel>()
  /// The broker that began last to serve the queue, and the messages that it had then, sorted.
  private(set) var server: NodeID?
  private(set) var served: [MessageID] = []
  /// In which term it began.
  var term: UInt64 = 0
  /// Whether the message at each place has been at a consumer.
  private var areKnown: ContiguousArray<Bool> = []
  /// What the queue looked like after each number of commands.
  private var fingerprints: ContiguousArray<(broker: NodeID, queue: QueueFingerprint)?> = []

  /// The message that a delivery of a channel was.
  func message(_ tag: DeliveryTag, of channel: ChannelID) -> MessageID? {
    guard let messages = channels[channel]?.messages, tag.number <= messages.count else {
      return nil
    }
    return messages[Int(tag.number) - 1]
  }

  /// Takes note of a delivery; returns what is new about it.
  mutating func take(_ delivery: Delivery, on channel: ChannelID) -> DeliveryNews {
    guard delivery.tag.number > channels[channel]?.messages.count ?? 0 else { return .none }
    channels[channel, default: Channel()].messages.append(delivery.message)
    let place = Int(delivery.place.number)
    while areKnown.count <= place { areKnown.append(false) }
    defer { areKnown[place] = true }
    // One that was given to a consumer and taken back at once was told to no consumer.
    guard !areKnown[place], delivery.returns == 0 else { return .again }
    let last = channels[channel]?.lastPlace ?? Place(0)
    channels[channel]?.lastPlace = delivery.place
    return .first(isInTurn: delivery.place > last)
  }

  /// Takes note of who serves the queue, and what is in it.
  mutating func serve(_ messages: [MessageID], by broker: NodeID) {
    (server, served) = (broker, messages.sorted())
  }

  /// The first broker that applied so many commands, and its queue.
  mutating func first(after count: UInt64, or own: (broker: NodeID, queue: QueueFingerprint)) -> (
    broker: NodeID, queue: QueueFingerprint
  ) {
    while fingerprints.count <= count { fingerprints.append(nil) }
    let known = fingerprints[Int(count)] ?? own
    fingerprints[Int(count)] = known
    return known
  }
}

/// What is new about a delivery.
enum DeliveryNews: Sendable {
  /// Nothing: it was told before.
  case none
  /// The message was at a consumer before.
  case again
  /// It was not, and may have been overtaken.
  case first(isInTurn: Bool)
}

/// What became of a message, by the places of queues.
struct MessageFate: Sendable {
  /// The queue that said last that it has it.
  var confirmedBy: Int?
  /// The queue that delivered it last.
  var deliveredBy: Int?
  /// Whether a consumer has said that it is done.
  var isDone = false
}

extension [MessageID] {
  /// Whether a message is in a sorted list: O(log n).
  func contains(sorted message: MessageID) -> Bool {
    let low: Int = partitioningIndex { $0 >= message }
    return low < count && self[low] == message
  }
}
