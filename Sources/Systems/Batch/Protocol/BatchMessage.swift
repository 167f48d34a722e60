import Determinism
import LogBroker
import ProtocolKit

/// The order to run an attempt.
struct Launch: Sendable, Visitable {
  /// A bucket that the attempt reads, and who has it.
  struct Input: Sendable, Visitable {
    let block: AttemptID
    let bucket: Int
    /// The index of its stage among the parents.
    let side: Int
    var holders: [NodeID]

    func visitFields(_ visitor: inout some FieldVisitor) {
      visitor.visit(block, bucket)
      visitor.visit(side, holders)
    }
  }

  let id: AttemptID
  /// The executor's life: a later one might compute other rows under the same name.
  let life: Int
  let stage: Stage
  let inputs: [Input]
  /// Where an import stops.
  let end: UInt64
  /// Who gets a copy of a materialized output.
  let replicas: [NodeID]

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, life)
    visitor.visit(case: stage.operation.rawValue)
    for number in [stage.tasks, stage.buckets] + stage.parents.map(\.stage) {
      visitor.visit(number)
    }
    visitor.visit(inputs)
    visitor.visit(end, replicas)
  }
}

/// An executor's heartbeat with its block report; each replaces all earlier ones.
struct Report: Sendable, Visitable {
  let life: Int
  let sequence: Int
  let running: [AttemptID]
  let failed: [AttemptID]
  /// Materialized blocks are listed once they are on the disk.
  let blocks: [Block.Summary]

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(life, sequence)
    visitor.visit(running, failed)
    visitor.visit(blocks)
  }
}

/// What travels between the scheduler, the executors and the log.
enum BatchMessage: LogHostMessage {
  /// What nodes tell the rules.
  enum Observation: Sendable, LogCarrier {
    case log(ReplicatedLog.Message.Observation)
    /// The scheduler acts on a job's end offsets, in each of its lives.
    case started(JobID, ends: [UInt64])
    /// The scheduler acts on a job's commit, so long after the job's start by its clock.
    case committed(JobID, files: [AttemptID], after: Nanoseconds)
    /// The scheduler gives an executor up.
    case lost(NodeID)
    /// The scheduler has looked for silent executors.
    case ticked
    /// The scheduler has sent the retries of a tick at which it awaits no fsync.
    case retried
    /// The scheduler has sent the launches of a scheduling round.
    case scheduled
    /// An attempt that reads blocks begins.
    case begun(AttemptID)
    /// An attempt has all its input.
    case gathered(AttemptID)
    /// An executor has sent the report of a heartbeat.
    case beat
    /// An attempt has turned so many rows into a block.
    indirect case computed(Block, from: Int)
    /// An executor writes a replica of so many rows.
    case stored(rows: Int)
    /// An executor starts with these replicas.
    case recovered([AttemptID])

    var log: ReplicatedLog.Message.Observation? {
      if case .log(let deed) = self { deed } else { nil }
    }
  }

  case log(ReplicatedLog.Message)
  case report(Report)
  indirect case launch(Launch)
  case kill([AttemptID])
  case replicate(AttemptID, to: [NodeID])
  indirect case store(Block)
  case fetch(AttemptID, bucket: Int)
  /// Nil if the executor does not have the block.
  case fetched(AttemptID, bucket: Int, [BatchRow]?)

  var log: ReplicatedLog.Message? { if case .log(let message) = self { message } else { nil } }

  var wireSize: Int {
    switch self {
    case .log(let message): message.wireSize
    case .store(let block): 64 + 8 * block.rowCount
    case .fetched(_, _, let rows): 64 + 8 * (rows?.count ?? 0)
    case .report, .launch, .kill, .replicate, .fetch: 128
    }
  }

  var description: String {
    switch self {
    case .log(let message): message.description
    case .report(let report):
      "heartbeat: \(report.running.count) running, \(report.blocks.count, of: "block")"
    case .launch(let launch): "launch \(launch.id) (\(launch.stage.operation))"
    case .kill(let attempts): "kill \(Sentence.list(attempts.map(\.description)))"
    case .replicate(let block, _): "replicate the block of \(block)"
    case .store(let block): "store the block of \(block.id)"
    case .fetch(let block, let bucket): "fetch bucket \(bucket) of \(block)"
    case .fetched(let block, let bucket, let rows?):
      "\(rows.count, of: "row") in bucket \(bucket) of \(block)"
    case .fetched(let block, _, nil): "no block of \(block)"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .log(let message): visitor.visit(case: 1, message)
    case .report(let report): visitor.visit(case: 2, report)
    case .launch(let launch): visitor.visit(case: 3, launch)
    case .kill(let attempts): visitor.visit(case: 4, attempts)
    case .replicate(let block, let targets): visitor.visit(case: 5, block, targets)
    case .store(let block): visitor.visit(case: 6, block)
    case .fetch(let block, let bucket): visitor.visit(case: 7, block, bucket)
    case .fetched(let block, let bucket, let rows):
      visitor.visit(case: rows == nil ? 8 : 9, block, bucket)
      visitor.visit(rows ?? [])
    }
  }
}
