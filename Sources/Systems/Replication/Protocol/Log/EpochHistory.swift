import Determinism

/// Which epochs wrote a log, and from where on each did: enough to find where two logs part.
///
/// PostgreSQL keeps the same in its timeline history files, and Kafka in its leader epochs (KIP-101).
struct EpochHistory: Hashable, Sendable {
  private(set) var starts: [EpochStart] = []

  /// The epoch of the last record.
  var last: Epoch { starts.last?.epoch ?? .zero }

  /// Takes note of a record that was written behind the others.
  mutating func append(_ epoch: Epoch, at position: LogPosition) {
    if epoch != last { starts.append(EpochStart(epoch: epoch, position: position)) }
  }

  /// Forgets every record behind a position.
  mutating func truncate(after position: LogPosition) {
    while let start = starts.last, start.position > position { starts.removeLast() }
  }

  /// The history up to a position.
  func upTo(_ position: LogPosition) -> EpochHistory {
    var history = self
    history.truncate(after: position)
    return history
  }

  /// The epoch of the record at a position within the log.
  func epoch(at position: LogPosition) -> Epoch {
    starts.last { $0.position <= position }?.epoch ?? .zero
  }

  /// Up to where a log that ends here equals another one.
  ///
  /// One leader writes all of an epoch, so logs agree as far as both have the same epochs, each from the
  /// same place on.
  func shared(
    upTo end: LogPosition, with other: EpochHistory, upTo otherEnd: LogPosition
  ) -> LogPosition {
    let most: Int = min(starts.count, other.starts.count)
    let common: Int = (0..<most).first { starts[$0] != other.starts[$0] } ?? most
    let bound = { (history: EpochHistory, end: LogPosition) in
      common < history.starts.count
        ? LogPosition(history.starts[common].position.number - 1) : end
    }
    return common == 0 ? .start : min(bound(self, end), bound(other, otherEnd))
  }
}

extension EpochHistory: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(starts) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    starts = try reader.readList()
  }
}
