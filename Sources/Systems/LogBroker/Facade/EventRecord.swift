public import Determinism
import ProtocolKit

/// An event as an `EventProducer` writes it, with its place in the log.
public struct EventRecord: Hashable, Sendable {
  /// Where an event is in the log.
  public struct ID: WrappedNumber, SentenceSubject {
    /// The offset, and in the lowest byte the partition.
    public let number: UInt64

    /// Creates an ID from its number.
    public init(_ number: UInt64) { self.number = number }

    /// Creates the ID of a place.
    public init(partition: Int, offset: UInt64) { number = offset << 8 | UInt64(partition) }

    /// The index of its partition.
    public var partition: Int { Int(number & 0xff) }
    /// Its offset.
    public var offset: UInt64 { number >> 8 }
    /// The partition and the offset, as in `event 1@17`.
    public var description: String { "event \(partition)@\(offset)" }
    /// What a story follows.
    public var subject: Subject { Subject("event", name: self) }
  }

  /// Its place.
  public let id: ID
  /// What it is about.
  public let key: UInt64
  /// When it happened by its producer's wall clock, in milliseconds.
  public var time: Int64
  /// Its payload, which is not negative.
  public let value: Int64

  /// Creates an event.
  public init(id: ID, key: UInt64, time: Int64, value: Int64) {
    (self.id, self.key, self.time, self.value) = (id, key, time, value)
  }

  /// Decodes a record of a partition that only an `EventProducer` writes.
  public init(_ record: TopicRecord, at offset: UInt64) {
    var reader = ByteReader(record.value)
    guard let time = try? reader.readSigned(), let value = try? reader.readSigned() else {
      preconditionFailure("partition \(record.partition) has a record that is no event")
    }
    self.init(
      id: ID(partition: record.partition, offset: offset), key: record.key, time: time, value: value
    )
  }

  /// The value of the record that holds an event.
  static func bytes(time: Int64, value: Int64) -> [UInt8] {
    var writer = ByteWriter()
    writer.write(signed: time)
    writer.write(signed: value)
    return writer.bytes
  }
}

extension EventRecord: BinaryCodable, Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, key, time, value)
  }

  /// Reads an event.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      id: try ID(from: &reader), key: try reader.readNumber(), time: try reader.readSigned(),
      value: try reader.readSigned())
  }
}
