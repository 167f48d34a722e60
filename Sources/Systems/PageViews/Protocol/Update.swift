import Determinism
import LogBroker

/// A server's journal record: the records of one fetch with the position behind them, so both survive or neither.
struct Update: Sendable {
  let feed: Feed
  let next: LogReader.Position
  let records: [TopicRecord]
}

extension Update: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(feed == .live)
    visitor.visit(next, records.count)
    for record in records {
      visitor.visit(record.partition)
      visitor.visit(record.key)
      visitor.visit(record.value.map { UInt64($0) })
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    feed = try reader.readFlag() ? .live : .reprocessed
    next = try LogReader.Position(from: &reader)
    var records: [TopicRecord] = []
    for _ in 0..<(try reader.readNumber()) {
      let (partition, key) = (Int(clamping: try reader.readNumber()), try reader.readNumber())
      let value: [UInt64] = try reader.readList()
      records.append(
        TopicRecord(partition: partition, key: key, value: value.map { UInt8(clamping: $0) }))
    }
    self.records = records
  }
}
