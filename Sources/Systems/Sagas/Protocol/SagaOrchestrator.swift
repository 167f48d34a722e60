import Determinism
import ProtocolKit

/// Leads sagas through their steps, or back through compensations, by a log on its disk.
///
/// Garcia-Molina and Salem, *Sagas* (1987), with the pivot of flexible transactions: what is asked for is
/// in the log before, so an orchestrator that comes back knows of every step that may have been done.
struct SagaOrchestrator: StateMachine {
  /// What travels between the nodes.
  typealias Message = SagaMessage

  /// What every orchestrator is told.
  struct Configuration: Sendable {
    /// How sagas are led.
    let options: SagaOptions
    /// What each service has to give.
    let services: [(node: NodeID, kind: ServiceKind)]

    /// The node of a service; a kind that no node plays traps.
    func node(of kind: ServiceKind) -> NodeID {
      guard let found = services.first(where: { $0.kind == kind }) else {
        preconditionFailure("nobody is the \(kind) service")
      }
      return found.node
    }
  }

  /// What an orchestrator waits for.
  enum Timer: UInt64, Sendable {
    /// The next look at orders without an answer.
    case look = 1
  }

  private let node: NodeID
  private let configuration: Configuration
  /// The sagas under way, and the last one of every customer.
  private(set) var sagas = SortedMap<SagaID, Saga>()
  private var gate = PromiseGate<Message>()
  private var tidying: JournalTidying

  private var options: SagaOptions { configuration.options }

  /// Creates an orchestrator from its log.
  init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    node = id
    self.configuration = configuration
    tidying = JournalTidying(recovery, every: configuration.options.snapshotEvery)
    try recovery.replay(SagaRecord.self) { record, _ in
      sagas[record.id] = record.saga
      return nil
    }
    forgetEnded()
  }

  /// Takes up every saga that has not ended.
  mutating func start(_ effects: inout Effects<Message>) {
    if effects.journalEnd > .start { effects.syncJournal() }
    effects.setTimer(Timer.look, after: options.timeout)
    for (id, saga) in sagas where saga.phase != .ended {
      effects.mark("saga-taken-up")
      if case .performing(let step) = saga.phase, step < .pivot, options.recovery == .backward {
        effects.note(
          """
          \(node) recovers saga \(id) from its log at the \(step) \
          step\(about: SagaTask(id, step: step)), and rolls it back
          """)
        goBack(id, from: step, because: .unavailable, &effects)
      } else {
        effects.note("\(node) recovers saga \(id) from its log, and resumes it")
        order(id, &effects)
      }
    }
  }

  /// Begins a saga, or learns what became of an order.
  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .book(let id, let trip): book(id, trip: trip, &effects)
    case .outcome(let task, let outcome): goOn(task, outcome: outcome, &effects)
    case .order, .answer, .look, .passengers:
      preconditionFailure("orchestrators are asked for trips and told outcomes")
    }
  }

  /// Repeats orders without an answer, or gives up a step.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    effects.setTimer(Timer.look, after: options.timeout)
    for (id, saga) in sagas where saga.phase != .ended {
      sagas[id]?.waited += 1
      // An order that was sent since the last look has its time yet.
      guard saga.waited > 0 else { continue }
      if saga.waited < options.patience || !giveUp(id, saga: saga, &effects) { order(id, &effects) }
    }
  }

  /// Lets go what waited for the log.
  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    gate.open(through: position, &effects)
    tidying.synced(position, &effects)
  }
}

/// How sagas go forward and back.
extension SagaOrchestrator {
  private mutating func book(_ id: SagaID, trip: Trip, _ effects: inout Effects<Message>) {
    if let known = sagas[id] {
      guard let answer = known.answer else { return }
      return gate.promise(.answer(id, answer), to: id.customer, &effects)
    }
    // A customer asks for one trip at a time: an earlier one that is not known any more has ended.
    guard !sagas.keys.contains(where: { $0.customer == id.customer && $0 > id }) else { return }
    effects.note("\(node) starts saga \(id) for \(id.customer)")
    enter(id, saga: Saga(trip: trip, phase: .performing(.charge)), &effects)
  }

  private mutating func goOn(
    _ task: SagaTask, outcome: OrderOutcome, _ effects: inout Effects<Message>
  ) {
    let id = task.saga
    guard var saga = sagas[id], saga.task(of: id) == task else { return }
    switch (outcome, saga.phase) {
    case (.busy, _): sagas[id]?.waited = 0
    case (_, .compensating(let step)): goBack(id, from: following(step), because: nil, &effects)
    case (.refused, .performing(let step)):
      guard step <= .pivot else { return }
      goBack(id, from: step.previous, because: .soldOut, &effects)
    case (.done, .performing(let step)):
      if step == .pivot {
        effects.mark("pivot-passed")
        effects.note("saga \(id) has passed its pivot step, the \(step)")
        saga.answer = .booked
      }
      saga.phase = step.next.map { .performing($0) } ?? .ended
      enter(id, saga: saga, &effects)
    case (_, .ended): preconditionFailure("a saga that has ended waits for nothing")
    }
  }

  /// The step to compensate after another one.
  private func following(_ step: SagaStep) -> SagaStep? {
    guard options.defects.contains(.compensatesForwards) else { return step.previous }
    return step == .charge ? .seat : nil
  }

  /// Compensates a step, or ends the saga if none is left.
  private mutating func goBack(
    _ id: SagaID, from step: SagaStep?, because answer: BookingAnswer?,
    _ effects: inout Effects<Message>
  ) {
    guard var saga = sagas[id] else { return }
    var step = step
    if let answer {
      effects.mark("saga-compensated")
      saga.answer = answer
      if step != nil, options.defects.contains(.compensatesForwards) { step = .charge }
    }
    saga.phase = step.map { .compensating($0) } ?? .ended
    enter(id, saga: saga, &effects)
  }

  /// Gives up a step whose service does not answer, and returns whether that may be.
  ///
  /// The step may have been done, or may come yet: so it is the first to be compensated. What comes behind
  /// the pivot is never given up, and no compensation is.
  private mutating func giveUp(
    _ id: SagaID, saga: Saga, _ effects: inout Effects<Message>
  ) -> Bool {
    let defects = options.defects
    if saga.waited == max(options.patience, 1), let task = saga.task(of: id) {
      effects.note("\(node) times out on \(task.words)")
    }
    switch saga.phase {
    case .performing(let step) where step < .pivot || defects.contains(.ignoresPivot):
      effects.mark("step-given-up")
      effects.note("\(node) gives up on saga \(id), and rolls it back")
      let isSkipped = defects.contains(.skipsUnanswered)
      goBack(id, from: isSkipped ? step.previous : step, because: .unavailable, &effects)
    case .compensating(let step) where defects.contains(.givesUpCompensating):
      goBack(id, from: step.previous, because: nil, &effects)
    case .performing, .compensating, .ended: return false
    }
    return true
  }

  /// Writes where a saga is from now on, and does what follows from it.
  private mutating func enter(_ id: SagaID, saga: Saga, _ effects: inout Effects<Message>) {
    let wasAnswered = sagas[id]?.answer != nil
    var saga = saga
    saga.waited = 0
    sagas[id] = saga
    let record: SagaRecord = SagaRecord(id: id, saga: saga)
    effects.observe(.logged(record, at: effects.append(record)))
    effects.syncJournal()
    if let answer = saga.answer, !wasAnswered {
      gate.promise(.answer(id, answer), to: id.customer, &effects)
    }
    if saga.phase == .ended {
      effects.note(
        "\(node) ends saga \(id) as \(saga.answer == .booked ? "complete" : "rolled back")")
      forgetEnded()
    } else {
      order(id, &effects)
    }
    guard tidying.isDue(for: sagas.count, at: effects.journalEnd) else { return }
    tidying.rewrite(sagas.map { SagaRecord(id: $0.key, saga: $0.value) }, &effects)
  }

  /// Asks for the step or compensation that is under way.
  private mutating func order(_ id: SagaID, _ effects: inout Effects<Message>) {
    guard let saga = sagas[id], let task = saga.task(of: id) else { return }
    let oldest = sagas.first { $0.key.customer == id.customer && $0.value.phase != .ended }
    let order = SagaOrder(task: task, trip: saga.trip, settled: oldest?.key.number ?? id.number)
    let service = configuration.node(of: task.step.service)
    let (sent, isDurable) = (effects.outboxPlaces.count, gate.synced >= effects.journalEnd)
    if options.defects.contains(.asksBeforeLogged) {
      effects.send(.order(order), to: service)
    } else {
      gate.promise(.order(order), to: service, &effects)
    }
    let isSent = effects.outboxPlaces.count > sent
    effects.note(
      saga.waited > 0
        ? "\(node) has no reply, and retries \(task.words)"
        : """
        \(node) requests \
        \(task.words)\(isDurable ? "" : isSent ? " before its log is fsynced" : " once its log is fsynced")
        """)
  }

  /// Keeps of every customer's ended sagas only the last, in case it is asked for again.
  private mutating func forgetEnded() {
    let keys = sagas.keys
    for (place, id) in keys.enumerated().dropLast()
    where keys[place + 1].customer == id.customer && sagas[id]?.phase == .ended {
      sagas[id] = nil
    }
  }
}
