import Determinism
import LogBroker
import ProtocolKit

typealias JobEffects = Effects<JobMessage>

/// One life of a worker's process.
struct WorkerID: Hashable, Sendable, Visitable {
  let node: NodeID
  let life: Int

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(node, life)
  }
}

/// Starts an execution attempt from a checkpoint.
struct Deployment: Sendable {
  let record: JobRecord
  /// The worker of each subtask index; the subtasks of one index share a slot.
  let placement: [WorkerID]

  var parallelism: Int { placement.count }
}

/// What the coordinator tells a worker; each one repeats all that earlier ones said.
struct JobStatus: Sendable {
  let attempt: Int
  /// The number of the checkpoint that waits for this worker's acknowledgement, or zero.
  let triggered: Int
  let completed: Int
  let isDraining: Bool
}

/// Why the coordinator ends an attempt.
enum RestartCause: Sendable {
  case heartbeatTimeout(NodeID)
  case workerRestarted(NodeID)
  case taskFailed(NodeID)
  case checkpointExpired
  case rescale(to: Int)

  var words: Sentence {
    switch self {
    case .heartbeatTimeout(let node): "the heartbeat of \(node) timed out"
    case .workerRestarted(let node): "\(node) has restarted"
    case .taskFailed(let node): "the tasks of \(node) have failed"
    case .checkpointExpired: "a checkpoint has expired"
    case .rescale(let parallelism): "it rescales to parallelism \(parallelism)"
    }
  }
}

/// What travels between coordinator, workers and the log.
enum JobMessage: LogHostMessage {
  /// What nodes tell the rules.
  enum Observation: Sendable, LogCarrier {
    case log(ReplicatedLog.Message.Observation)
    /// The coordinator appends to its journal.
    indirect case recorded(JobRecord, at: JournalPosition)
    case restarts(RestartCause)
    /// A source has the events of a partition below an offset.
    case fetched(partition: Int, until: UInt64, by: TaskID)
    /// Retention has deleted events that a source has not fetched.
    case outOfRange(partition: Int, logStart: UInt64)
    case read(EventRecord, by: TaskID)
    case idle(partition: Int, by: TaskID)
    case drained(partition: Int, by: TaskID)
    case pushed(StreamElement, into: ChannelID)
    case popped(StreamElement, from: ChannelID)
    case restored(Watermark, by: TaskID)
    case advanced(Watermark, by: TaskID)
    case snapshot(CheckpointID, by: TaskID)

    var log: ReplicatedLog.Message.Observation? {
      if case .log(let deed) = self { deed } else { nil }
    }
  }

  case log(ReplicatedLog.Message)
  /// With the latest attempt that the worker has started or heard of.
  case heartbeat(life: Int, attempt: Int, hasFailed: Bool)
  indirect case deploy(Deployment)
  case status(JobStatus)
  /// The state of all subtasks of a worker.
  indirect case acknowledge(CheckpointID, Snapshot)
  case data(Segment)
  case credit(Credit)

  static var populations: (readers: ClientPopulation, writers: ClientPopulation) {
    (ClientPopulation(0, of: 2), ClientPopulation(1, of: 2))
  }

  var log: ReplicatedLog.Message? { if case .log(let message) = self { message } else { nil } }

  var wireSize: Int {
    switch self {
    case .log(let message): message.wireSize
    case .deploy, .acknowledge: 1_024
    case .data(let segment): 64 + 32 * segment.elements.count
    case .heartbeat, .status, .credit: 64
    }
  }

  var description: String {
    switch self {
    case .log(let message): message.description
    case .heartbeat(_, let attempt, let hasFailed):
      "heartbeat in attempt \(attempt)\(hasFailed ? ", tasks failed" : "")"
    case .deploy(let deployment):
      "deploy attempt \(deployment.record.attempt) from \(deployment.record.checkpoint)"
    case .status(let status):
      (status.triggered > 0 ? "trigger checkpoint \(status.triggered)" : "job status")
        + (status.completed > 0 ? ", checkpoint \(status.completed) complete" : "")
    case .acknowledge(let checkpoint, _): "acknowledge \(checkpoint)"
    case .data(let segment):
      "\(segment.channel.from) to \(segment.channel.receiver): "
        + (segment.elements.first?.words.text ?? "credit?")
        + (segment.elements.count > 1 ? " and \(segment.elements.count - 1) more" : "")
    case .credit(let credit): "credit for \(credit.channel.from) up to \(credit.limit)"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .log(let message): visitor.visit(case: 1, message)
    case .heartbeat(let life, let attempt, let hasFailed):
      visitor.visit(case: 2)
      for number in [life, attempt] { visitor.visit(number) }
      visitor.visit(hasFailed)
    case .deploy(let deployment): visitor.visit(case: 3, deployment.record, deployment.placement)
    case .status(let status):
      visitor.visit(case: 4)
      for number in [status.attempt, status.triggered, status.completed] { visitor.visit(number) }
      visitor.visit(status.isDraining)
    case .acknowledge(let checkpoint, let snapshot): visitor.visit(case: 5, checkpoint, snapshot)
    case .data(let segment):
      visitor.visit(case: 6, segment.channel, segment.first)
      visitor.visit(segment.elements)
    case .credit(let credit):
      visitor.visit(case: 7, credit.channel, credit.received)
      visitor.visit(credit.limit)
    }
  }
}
