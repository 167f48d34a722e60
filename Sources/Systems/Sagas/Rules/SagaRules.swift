import Determinism
import ProtocolKit

/// What must hold among all services and orchestrators, judged by what is on the disks.
struct SagaRules: Invariants, RuleKeeper {
  typealias Machine = SagaCluster

  /// What is known of a step of one saga.
  enum Fate: Hashable, Sendable {
    case done
    case compensated
    /// It was not done when it was compensated, and must never be.
    case closed
    case refused
  }

  struct Ghost: Sendable {
    var fates = SortedMap<SagaStep, Fate>()
    /// What its customer was told.
    var told: BookingAnswer?
    /// What its customer asked for.
    var trip: Trip?
    /// The phases that have been in the saga log on disk.
    var phases: [SagaPhase] = []
    /// When its orchestrator last wrote about it.
    var loggedAt: LocalTime?
  }

  var ghosts = ChunkedMap<SagaID, Ghost>()
  /// By the index of the node.
  var services: [ServiceGhost]
  var logs: [LogGhost]
  /// The nodes that have crashed, and whose recovery has not been judged since.
  var crashed: NodeSet = NodeSet()
  /// The monotonic clock of the node whose step is judged.
  private(set) var now: LocalTime = LocalTime(nanoseconds: 0)
  var counts: RuleCounts<SagaRule>
  let options: SagaOptions

  static var watchesSteps: Bool { true }

  var caveats: Caveats {
    var caveats = counts.caveats
    caveats.watch(.loss, .duplication, among: counts[.stepOnce])
    return caveats
  }

  init(configuration: SagaCluster.Configuration, nodeCount: Int) {
    options = configuration.first.options
    counts = RuleCounts(waivedBy: options.defects)
    services = Array(repeating: ServiceGhost(), count: nodeCount)
    logs = Array(repeating: LogGhost(), count: nodeCount)
  }

  /// Takes in what has reached the node's disk: only that counts as done, and only that may be said.
  mutating func observe(step: MachineStep<SagaMessage>) throws(InvariantViolation) {
    let place: Int = step.node.denseIndex
    now = step.now
    while let record = logs[place].unsynced.takeDurable(through: step.synced) {
      logs[place].apply(record)
      ghosts[record.id, default: Ghost()].phases.append(record.saga.phase)
    }
    while let deed = services[place].unsynced.takeDurable(through: step.synced) {
      try judge(deed)
      try judgeStock(after: deed, at: step.node)
    }
  }

  mutating func observe(_ observation: SagaObservation, by node: NodeID) throws(InvariantViolation)
  {
    switch observation {
    case .served(let deed): services[node.denseIndex].unsynced.write(deed, at: deed.until)
    case .logged(let record, let position):
      try judge(record, by: node)
      logs[node.denseIndex].unsynced.write(record, at: position)
    }
  }

  mutating func observe(
    _ machine: SagaCluster, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if crashed.contains(node), let orchestrator = machine.first {
      try judgeRecovery(of: orchestrator, at: node)
    } else if services[node.denseIndex].unsynced.isSynced,
      crashed.contains(node) || !services[node.denseIndex].changed.isEmpty,
      let service = machine.rest?.first
    {
      try judge(service, at: node)
    }
  }

  mutating func observeSend(
    of message: SagaMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    switch message {
    case .book(let saga, let trip): ghosts[saga, default: Ghost()].trip = trip
    case .order(let order): try judge(order, from: sender)
    case .outcome(let task, let outcome): try judge(outcome, of: task, from: sender)
    case .answer(let saga, let answer):
      try judge(answer, to: saga)
      try judge(answer, to: saga, from: sender)
    case .look, .passengers: break  // The history's judge sees these.
    }
  }

  private mutating func judge(_ answer: BookingAnswer, to saga: SagaID) throws(InvariantViolation) {
    let told = ghosts[saga]?.told ?? answer
    let isDecided = ghosts[saga]?.fates[.pivot] == .done
    ghosts[saga, default: Ghost()].told = told
    try require(
      .answerStands, that: told == answer && (answer == .booked) == isDecided,
      otherwise: "a customer was told something that is not so",
      detail: """
        \(saga.customer) is told that saga \(saga) is \
        \(answer)\(told == answer ? "" : ", after it was told \(told)"), and the pivot step is \
        \(isDecided ? "done" : "not done")
        """)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    crashed.insert(node)
    services[node.denseIndex].unsynced.crash(journalEnd: journalEnd)
    logs[node.denseIndex].unsynced.crash(journalEnd: journalEnd)
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (saga, ghost) in ghosts {
      let done = ghost.fates.filter { $0.value == .done }.map(\.key)
      let missing = SagaStep.allCases.filter { !done.contains($0) }
      try require(
        .endsWhole, counting: !done.isEmpty, that: done.isEmpty || missing.isEmpty,
        otherwise: "a saga ended half done",
        detail: """
          saga \(saga) ended half done: \(Sentence.list(done.map { "\($0)" })) executed and never \
          compensated, \(Sentence.list(missing.map { "\($0)" })) not in effect
          """)
    }
  }
}

extension SagaRules {
  /// Judges a step or a compensation that is on the disk of its service.
  mutating func judge(_ deed: SagaDeed) throws(InvariantViolation) {
    let (saga, step) = (deed.task.saga, deed.task.step)
    let fates = ghosts[saga]?.fates ?? SortedMap()
    if deed.kind == .refused {
      return ghosts[saga, default: Ghost()].fates[step] = fates[step] ?? .refused
    }
    if deed.task.isCompensation {
      if deed.kind == .tookEffect { try judgeCompensation(of: step, in: saga, fates: fates) }
      ghosts[saga, default: Ghost()].fates[step] =
        deed.kind == .closed ? .closed : .compensated
      return
    }
    try require(
      .stepOnce, that: fates[step] != .done, otherwise: "a step took effect twice",
      detail: "\(deed.task.words) was executed twice")
    try require(
      .refusalStands, that: fates[step] != .refused,
      otherwise: "a step took effect after its refusal",
      detail: "\(deed.task.words) was executed after it had been refused")
    try require(
      .staysCompensated, that: fates[step] == nil,
      otherwise: "a step took effect after its compensation",
      detail: "\(deed.task.words) was executed after its compensation")
    try require(
      .pivotDecides, that: step <= .pivot || fates[.pivot] == .done,
      otherwise: "something was confirmed before the pivot",
      detail: "\(deed.task.words) was executed before the pivot step")
    ghosts[saga, default: Ghost()].fates[step] = .done
  }

  private mutating func judgeCompensation(
    of step: SagaStep, in saga: SagaID, fates: SortedMap<SagaStep, Fate>
  ) throws(InvariantViolation) {
    let task = SagaTask(saga, step: step)
    try require(
      .pivotDecides, that: fates[.pivot] != .done, otherwise: "a saga went back behind its pivot",
      detail: """
        \(task.words) was compensated after the saga had passed its pivot \
        step\(about: SagaTask(saga, step: .pivot))
        """)
    try require(
      .compensationOnce, that: fates[step] != .compensated,
      otherwise: "a compensation took effect twice",
      detail: "\(task.words) was compensated twice")
    try require(
      .hasStep, that: fates[step] == .done,
      otherwise: "something was compensated that was not done",
      detail: "\(task.words) was compensated without ever having been executed")
    let later = fates.first { $0.key > step && $0.value == .done }
    try require(
      .inReverse, that: later == nil, otherwise: "a step was compensated before a later one",
      detail: """
        \(task.words) was compensated while the later \(later?.key ?? step) step was still in \
        effect\(about: SagaTask(saga, step: later?.key ?? step))
        """)
  }
}
