import Determinism
import ProtocolKit

/// What one service has, by the steps that it has carried out: its own ledger plays no part in it.
struct ServiceGhost: Sendable {
  /// How much of a stock sagas have taken, and how much of that may be given back.
  struct Tally: Sendable {
    var taken: Int64 = 0
    var pending: Int64 = 0
  }

  /// What it did and is not on its disk yet.
  var unsynced: DurableGhost<SagaDeed> = DurableGhost()
  var tallies: ChunkedMap<StockID, Tally> = ChunkedMap()
  /// The reservations that are on its disk, or have been.
  var reservations: ChunkedMap<SagaID, Reservation> = ChunkedMap()
  /// The stocks that have changed since its ledger was last compared.
  var changed: [StockID] = []

  /// Counts a deed that has reached the disk.
  mutating func count(_ deed: SagaDeed, stock: StockID, amount: Int64) {
    let (taken, pending, state): (Int64, Int64, Reservation.State) =
      switch (deed.kind, deed.task.step.effect) {
      case (.refused, _): (0, 0, .refused)
      case (.closed, _): (0, 0, .compensated)
      case (.tookEffect, _) where deed.task.isCompensation: (-amount, -amount, .compensated)
      case (.tookEffect, .reserves): (amount, amount, .pending)
      case (.tookEffect, .books): (amount, 0, .final)
      case (.tookEffect, .confirms): (0, -amount, .final)
      }
    tallies[stock, default: Tally()].taken += taken
    tallies[stock, default: Tally()].pending += pending
    let before = reservations[deed.task.saga]?.taken ?? 0
    reservations[deed.task.saga] = Reservation(stock: stock, taken: before + taken, state: state)
    changed.append(stock)
  }
}

/// How services are judged.
extension SagaRules {
  /// Judges the ledger of a service, once all that it did is on its disk.
  mutating func judge(_ service: TravelService, at node: NodeID) throws(InvariantViolation) {
    if crashed.contains(node) { try judgeRecovery(of: service, at: node) }
    while let stock = services[node.denseIndex].changed.popLast() {
      let tally = services[node.denseIndex].tallies[stock] ?? ServiceGhost.Tally()
      let (free, pending) = (service.ledger.free(stock), service.ledger.pending(stock))
      try require(
        .addsUp,
        that: free + tally.taken == options.capacity(of: service.kind) && pending == tally.pending,
        otherwise: "goods appeared or vanished",
        detail: """
          stock \(stock.number) of the \(service.kind) service does not add up: it counts \(free) \
          free and \(pending) pending, with \(tally.taken) taken and \(tally.pending) pending
          """)
    }
  }

  mutating func judgeStock(after deed: SagaDeed, at node: NodeID) throws(InvariantViolation) {
    let kind: ServiceKind = deed.task.step.service
    let (stock, amount) = kind.goods(for: SagaOrder(task: deed.task, trip: deed.trip, settled: 0))
    services[node.denseIndex].count(deed, stock: stock, amount: amount)
    let tally = services[node.denseIndex].tallies[stock] ?? ServiceGhost.Tally()
    let free = options.capacity(of: kind) - tally.taken
    try require(
      .notOversold, that: free >= 0, otherwise: "more was taken than there is",
      detail:
        "the \(kind) service oversold stock \(stock.number): \(tally.taken) taken of \(tally.taken + free)"
    )
    guard deed.kind == .refused else { return }
    let obtainable = free + (options.isolation == .semanticLocks ? tally.pending : 0)
    try require(
      .refusalStands, that: obtainable < amount, otherwise: "a step was refused without cause",
      detail: "\(deed.task.words) was refused: it needs \(amount), and \(obtainable) can be had")
  }

  /// A service has every reservation, but those that hold nothing and whose orders it ignores.
  private mutating func judgeRecovery(
    of service: TravelService, at node: NodeID
  ) throws(InvariantViolation) {
    crashed.remove(node)
    for (saga, had) in services[node.denseIndex].reservations {
      let has = service.ledger.reservations[saga]
      let isOver = had.taken == 0 && saga.number < service.ledger.settled[saga.customer] ?? 0
      try require(
        .recoversAll, that: has == had || has == nil && isOver,
        otherwise: "a service restarted without a reservation",
        detail:
          "the \(service.kind) service restarted without its \(had.state) reservation for saga \(saga)"
      )
    }
  }

  /// A reply says what is on the disk of the service.
  mutating func judge(
    _ outcome: OrderOutcome, of task: SagaTask, from node: NodeID
  ) throws(InvariantViolation) {
    let fate = ghosts[task.saga]?.fates[task.step]
    let isTrue =
      switch outcome {
      case .done where !task.isCompensation: fate == .done || fate == .compensated
      case .done, .refused: fate != nil && fate != .done
      case .busy: true
      }
    try require(
      .saidIsDurable, that: isTrue, otherwise: "a service said something that is not on its disk",
      detail: "\(node) reports \(task.words) as \(outcome), which its disk does not show")
  }
}
