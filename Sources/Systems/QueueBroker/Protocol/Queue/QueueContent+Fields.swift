import Determinism
import ProtocolKit

extension QueueContent: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(clock)
    visitor.visit(map: ready)
    visitor.visit(map: returns)
    visitor.visit(map: channels)
    visitor.visit(deadLetters)
    visitor.visit(movedCount, lastPlace, turns)
    visitor.visit(map: published)
    visitor.visit(map: releases)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    clock = try reader.readNumber()
    ready = try reader.readMap()
    returns = try reader.readMap()
    channels = try reader.readMap()
    deadLetters = try reader.readList()
    movedCount = try reader.readNumber()
    lastPlace = try Place(from: &reader)
    turns = try reader.readNumber()
    published = try reader.readMap()
    releases = try reader.readMap()
  }
}

extension FieldVisitor {
  fileprivate mutating func visit<Key: Visitable, Value: Visitable>(map: SortedMap<Key, Value>) {
    visit(map.count)
    for (key, value) in map {
      visit(key)
      visit(value)
    }
  }
}

extension ByteReader {
  fileprivate mutating func readMap<Key: BinaryCodable, Value: BinaryCodable>()
    throws(DecodingFailure) -> SortedMap<Key, Value>
  {
    var map = SortedMap<Key, Value>()
    for _ in 0..<(try readNumber()) { map[try Key(from: &self)] = try Value(from: &self) }
    return map
  }
}

extension Delivery: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(tag, message, place, returns)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      tag: try DeliveryTag(from: &reader), message: try MessageID(from: &reader),
      place: try Place(from: &reader), returns: try reader.readNumber())
  }
}

extension Channel: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, life, prefetch)
    visitor.visit(deliveries)
    visitor.visit(lastTag, lastTurn, changedAt)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      id: try ChannelID(from: &reader), life: try reader.readNumber(),
      prefetch: Int(try reader.readNumber()), deliveries: try reader.readList(),
      lastTag: try DeliveryTag(from: &reader), lastTurn: try reader.readNumber(),
      changedAt: try reader.readNumber())
  }
}
