import Determinism
import ProtocolKit

extension QueueCommand: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .publish(let publication): visitor.visit(case: 1, publication)
    case .open(let consumer, let life, let prefetch):
      visitor.visit(case: 2, consumer, life)
      visitor.visit(prefetch)
    case .settle(let settlement): visitor.visit(case: 3, settlement)
    case .close(let consumer, let channel): visitor.visit(case: 4, consumer, channel)
    case .moved(let number): visitor.visit(case: 5, number)
    case .runs(let broker, let release): visitor.visit(case: 6, broker, release)
    case .restore(let content): visitor.visit(case: 7, content)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .publish(try Publication(from: &reader))
    case 2:
      self = .open(
        try NodeID(from: &reader), life: try reader.readNumber(),
        prefetch: Int(try reader.readNumber()))
    case 3: self = .settle(try Settlement(from: &reader))
    case 4: self = .close(try NodeID(from: &reader), try ChannelID(from: &reader))
    case 5: self = .moved(try reader.readNumber())
    case 6: self = .runs(try NodeID(from: &reader), release: try reader.readNumber())
    case 7: self = .restore(try QueueContent(from: &reader))
    default: throw reader.failure("a command for a queue")
    }
  }

  var description: String {
    switch self {
    case .publish(let publication): "publish message \(publication.message)"
    case .open(let consumer, _, let prefetch): "subscribe \(consumer) with prefetch \(prefetch)"
    case .settle(let settlement):
      "\(settlement.outcome.name) \(settlement.tag.words(on: settlement.channel))"
    case .close(let consumer, let channel): "close channel \(channel.number) of \(consumer)"
    case .moved(let number): "remove dead letter number \(number)"
    case .runs(let broker, let release): "\(broker) runs release \(release)"
    case .restore(let content): "restore a snapshot of \(content.count, of: "message")"
    }
  }
}

extension Publication: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(message, publisher, sequence)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      message: try MessageID(from: &reader), publisher: try PublisherID(from: &reader),
      sequence: try reader.readNumber())
  }
}

extension Settlement: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(consumer, channel, tag, outcome.rawValue)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    consumer = try NodeID(from: &reader)
    channel = try ChannelID(from: &reader)
    tag = try DeliveryTag(from: &reader)
    guard let outcome = DeliveryOutcome(rawValue: try reader.readNumber()) else {
      throw reader.failure("the outcome of a delivery")
    }
    self.outcome = outcome
  }
}

extension QueueResponse: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .published(let message): visitor.visit(case: 1, message)
    case .settled(let tag, let channel, let message):
      visitor.visit(case: 2, tag, channel)
      visitor.visit(message)
    case .holds(let count): visitor.visit(case: 3, count)
    case .done: visitor.visit(case: 4)
    }
  }

  var description: String {
    switch self {
    case .published(let message): "confirm message \(message)"
    case .settled(let tag, _, let message?):
      "delivery tag \(tag.number) settled, message \(message)"
    case .settled(let tag, _, nil): "unknown delivery tag \(tag.number)"
    case .holds(let count): "\(count, of: "message")"
    case .done: "done"
    }
  }
}

extension QueueSize: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {}

  var description: String { "get the queue length" }
}
