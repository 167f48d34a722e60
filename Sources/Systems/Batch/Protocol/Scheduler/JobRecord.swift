import Determinism
import LogBroker
import ProtocolKit

/// The scheduler's durable state; each journal record is a snapshot that replaces the earlier ones.
struct JobRecord: Sendable {
  enum Phase: UInt8, Sendable {
    /// The end offsets are fixed, and tasks run.
    case running = 1
    /// The output files are chosen.
    case committed
    /// A transaction holds the whole output, and must be committed by its handle.
    case prepared
    case published
  }

  var id: JobID = JobID(0)
  var phase: Phase = .published
  var startedAt: LocalTime = LocalTime(nanoseconds: 0)
  /// The end offset of each input partition.
  var ends: [UInt64]
  /// How many stages there are so far, and whether the last is the final one.
  var stageCount: Int = 0
  var hasFinalStage: Bool = false
  /// The chosen attempt of each task that has one.
  var outputs: [Block.Summary] = []
  var files: [AttemptID] = []
  var transaction: LogTransaction.Handle?
}

extension JobRecord: Visitable, BinaryCodable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(ends)
    visitor.visit(id)
    visitor.visit(case: phase.rawValue, startedAt.nanoseconds, stageCount)
    visitor.visit(hasFinalStage, outputs)
    visitor.visit(files, transaction)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(ends: try reader.readList())
    id = try JobID(from: &reader)
    guard let phase = Phase(rawValue: try reader.readByte()) else {
      throw reader.failure("the phase of a job")
    }
    self.phase = phase
    startedAt = LocalTime(nanoseconds: try reader.readSigned())
    stageCount = Int(clamping: try reader.readNumber())
    hasFinalStage = try reader.readFlag()
    outputs = try reader.readList()
    files = try reader.readList()
    transaction = try reader.readOptional(LogTransaction.Handle.self)
  }
}
