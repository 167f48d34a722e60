import Determinism
import ProtocolKit

/// What one orchestrator has in its saga log, by the records that it wrote: rewrites play no part in it.
struct LogGhost: Sendable {
  /// What it wrote and is not on its disk yet.
  var unsynced: DurableGhost<SagaRecord> = DurableGhost()
  /// On its disk: the sagas under way, and the last one of every customer.
  var sagas: SortedMap<SagaID, Saga> = SortedMap()

  /// The last that it wrote of a saga.
  func latest(of id: SagaID) -> Saga? {
    unsynced.pending.last { $0.entry.id == id }?.entry.saga ?? sagas[id]
  }

  mutating func apply(_ record: SagaRecord) {
    sagas[record.id] = record.saga
    let own = sagas.keys.filter { $0.customer == record.id.customer }
    for id in own.dropLast() where sagas[id]?.phase == .ended { sagas[id] = nil }
  }
}

extension Saga {
  /// The outcome is open up to the pivot, booked behind it, and a failure on the way back.
  fileprivate var isConsistent: Bool {
    switch phase {
    case .performing(let step): answer == (step > .pivot ? .booked : nil)
    case .compensating: answer != nil && answer != .booked
    case .ended: answer != nil
    }
  }
}

/// How orchestrators are judged.
extension SagaRules {
  /// Judges a record when it is written: a saga starts once, and rolls back for a reason.
  mutating func judge(_ record: SagaRecord, by node: NodeID) throws(InvariantViolation) {
    let (id, saga, ghost) = (record.id, record.saga, ghosts[record.id] ?? Ghost())
    ghosts[id, default: Ghost()].loggedAt = now
    let isAgain = saga.phase == .performing(.charge) && !ghost.phases.isEmpty
    try require(
      .startsOnce, that: !isAgain && ghost.trip ?? saga.trip == saga.trip,
      otherwise: "an orchestrator runs a saga that was not asked for",
      detail:
        "\(node) runs saga \(id) \(isAgain ? "a second time" : "for another trip, \(saga.trip)")")
    let last: Saga? = logs[node.denseIndex].latest(of: id)
    try require(
      .consistentLog, that: saga.isConsistent && last?.answer ?? saga.answer == saga.answer,
      otherwise: "an orchestrator logged an outcome that contradicts its log",
      detail:
        "\(node) logs saga \(id) with an outcome that its phase or an earlier record rules out")
    guard last?.answer == nil, let answer = saga.answer, answer != .booked else { return }
    // Half an interval allows for the rounding of timers.
    let patience = options.timeout * Int64(options.patience) - options.timeout / 2
    let hasCause =
      answer == .soldOut
      ? ghost.fates.values.contains(.refused)
      : crashed.contains(node) && options.recovery == .backward
        || ghost.loggedAt.map { $0 + patience <= now } == true
    try require(
      .rollbackHasCause, that: hasCause, otherwise: "a saga was rolled back without cause",
      detail:
        "\(node) rolls saga \(id) back as \(answer) without a refusal, a timeout or a crash to justify it"
    )
  }

  /// An orchestrator restarts with the sagas of the records that have survived.
  mutating func judgeRecovery(
    of orchestrator: SagaOrchestrator, at node: NodeID
  ) throws(InvariantViolation) {
    crashed.remove(node)
    var log = logs[node.denseIndex]
    for (record, _) in log.unsynced.pending { log.apply(record) }
    let open = orchestrator.sagas.filter { $0.value.phase != .ended }.map(\.key)
    for id in log.sagas.keys + open {
      try require(
        .recoversAll, that: orchestrator.sagas[id] == log.sagas[id],
        otherwise: "an orchestrator restarted with another state of a saga",
        detail: "\(node) restarted with saga \(id) in another state than its log gave it")
    }
  }

  /// A request is in the log on disk, and so is the end of every saga that it calls settled.
  mutating func judge(_ order: SagaOrder, from node: NodeID) throws(InvariantViolation) {
    let task = order.task
    let phase: SagaPhase = task.isCompensation ? .compensating(task.step) : .performing(task.step)
    try require(
      .saidIsDurable, that: ghosts[task.saga]?.phases.contains(phase) == true,
      otherwise: "an orchestrator requested something that is not in its log",
      detail: "\(node) requests \(task.words) before its log has that on disk")
    let open = logs[node.denseIndex].sagas.first { id, saga in
      id.customer == task.saga.customer && id.number < order.settled && saga.phase != .ended
    }
    try require(
      .saidIsDurable, that: open == nil, otherwise: "an orchestrator called an open saga settled",
      detail:
        "\(node) tells a service that saga \(open?.key ?? task.saga) has ended, which it has not")
  }

  /// An answer is in the log on disk, unless the saga has ended and made way for a later one.
  mutating func judge(
    _ answer: BookingAnswer, to id: SagaID, from node: NodeID
  ) throws(InvariantViolation) {
    let logged = logs[node.denseIndex].sagas[id].map { $0.answer == answer }
    try require(
      .saidIsDurable, that: logged ?? (ghosts[id]?.phases.last == .ended),
      otherwise: "an orchestrator gave an answer that is not in its log",
      detail: "\(node) reports saga \(id) as \(answer) before its log has that on disk")
  }
}
