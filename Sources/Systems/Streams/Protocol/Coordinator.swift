import Determinism
import ProtocolKit

/// Deploys the job, triggers and stores its checkpoints, and restarts all of it when a part fails.
///
/// Workers hear of an attempt or a completed checkpoint only once its record is synced.
struct Coordinator: StateMachine {
  typealias Message = JobMessage
  typealias Configuration = StreamConfiguration

  enum Timer: UInt64, Sendable {
    /// Time to look for silent workers and an expired checkpoint.
    case liveness = 1
    case schedule
    case checkpoint
  }

  private struct PendingCheckpoint: Sendable {
    let id: CheckpointID
    let triggeredAt: LocalTime
    var missing: [NodeID]
    var state: Snapshot = Snapshot()
  }

  private let configuration: StreamConfiguration
  /// The last record of its journal, and where that ends.
  private var record: JobRecord = JobRecord()
  private var recordEnd: JournalPosition = .start
  /// The last record that workers may know of.
  private var announced: JobRecord = JobRecord()
  private var compaction: JournalCompaction = JournalCompaction()
  private var workers: SortedMap<NodeID, (life: Int, heardAt: LocalTime)> = SortedMap()
  /// Nil between two attempts.
  private var deployment: Deployment?
  private var pending: PendingCheckpoint?

  private var runtime: RuntimeOptions { configuration.runtime }
  private var isRunning: Bool { deployment?.record.attempt == announced.attempt }

  init(id: NodeID, configuration: StreamConfiguration, recovery: Recovery) throws(RecoveryFailure) {
    self.configuration = configuration
    try recovery.replay(JobRecord.self) { stored, _ in
      record = stored
      return nil
    }
  }

  mutating func start(_ effects: inout JobEffects) {
    effects.setTimer(Timer.liveness, after: runtime.heartbeatInterval)
    // Every worker that is up registers within one interval and the time of its heartbeat.
    let delay = record.attempt > 0 ? runtime.restartDelay : .zero
    let registration = max(runtime.heartbeatInterval, configuration.startsAt - effects.now)
    effects.setTimer(Timer.schedule, after: registration + max(delay, runtime.registrationDelay))
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout JobEffects) {
    switch timer {
    case .schedule: schedule(&effects)
    case .checkpoint: trigger(&effects)
    case .liveness:
      effects.setTimer(timer, after: runtime.heartbeatInterval)
      if let lost = deployment?.placement.first(where: { !isAlive($0.node, at: effects.now) }) {
        restart(for: .heartbeatTimeout(lost.node), &effects)
      } else if let pending, effects.now - pending.triggeredAt >= runtime.checkpointTimeout {
        restart(for: .checkpointExpired, &effects)
      } else if effects.now >= configuration.drainsAt, pending == nil, isRunning,
        announced == record
      {
        // The last results do not wait for the interval.
        effects.cancelTimer(Timer.checkpoint)
        trigger(&effects)
      }
    }
  }

  mutating func receive(_ message: JobMessage, from worker: NodeID, _ effects: inout JobEffects) {
    switch message {
    case .heartbeat(let life, let attempt, let hasFailed):
      guard life >= workers[worker]?.life ?? 0 else { return }
      workers[worker] = (life, effects.now)
      guard let deployment, isRunning else { return }
      let placed = deployment.placement.first { $0.node == worker }
      if let placed, placed.life != life { return restart(for: .workerRestarted(worker), &effects) }
      guard attempt == record.attempt else { return effects.send(.deploy(deployment), to: worker) }
      if hasFailed { return restart(for: .taskFailed(worker), &effects) }
      if placed != nil { sendStatus(to: worker, &effects) }
    case .acknowledge(let checkpoint, let state):
      guard pending?.id == checkpoint, pending?.missing.contains(worker) == true else { return }
      pending?.missing.removeAll { $0 == worker }
      pending?.state.merge(state)
      if pending?.missing.isEmpty == true { complete(&effects) }
    case .log, .deploy, .status, .data, .credit: preconditionFailure("only workers get \(message)")
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout JobEffects) {
    compaction.synced(position, &effects)
    if position >= recordEnd { announce(&effects) }
  }

  private func isAlive(_ node: NodeID, at now: LocalTime) -> Bool {
    workers[node].map { now - $0.heardAt < runtime.heartbeatTimeout } ?? false
  }

  /// Spreads as many subtasks as are asked for over the slots of the live workers.
  private func placement(at now: LocalTime) -> [WorkerID] {
    let live = workers.filter { isAlive($0.key, at: now) }
    let parallelism = min(runtime.parallelism(at: now), live.count * runtime.slots)
    return (0..<parallelism).map { index in
      let (node, state) = live[index % live.count]
      return WorkerID(node: node, life: state.life)
    }
  }

  private mutating func schedule(_ effects: inout JobEffects) {
    let placement = placement(at: effects.now)
    guard !placement.isEmpty else {
      return effects.setTimer(Timer.schedule, after: runtime.heartbeatInterval)
    }
    record.attempt += 1
    deployment = Deployment(record: record, placement: placement)
    store(&effects)
  }

  private mutating func trigger(_ effects: inout JobEffects) {
    guard let deployment, isRunning else { preconditionFailure("a restart cancels the timer") }
    let id = CheckpointID(attempt: record.attempt, number: record.checkpoint.number + 1)
    pending = PendingCheckpoint(id: id, triggeredAt: effects.now, missing: nodes(of: deployment))
    effects.note("the coordinator triggers \(id)")
    for worker in nodes(of: deployment) { sendStatus(to: worker, &effects) }
  }

  private mutating func complete(_ effects: inout JobEffects) {
    guard let done = pending.take() else { return }
    (record.checkpoint, record.state) = (done.id, done.state)
    effects.note("the coordinator has all acknowledgements of \(done.id), and stores it")
    store(&effects)
    if configuration.defects.contains(.notifiesBeforeSync) { announce(&effects) }
  }

  private mutating func store(_ effects: inout JobEffects) {
    let old = effects.journalEnd
    recordEnd = effects.append(record)
    effects.observe(.recorded(record, at: recordEnd))
    if !compaction.isUnderWay { compaction.supersede(through: old, &effects) }
    effects.syncJournal()
  }

  /// Tells the workers what the last record says: a new attempt, or a completed checkpoint.
  private mutating func announce(_ effects: inout JobEffects) {
    guard let deployment, announced != record else { return }
    let isNew = !isRunning
    announced = record
    effects.setTimer(Timer.checkpoint, after: runtime.checkpointInterval)
    if isNew {
      if record.checkpoint != .initial { effects.mark("job-restored") }
      effects.note(
        """
        the coordinator deploys attempt \(record.attempt) with parallelism \
        \(deployment.parallelism) from \(record.checkpoint)\(about: Subject.attempt(record.attempt))
        """)
      for worker in configuration.workers { effects.send(.deploy(deployment), to: worker) }
      return
    }
    effects.mark("checkpoint-completed")
    effects.note("the coordinator notifies the workers that \(record.checkpoint) is complete")
    for worker in nodes(of: deployment) { sendStatus(to: worker, &effects) }
    let parallelism = placement(at: effects.now).count
    guard parallelism != deployment.parallelism else { return }
    effects.mark("job-rescaled")
    restart(for: .rescale(to: parallelism), &effects)
  }

  private mutating func restart(for cause: RestartCause, _ effects: inout JobEffects) {
    effects.observe(.restarts(cause))
    effects.note("the coordinator ends attempt \(record.attempt): \(cause.words)")
    (deployment, pending) = (nil, nil)
    effects.cancelTimer(Timer.checkpoint)
    effects.setTimer(Timer.schedule, after: runtime.restartDelay)
  }

  private func sendStatus(to worker: NodeID, _ effects: inout JobEffects) {
    let status = JobStatus(
      attempt: record.attempt,
      triggered: pending.flatMap { $0.missing.contains(worker) ? $0.id.number : nil } ?? 0,
      completed: announced.checkpoint.number, isDraining: effects.now >= configuration.drainsAt)
    effects.send(.status(status), to: worker)
  }

  private func nodes(of deployment: Deployment) -> [NodeID] {
    configuration.workers.filter { node in deployment.placement.contains { $0.node == node } }
  }
}

extension Coordinator: StateViewProvider {
  var stateView: StateView {
    let placement = deployment?.placement.map { "\($0.node)" } ?? []
    let waiting = pending.map { "\($0.id), waits for \(Sentence.list($0.missing.map { "\($0)" }))" }
    return StateView(
      role: isRunning ? "coordinator, running" : "coordinator, restarting",
      facts: [
        ("attempt", "\(record.attempt)"), ("slots", placement.joined(separator: ", ")),
        ("completed", "\(record.checkpoint)"), ("in progress", waiting ?? "none"),
      ])
  }
}
