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
  var services: SortedMap<NodeID, ServiceGhost> = SortedMap()
  var logs: SortedMap<NodeID, LogGhost> = SortedMap()
  /// The nodes that have crashed, and whose recovery has not been judged since.
  var crashed: NodeSet = NodeSet()
  /// What the event under way has sent, to be judged once the disk of the sender is known.
  private var sent: [SagaMessage] = []
  var counts = RuleCounts<SagaRule>()
  let options: SagaOptions

  var caveats: Caveats {
    var caveats = Caveats()
    // The run of that known bug goes on to the damage that it does.
    if options.defects.contains(.asksBeforeLogged) {
      caveats.waive([SagaRule.saidIsDurable], by: "defects")
    }
    caveats.watch(.loss, .duplication, among: counts[.stepOnce])
    return caveats
  }

  init(configuration: SagaCluster.Configuration, nodeCount: Int) {
    options = configuration.first.options
  }

  mutating func observe(_ observation: SagaObservation, by node: NodeID) throws(InvariantViolation)
  {
    switch observation {
    case .served(let deed): services[node, default: ServiceGhost()].pending.append(deed)
    case .logged(let record, let now, let until):
      try judge(record, at: now, by: node)
      logs[node, default: LogGhost()].pending.append((record, until))
    }
  }

  mutating func observe(
    _ machine: SagaCluster, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if let orchestrator = machine.first {
      try judge(orchestrator, at: node, synced: synced)
    } else if let service = machine.rest?.first {
      try judge(service, at: node, synced: synced)
    }
    while let message = sent.popLast() {
      guard !options.defects.contains(.asksBeforeLogged) else { continue }
      if case .order(let order) = message { try judge(order, from: node) }
      if case .outcome(let task, let outcome) = message { try judge(outcome, of: task, from: node) }
      if case .answer(let saga, let answer) = message { try judge(answer, to: saga, from: node) }
    }
  }

  mutating func observeSend(
    of message: SagaMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    sent.append(message)
    if case .book(let saga, let trip) = message { ghosts[saga, default: Ghost()].trip = trip }
    guard case .answer(let saga, let answer) = message else { return }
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
    services[node]?.pending.removeAll { $0.until > journalEnd }
    logs[node]?.pending.removeAll { $0.until > journalEnd }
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
