import Determinism
import ProtocolKit

/// A queue as each of its brokers has it: nothing but commands changes it.
///
/// Messages go out in the order of their publication, each to one consumer: of those with room, the one served
/// longest ago. What comes back takes its old place. So every broker that carries out the same commands knows who has
/// what, and any of them can go on.
struct Queue: ReplicatedApplication {
  typealias Command = QueueCommand
  typealias Query = QueueSize
  typealias Response = QueueResponse

  /// What no command changes.
  struct Settings: Hashable, Sendable {
    /// How often a message may come back before it is a dead letter; nil for ever.
    var deliveryLimit: UInt64?
    /// Whether a message that is published again is recognised.
    var recognisesMessages = false
    /// Whether only the consumer with the oldest channel gets messages.
    var hasSingleActiveConsumer = false
    /// How many brokers there are.
    var brokerCount = 1
    /// The release of this broker; all go by the one that everybody runs.
    var release: UInt64 = 1
    /// Known bugs that are switched on.
    var defects: QueueDefects = []
  }

  /// How many commands the trail keeps at least.
  private static let trailLength: Int = 1_024

  private let settings: Settings
  private(set) var content = QueueContent()
  /// The latest commands with their responses, for the rules: applying one has no effects to show it.
  private(set) var trail: [(command: Command, response: Response)] = []

  init() { self.init(Settings()) }

  init(_ settings: Settings) {
    self.settings = settings
  }

  mutating func apply(_ command: Command) -> Response {
    let response = carryOut(command)
    if trail.count == 2 * Self.trailLength { trail.removeFirst(Self.trailLength) }
    if case .restore = command { trail.removeAll() } else { trail.append((command, response)) }
    return response
  }

  private mutating func carryOut(_ command: Command) -> Response {
    content.clock += 1
    defer { deliver() }
    switch command {
    case .publish(let publication): return publish(publication)
    case .open(let consumer, let life, let prefetch):
      open(consumer, life: life, prefetch: prefetch)
    case .settle(let settlement): return settle(settlement)
    case .close(let consumer, let channel):
      if content.channels[consumer]?.id == channel { close(consumer) }
    case .moved(let number):
      guard number == content.movedCount + 1, !content.deadLetters.isEmpty else { break }
      content.deadLetters.removeFirst()
      content.movedCount = number
    case .runs(let broker, let release): content.releases[broker] = release
    case .restore(let content): self.content = content
    }
    return .done
  }

  func answer(_ query: QueueSize) -> Response { .holds(content.count) }

  var summary: [Command]? {
    var content = content
    if settings.defects.contains(.forgottenReturns) { content.returns.removeAll() }
    return [.restore(content)]
  }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(content) }
}

/// How messages come and go.
extension Queue {
  private mutating func publish(_ publication: Publication) -> Response {
    if settings.recognisesMessages {
      let last = content.published[publication.publisher] ?? 0
      guard publication.sequence > last else { return .published(publication.message) }
      content.published[publication.publisher] = publication.sequence
    }
    content.lastPlace = content.lastPlace.next
    content.ready[content.lastPlace] = publication.message
    return .published(publication.message)
  }

  private mutating func settle(_ settlement: Settlement) -> Response {
    let channel = content.channels[settlement.consumer]
    // Tags begin anew with every channel.
    let isCurrent =
      channel?.id == settlement.channel || settings.defects.contains(.staleAcknowledgements)
    guard let place = channel?.deliveries.firstIndex(where: { $0.tag == settlement.tag }),
      isCurrent
    else { return .settled(settlement.tag, of: settlement.channel, nil) }
    let delivery = content.channels[existing: settlement.consumer].deliveries.remove(at: place)
    switch settlement.outcome {
    case .accepted: content.returns[delivery.place] = nil
    case .released: putBack(delivery, counting: release < 2)
    case .rejected: bury(delivery)
    }
    return .settled(settlement.tag, of: settlement.channel, delivery.message)
  }

  /// Lets others have a message: in its old place, unless it came back too often.
  private mutating func putBack(_ delivery: Delivery, counting counts: Bool) {
    if counts { content.returns[delivery.place, default: 0] += 1 }
    if let limit = settings.deliveryLimit, content.returns[delivery.place] ?? 0 > limit {
      bury(delivery)
    } else {
      content.ready[delivery.place] = delivery.message
    }
  }

  private mutating func bury(_ delivery: Delivery) {
    content.returns[delivery.place] = nil
    content.deadLetters.append(delivery.message)
  }

  /// The release by which a message counts as returned: from the second on only if its consumer failed.
  ///
  /// Copies that went by different ones would part, so a release begins once every broker runs it.
  private var release: UInt64 {
    if settings.defects.contains(.ownRelease) { return settings.release }
    return content.releases.count == settings.brokerCount ? content.releases.values.min() ?? 1 : 1
  }
}

/// Who consumes.
extension Queue {
  private mutating func open(_ consumer: NodeID, life: UInt64, prefetch: Int) {
    let clock = content.clock
    if let channel = content.channels[consumer] {
      if channel.life == life { content.channels[consumer]?.changedAt = clock }
      // What an earlier life has asked for comes too late.
      guard channel.life < life else { return }
      close(consumer)
    }
    content.channels[consumer] = Channel(
      id: ChannelID(clock), life: life, prefetch: prefetch, changedAt: clock)
  }

  private mutating func close(_ consumer: NodeID) {
    let channel = content.channels[consumer]
    content.channels[consumer] = nil
    for delivery in channel?.deliveries ?? [] { putBack(delivery, counting: true) }
  }

  private mutating func deliver() {
    while let place = content.ready.keys.first, let consumer = nextConsumer,
      let message = content.ready[place]
    {
      content.ready[place] = nil
      content.turns += 1
      let returns = content.returns[place] ?? 0
      content.channels[existing: consumer].append(
        message, at: place, returns: returns, turn: content.turns, clock: content.clock)
    }
  }

  /// Of the consumers with room, the one served longest ago; a single active consumer has no rival.
  private var nextConsumer: NodeID? {
    if settings.hasSingleActiveConsumer {
      let active = content.channels.min { $0.value.id < $1.value.id }
      return active?.value.hasRoom == true ? active?.key : nil
    }
    var next: (consumer: NodeID, turn: UInt64)?
    for (consumer, channel) in content.channels
    where channel.hasRoom && channel.lastTurn < next?.turn ?? .max {
      next = (consumer, channel.lastTurn)
    }
    return next?.consumer
  }
}

extension Channel {
  fileprivate mutating func append(
    _ message: MessageID, at place: Place, returns: UInt64, turn: UInt64, clock: UInt64
  ) {
    (lastTag, lastTurn, changedAt) = (lastTag.next, turn, clock)
    deliveries.append(Delivery(tag: lastTag, message: message, place: place, returns: returns))
  }
}
