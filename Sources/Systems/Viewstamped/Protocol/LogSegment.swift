import Consensus
import Determinism
import ProtocolKit

/// Consecutive operations: a replica's whole log, or the part that a message or record carries.
struct LogSegment: Sendable {
  /// The op-number before the first operation.
  var start: Int = 0
  /// The state at `start`; a whole log has one unless it starts at zero.
  var checkpoint: ReplicatedStore.Snapshot?
  var operations: [Proposal] = []

  /// The op-number of the last operation.
  var end: Int { start + operations.count }

  subscript(number: Int) -> Proposal { operations[number - start - 1] }

  /// The operations after an op-number, or the whole log if the checkpoint has replaced some of them.
  func suffix(after number: Int, atMost limit: Int = .max) -> LogSegment {
    guard number >= start else { return self }
    return LogSegment(
      start: number, operations: Array(operations.dropFirst(number - start).prefix(limit)))
  }

  /// The same log behind a later checkpoint.
  func compacted(to checkpoint: ReplicatedStore.Snapshot) -> LogSegment {
    var rest = suffix(after: checkpoint.position)
    rest.checkpoint = checkpoint
    return rest
  }

  /// Whether `overwrite` would leave no gap.
  func isContinued(by segment: LogSegment) -> Bool {
    segment.checkpoint != nil || (start...end).contains(segment.start)
  }

  /// Replaces everything after the start of a segment by that segment.
  mutating func overwrite(with segment: LogSegment) {
    precondition(isContinued(by: segment), "a log has no gaps")
    if segment.checkpoint != nil {
      self = segment
    } else {
      operations.removeLast(end - segment.start)
      operations += segment.operations
    }
  }
}

extension LogSegment: BinaryCodable, Visitable, CustomStringConvertible {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let start = Int(exactly: try reader.readNumber()) else {
      throw reader.failure("an op-number")
    }
    self.start = start
    checkpoint = try reader.readOptional(ReplicatedStore.Snapshot.self)
    operations = try reader.readList()
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(start, checkpoint)
    visitor.visit(operations)
  }

  var description: String {
    let range =
      switch operations.count {
      case 0: "no op after \(start)"
      case 1: "op \(end)"
      default: "ops \(start + 1)...\(end)"
      }
    return checkpoint == nil ? range : "checkpoint \(start) and \(range)"
  }
}
