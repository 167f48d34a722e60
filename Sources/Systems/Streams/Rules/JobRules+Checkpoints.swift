import Determinism
import LogBroker
import ProtocolKit

/// What the rules know of the coordinator.
struct ControlGhost: Sendable {
  /// A journal record, with the highest watermark that the rules saw at its checkpoint's barriers.
  struct Entry: Sendable {
    var record: JobRecord = JobRecord()
    var watermark: Watermark = .none
    /// Whether every operator had the final watermark.
    var isFinal: Bool = false
  }

  var durable: Entry = Entry()
  var unsynced: DurableGhost<Entry> = DurableGhost()
  /// The latest heartbeat of each worker that this life of the coordinator has had, by its clock.
  var heard: SortedMap<NodeID, (life: Int, at: LocalTime)> = SortedMap()
  var trigger: (id: CheckpointID, at: LocalTime)?
  /// The attempt that this life of the coordinator has ended last.
  var ended: Int?
  /// How often each worker has crashed.
  var crashes: SortedMap<NodeID, Int> = SortedMap()

  var last: Entry { unsynced.pending.last?.entry ?? durable }
  var lastHeardAt: LocalTime? { heard.values.lazy.map(\.at).max() }
}

/// Checkpoints, restores and restarts.
extension JobRules {
  @inline(__always)
  mutating func observe(_ step: MachineStep<JobMessage>) {
    clock = step.now
    guard step.node == configuration.coordinator else { return }
    observeSync(through: step.synced)
    guard case .message(.heartbeat(let life, _, _), let worker) = step.input else { return }
    if life >= control.heard[worker]?.life ?? 0 { control.heard[worker] = (life, step.now) }
  }

  mutating func observeSend(of message: JobMessage, from sender: NodeID) throws(InvariantViolation)
  {
    switch message {
    case .deploy, .status: try judge(announcement: message)
    case .heartbeat(_, let attempt, true) where attempts[attempt]?.failed.contains(sender) == false:
      attempts[existing: attempt].failed.append(sender)
    case .acknowledge(let id, let state):
      attempts[existing: id.attempt].acknowledged[sender] = (id, state)
    case .heartbeat, .log, .data, .credit: return
    }
  }

  mutating func judge(snapshotFor id: CheckpointID, by task: TaskID) throws(InvariantViolation) {
    if attempts[existing: task.attempt].cut.id < id {
      attempts[existing: task.attempt].cut = AttemptGhost.Cut(id: id)
    }
    let ghost = attempts[existing: task.attempt]
    var cut = ghost.cut
    cut.snapshots += 1
    switch task.vertex {
    case .source:
      for partition in stride(from: task.index, to: inputs.count, by: ghost.parallelism) {
        cut.positions[partition] = ghost.partitions[partition].position
      }
    case .operator:
      try judgeAlignment(of: task, after: .source, for: id)
      cut.isFinal = cut.isFinal && ghost.subtasks[task.index].watermark == .final
      cut.watermark = max(cut.watermark, ghost.subtasks[task.index].watermark)
    case .sink:
      try judgeAlignment(of: task, after: .operator, for: id)
      if runtime.sink == .unflushed {
        losses.expose(takenBy: task, before: id)
        break
      }
      let missing = ghost.subtasks[task.index].taken - ghost.subtasks[task.index].replicated
      // A sink without records has had nothing to flush.
      if missing == 0, ghost.subtasks[task.index].taken == 0 { break }
      // A producer that takes a replaced leader's refusals for a loss writes its batch again.
      let isFlushed: Bool = missing == 0 || missing < 0 && !configuration.log.losesNothing
      try require(
        .sinkFlushed, that: isFlushed, otherwise: "a sink's snapshot did not wait for the log",
        detail: "\(task) takes its snapshot for \(id), but the log lacks \(missing) of its records")
    }
    attempts[existing: task.attempt].cut = cut
  }

  private mutating func judgeAlignment(of task: TaskID, after vertex: Vertex, for id: CheckpointID)
    throws(InvariantViolation)
  {
    for index in 0..<attempts[existing: task.attempt].parallelism {
      let sender = TaskID(attempt: task.attempt, vertex: vertex, index: index)
      let barrier = attempts[existing: task.attempt][ChannelID(from: sender, to: task.index)]
        .barrier
      try require(
        .consistentCut, that: barrier == id, otherwise: "a snapshot was not taken at the barrier",
        detail: "\(task) takes its snapshot for \(id), but is not at the barrier of \(sender)")
    }
  }

  /// A record either begins an attempt from the last checkpoint, or completes the next one.
  mutating func judge(_ record: JobRecord, at position: JournalPosition) throws(InvariantViolation)
  {
    var entry = control.last
    if record.checkpoint <= entry.record.checkpoint || record.attempt != entry.record.attempt {
      var expected = entry.record
      expected.attempt += 1
      try require(
        .checkpointDurable, that: record == expected,
        otherwise: "an attempt does not continue the last record",
        detail: """
          attempt \(record.attempt) restores \(record.checkpoint), but the last record had \
          \(entry.record.checkpoint) and attempt \(entry.record.attempt)
          """)
    } else {
      try require(
        .checkpointDurable, that: record.attempt != control.ended,
        otherwise: "an attempt that was ended completes a checkpoint",
        detail: "the coordinator stores \(record.checkpoint) after it has ended that attempt")
      let ghost = attempts[record.attempt]
      try require(
        .consistentCut, that: ghost.map { isWhole(record, in: $0) } ?? false,
        otherwise: "a checkpoint is not what the subtasks had at its barriers",
        detail: "the coordinator stores \(record.checkpoint), which lacks or changes a snapshot")
      entry.watermark = ghost?.cut.watermark ?? .none
      entry.isFinal = ghost?.cut.isFinal ?? false
    }
    entry.record = record
    control.unsynced.write(entry, at: position)
  }

  /// Every subtask has taken its snapshot at this checkpoint's barrier, and the record holds exactly those.
  private func isWhole(_ record: JobRecord, in ghost: AttemptGhost) -> Bool {
    let (cut, state) = (ghost.cut, record.state)
    let parts = ghost.acknowledged.values.filter { $0.id == cut.id }.map(\.state)
    return cut.id == record.checkpoint && cut.snapshots == 3 * ghost.parallelism
      && state.splits.count == inputs.count
      && state.splits.allSatisfy { cut.positions[$0.partition] == $0.position.offset }
      && state.keys.sorted { $0.key < $1.key } == parts.flatMap(\.keys).sorted { $0.key < $1.key }
      && parts.flatMap(\.transactions).allSatisfy(state.transactions.contains)
  }

  /// Learns what the coordinator's disk has.
  private mutating func observeSync(through synced: JournalPosition) {
    while let entry = control.unsynced.takeDurable(through: synced) {
      control.durable = entry
      let id = entry.record.checkpoint
      guard id != .initial, attempts[existing: id.attempt].durable < id.number else { continue }
      attempts[existing: id.attempt].durable = id.number
      progress.completed(at: attempts[existing: id.attempt].parallelism)
    }
  }

  private mutating func judge(announcement message: JobMessage) throws(InvariantViolation) {
    if case .deploy(let deployment) = message { try judge(deployment) }
    guard case .status(let status) = message else { return }
    let stored = control.durable.record
    let id = CheckpointID(attempt: status.attempt, number: status.completed)
    try require(
      .checkpointDurable,
      that: status.attempt == stored.attempt && status.completed <= stored.checkpoint.number,
      otherwise: "a checkpoint was announced before it was durable",
      detail: "the coordinator announces \(id), but has synced only \(stored.checkpoint)")
    let next = CheckpointID(attempt: status.attempt, number: status.triggered)
    if status.triggered > 0, control.trigger?.id != next {
      control.trigger = (next, clock)
    }
    guard status.isDraining else { return }
    attempts[existing: status.attempt].isDraining = true
    noteDrain()
  }

  private mutating func judge(_ deployment: Deployment) throws(InvariantViolation) {
    let (record, stored) = (deployment.record, control.durable)
    if let known = attempts[record.attempt], known.placement == deployment.placement { return }
    try require(
      .checkpointDurable, that: record == stored.record && attempts[record.attempt] == nil,
      otherwise: "an attempt was deployed twice, or before it was durable",
      detail: """
        the coordinator deploys attempt \(record.attempt) from \(record.checkpoint), but has synced \
        attempt \(stored.record.attempt) and \(stored.record.checkpoint)
        """)
    let partitions = inputs.indices.map { partition in
      let offset = record.state.splits.first { $0.partition == partition }?.position.offset ?? 0
      let watermark = offset == 0 ? .none : inputs[partition][Int(offset) - 1].watermark
      return AttemptGhost.Partition(input: .init(watermark: watermark), position: offset)
    }
    attempts[record.attempt] = AttemptGhost(
      placement: deployment.placement, partitions: partitions, restored: stored.watermark)
  }

  mutating func judge(_ cause: RestartCause) throws(InvariantViolation) {
    let attempt = control.last.record.attempt
    control.ended = attempt
    if case .rescale = cause {} else { progress.fail(attempt, at: now) }
    let time: LocalTime = clock
    let ghost = attempts[attempt]
    let live = control.heard.values.count { time - $0.at < runtime.heartbeatTimeout }
    let hasCause =
      switch cause {
      case .heartbeatTimeout(let node):
        control.heard[node].map { time - $0.at >= runtime.heartbeatTimeout } ?? true
      case .workerRestarted(let node):
        ghost?.placement.contains { $0.node == node && $0.life < control.crashes[node] ?? 0 }
          ?? false
      case .taskFailed(let node): ghost?.failed.contains(node) ?? false
      case .checkpointExpired:
        control.trigger.map { time - $0.at >= runtime.checkpointTimeout } ?? false
      case .rescale(let parallelism):
        ghost?.parallelism != parallelism
          && parallelism == min(runtime.parallelism(at: time), live * runtime.slots)
      }
    try require(
      .restartHasCause, that: hasCause, otherwise: "a job was restarted without cause",
      detail: "the coordinator ends attempt \(attempt), and wrongly says that \(cause.words)")
    noteRestart(for: cause, at: time)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    control.crashes[node, default: 0] += 1
    let isCoordinator = node == configuration.coordinator
    if isCoordinator {
      control.unsynced.crash(journalEnd: journalEnd)
      (control.heard, control.ended) = (SortedMap(), nil)
    }
    guard let attempt = attempts.keys.last,
      isCoordinator || attempts[existing: attempt].placement.contains(where: { $0.node == node })
    else { return }
    progress.fail(attempt, at: now)
  }
}
