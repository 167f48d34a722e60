public import Determinism
import ProtocolKit

/// What one record of the replication log did to one row.
public struct RowChange: Hashable, Sendable {
  /// The position of the record in the log; a record changes a row at most once.
  public let position: UInt64
  /// The row's key.
  public let key: UInt64
  /// The row's new values, or those that were appended to it; none for a delete.
  public let values: [Int64]
  /// Whether the row keeps its earlier values.
  public let isAppend: Bool

  /// Creates a change.
  public init(position: UInt64, key: UInt64, values: [Int64], isAppend: Bool = false) {
    (self.position, self.key, self.values, self.isAppend) = (position, key, values, isAppend)
  }
}

extension RowChange: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(position, Change(key: key, values: values, isAddition: isAppend))
  }

  /// Reads a change.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(at: LogPosition(try reader.readNumber()), of: try Change(from: &reader))
  }

  init(at position: LogPosition, of change: Change) {
    self.init(
      position: position.number, key: change.key, values: change.values,
      isAppend: change.isAddition)
  }

  /// The change in words.
  public var description: String {
    let numbers = values.map(\.description).joined(separator: ", ")
    let deed = isAppend ? "append \(numbers) to" : values.isEmpty ? "delete" : "write \(numbers) to"
    return "\(deed) key \(key) at position \(position)"
  }
}

extension LogRecord {
  /// Its row changes; a statement has none.
  func rowChanges(at position: LogPosition) -> [RowChange] {
    guard case .effect(let effect) = deed?.content else { return [] }
    return effect.changes.map { RowChange(at: position, of: $0) }
  }
}

extension Database {
  /// Every row, as a write at a position.
  func rows(at position: LogPosition) -> [RowChange] {
    rows.map { RowChange(position: position.number, key: $0.key, values: $0.value) }
  }
}

extension ReplicatedDatabase {
  /// The index of the shard that this node keeps; nil if it is no server.
  public var shard: Int? { node.inner.first.map { Int($0.wrapped.configuration.shard) } }

  /// For a host's rules: what this node has committed behind a position, and up to where.
  ///
  /// Nil if it is no server or has nothing new. The first server to commit a record still has it after that event.
  public func committed(after known: UInt64) -> (changes: [RowChange], through: UInt64)? {
    guard let committed = node.inner.first?.wrapped.committed, committed.number > known,
      let log = node.inner.first?.wrapped.log, log.base.position.number <= known
    else { return nil }
    let changes = ReplicationLog.positions(after: LogPosition(known), through: committed)
      .flatMap { log[$0].rowChanges(at: $0) }
    return (changes, committed.number)
  }
}
