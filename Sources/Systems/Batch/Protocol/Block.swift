import Determinism
import ProtocolKit

/// The number of a job, from one.
struct JobID: MemberwiseNumber, SentenceSubject {
  let number: UInt64

  var description: String { "job \(number)" }
  var subject: Subject { Subject("job", name: self) }
}

/// One partition of one stage of a job.
struct TaskID: WrappedNumber, SentenceSubject {
  let number: UInt64

  init(_ number: UInt64) { self.number = number }

  init(job: JobID, stage: Int, partition: Int) {
    precondition(stage < 1 << 10 && partition < 1 << 6, "a task's place has 16 bits")
    number = job.number << 16 | UInt64(stage << 6 | partition)
  }

  var job: JobID { JobID(number >> 16) }
  var stage: Int { Int(number >> 6 & 0x3ff) }
  var partition: Int { Int(number & 0x3f) }
  var description: String { "task \(job.number).\(stage).\(partition)" }
  var subject: Subject { Subject("task", name: self) }
}

/// One execution of a task; it also names the block that holds its output.
struct AttemptID: WrappedNumber, SentenceSubject {
  let number: UInt64

  init(_ number: UInt64) { self.number = number }

  /// The `count`th attempt that one life of the scheduler makes at a task.
  init(_ task: TaskID, life: Int, count: Int) {
    number = task.number << 26 | UInt64((life & 0xfff) << 14 | count & 0x3fff)
  }

  var task: TaskID { TaskID(number >> 26) }
  var job: JobID { task.job }
  var description: String { "attempt \(number >> 14 & 0xfff)/\(number & 0x3fff) of \(task)" }
  var subject: Subject { task.subject }
}

/// The immutable output of an attempt, with one bucket for each task that reads it.
struct Block: Sendable, Visitable, BinaryCodable {
  /// What the scheduler learns of a block.
  struct Summary: Hashable, Sendable, Visitable, BinaryCodable {
    let id: AttemptID
    /// How many messages its superstep has sent; none is the vote to halt.
    let messages: UInt64

    func visitFields(_ visitor: inout some FieldVisitor) {
      visitor.visit(id, messages)
    }
  }

  let summary: Summary
  let buckets: [[BatchRow]]

  var id: AttemptID { summary.id }
  var rowCount: Int { buckets.reduce(0) { $0 + $1.count } }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(summary, buckets.count)
    for bucket in buckets { visitor.visit(bucket) }
  }
}

extension Block.Summary {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(id: try AttemptID(from: &reader), messages: try reader.readNumber())
  }
}

extension Block {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let summary = try Summary(from: &reader)
    var buckets: [[BatchRow]] = []
    for _ in 0..<(try reader.readNumber()) { buckets.append(try reader.readList()) }
    self.init(summary: summary, buckets: buckets)
  }
}
