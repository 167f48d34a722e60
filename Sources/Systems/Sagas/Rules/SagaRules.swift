import Determinism
import ProtocolKit

/// What must hold among all services and orchestrators, judged by what is on the disks.
struct SagaRules: Invariants, RuleKeeper {
  typealias Machine = SagaCluster

  /// What is known of a step of one saga.
  private enum Fate: Hashable, Sendable {
    case done
    case compensated
    /// It was not done when it was compensated, and must never be.
    case closed
  }

  private struct Ghost: Sendable {
    var fates = SortedMap<SagaStep, Fate>()
    /// What its customer was told.
    var told: BookingAnswer?
  }

  private var ghosts = ChunkedMap<SagaID, Ghost>()
  /// What services did and is not on their disks yet.
  private var pending = SortedMap<NodeID, [SagaDeed]>()
  /// How often each service was judged since its last recount.
  private var skipped = SortedMap<NodeID, Int>()
  var counts = RuleCounts<SagaRule>()
  private let options: SagaOptions

  init(configuration: SagaCluster.Configuration, nodeCount: Int) {
    options = configuration.first.options
  }

  mutating func observe(_ deed: SagaDeed, by node: NodeID) {
    pending[node, default: []].append(deed)
  }

  mutating func observe(
    _ machine: SagaCluster, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    guard let service = machine.rest?.first, let first = pending[node]?.first, first.until <= synced
    else { return }
    var isOversold = false
    while let deed = pending[node]?.first, deed.until <= synced {
      pending[node]?.removeFirst()
      try judge(deed)
      guard let stock = service.ledger.reservations[deed.task.saga]?.stock else { continue }
      if service.ledger.free(stock) < 0 { isOversold = true }
    }
    // A recount takes every reservation. A wrong sum stays wrong, so a large service is recounted less often.
    let count = service.ledger.reservations.count
    skipped[node, default: 0] += 1
    guard isOversold || count <= 256 || skipped[node] ?? 0 > count / 16 else { return }
    skipped[node] = 0
    try judge(service)
  }

  mutating func observeSend(
    of message: SagaMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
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
    pending[node]?.removeAll { $0.until > journalEnd }
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (saga, ghost) in ghosts {
      let done = ghost.fates.filter { $0.value == .done }.map(\.key)
      let missing = SagaStep.allCases.filter { !done.contains($0) }
      try require(
        .endsWhole, that: done.isEmpty || missing.isEmpty, otherwise: "a saga ended half done",
        detail: """
          saga \(saga) ended half done: \(Sentence.list(done.map { "\($0)" })) executed and never \
          compensated, \(Sentence.list(missing.map { "\($0)" })) not in effect
          """)
    }
  }
}

extension SagaRules {
  private mutating func judge(_ deed: SagaDeed) throws(InvariantViolation) {
    let (saga, step) = (deed.task.saga, deed.task.step)
    let fates = ghosts[saga]?.fates ?? SortedMap()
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

  /// Judges what a service has by adding it up anew.
  private mutating func judge(_ service: TravelService) throws(InvariantViolation) {
    var taken = ChunkedMap<StockID, Int64>()
    for reservation in service.ledger.reservations.values {
      taken[reservation.stock, default: 0] += reservation.taken
    }
    for (stock, amount) in taken {
      let free = service.ledger.free(stock)
      try require(
        .notOversold, that: free >= 0, otherwise: "more was taken than there is",
        detail:
          "the \(service.kind) service oversold stock \(stock.number): \(amount) taken of \(amount + free)"
      )
      try require(
        .addsUp, that: free + amount == options.capacity(of: service.kind),
        otherwise: "goods appeared or vanished",
        detail: """
          stock \(stock.number) of the \(service.kind) service does not add up: \(free) free and \
          \(amount) taken
          """)
    }
  }
}
