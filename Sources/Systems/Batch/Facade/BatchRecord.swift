public import Determinism
public import LogBroker

/// A row of a job's data.
///
/// In the output of `page-views`, the group is the start of a window in milliseconds, and the value a count.
public struct BatchRow: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// What it is about, and what it is partitioned by.
  public let key: UInt64
  /// What tells the rows of one key apart.
  public let group: Int64
  /// Its payload.
  public let value: Int64

  /// Creates a row.
  public init(_ key: UInt64, _ group: Int64, _ value: Int64) {
    (self.key, self.group, self.value) = (key, group, value)
  }

  /// Orders by key, group and value.
  public static func < (left: BatchRow, right: BatchRow) -> Bool {
    (left.key, left.group, left.value) < (right.key, right.group, right.value)
  }

  /// Its three fields.
  public var description: String { "(\(key), \(group), \(value))" }
}

extension BatchRow: Visitable, BinaryCodable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, group, value)
  }

  /// Reads a row.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try reader.readNumber(), try reader.readSigned(), try reader.readSigned())
  }
}

/// A record of the output partition; a `read_committed` consumer sees each job's rows, then its manifest.
public enum BatchRecord: Hashable, Sendable {
  /// A row of the result of a job; jobs are numbered from one.
  case row(job: UInt64, BatchRow)
  /// Ends the rows of a job that has read each input partition below its offset in `ends`.
  case manifest(job: UInt64, ends: [UInt64], rows: Int)

  /// Decodes a record; nil if no scheduler wrote it.
  public init?(_ record: TopicRecord) {
    var reader = ByteReader(record.value)
    do throws(DecodingFailure) {
      if try reader.readFlag() {
        let ends: [UInt64] = try reader.readList()
        self = .manifest(job: record.key, ends: ends, rows: Int(clamping: try reader.readNumber()))
      } else {
        self = .row(job: record.key, try BatchRow(from: &reader))
      }
    } catch {
      return nil
    }
    guard reader.isAtEnd else { return nil }
  }

  /// The number of its job, which is also its key in the log.
  public var job: UInt64 {
    switch self {
    case .row(let job, _), .manifest(let job, _, _): job
    }
  }

  func record(in partition: Int) -> TopicRecord {
    var writer = ByteWriter()
    switch self {
    case .row(_, let row):
      writer.visit(false)
      writer.visit(row)
    case .manifest(_, let ends, let rows):
      writer.visit(true)
      writer.visit(ends)
      writer.visit(rows)
    }
    return TopicRecord(partition: partition, key: job, value: writer.bytes)
  }
}
