import Determinism
import LogBroker
import ProtocolKit

/// How far a source has read one partition.
struct Split: Hashable, Sendable {
  let partition: Int
  var position: LogReader.Position = LogReader.Position()
  /// The highest event time so far, less the out-of-orderness bound.
  var watermark: Watermark = .none
}

/// The state of some subtasks at a barrier; it names no subtask, so any parallelism can restore it.
struct Snapshot: Hashable, Sendable {
  var splits: [Split] = []
  var keys: [KeyState] = []
  /// The highest watermark of the operators: what one of them has closed stays closed.
  var watermark: Watermark = .none
  /// The pre-committed transactions that are not known to be committed.
  var transactions: [LogTransaction.Handle] = []

  mutating func merge(_ other: Snapshot) {
    splits += other.splits
    keys += other.keys
    watermark = max(watermark, other.watermark)
    transactions += other.transactions
  }
}

/// Names a checkpoint; an attempt counts on from the one that it restores.
struct CheckpointID: Hashable, Comparable, Sendable, Visitable, SentenceSubject {
  /// The empty state of a new job.
  static let initial: CheckpointID = CheckpointID(attempt: 0, number: 0)

  let attempt: Int
  let number: Int

  static func < (left: CheckpointID, right: CheckpointID) -> Bool {
    (left.attempt, left.number) < (right.attempt, right.number)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(attempt, number)
  }

  var description: String { self == .initial ? "the initial state" : "checkpoint \(number)" }
  var subject: Subject { Subject("checkpoint", name: "\(attempt)/\(number)") }
}

/// The coordinator's journal record; the last one says all.
struct JobRecord: Hashable, Sendable {
  /// The latest execution attempt.
  var attempt: Int = 0
  /// The latest completed checkpoint.
  var checkpoint: CheckpointID = .initial
  var state: Snapshot = Snapshot()
}

extension Split: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(partition)
    visitor.visit(position, watermark)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      partition: try reader.readInt(), position: try LogReader.Position(from: &reader),
      watermark: Watermark(try reader.readSigned()))
  }
}

extension JobRecord: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(attempt)
    visitor.visit(checkpoint, state)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    attempt = try reader.readInt()
    checkpoint = CheckpointID(attempt: try reader.readInt(), number: try reader.readInt())
    state = Snapshot(
      splits: try reader.readList(), keys: try reader.readList(),
      watermark: Watermark(try reader.readSigned()), transactions: try reader.readList())
  }
}

extension Snapshot: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(splits, keys)
    visitor.visit(watermark, transactions)
  }
}
