import Determinism
import ProtocolKit

/// A service with limited goods: the money of customers, the seats of flights, or the rooms of a hotel.
///
/// It knows nothing of other services. Each order is one local transaction: check, change and journal
/// record are one step, and the answer waits for the disk. An order that comes again changes nothing.
struct TravelService: StateMachine {
  /// What travels between the nodes.
  typealias Message = SagaMessage
  /// Nothing to wait for.
  typealias Timer = NoTimer

  /// What all services are told.
  struct Configuration: Sendable {
    /// What each node has to give.
    let kinds: [(node: NodeID, kind: ServiceKind)]
    /// How much it has, and who may see what is pending.
    let options: SagaOptions

    /// What a node has to give; one that is no service traps.
    func kind(of node: NodeID) -> ServiceKind {
      guard let found = kinds.first(where: { $0.node == node }) else {
        preconditionFailure("\(node) is no service")
      }
      return found.kind
    }
  }

  let kind: ServiceKind
  private let options: SagaOptions
  private(set) var ledger: ServiceLedger
  private var gate = PromiseGate<Message>()
  private var tidying: JournalTidying

  /// Creates a service from what survived in its journal.
  init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    kind = configuration.kind(of: id)
    options = configuration.options
    ledger = ServiceLedger(capacity: options.capacity(of: kind))
    tidying = JournalTidying(recovery, every: options.snapshotEvery)
    try recovery.replay(ServiceRecord.self) { record, _ in
      ledger.apply(record)
      return nil
    }
  }

  /// Brings to the disk what an earlier life wrote; nothing is answered on its strength before.
  mutating func start(_ effects: inout Effects<Message>) {
    if effects.journalEnd > .start { effects.syncJournal() }
  }

  /// Carries out an order, or tells who has reservations.
  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .order(let order): serve(order, for: sender, &effects)
    case .look(let id, let day):
      let holders = ledger.holders(
        of: StockID(day), countingPending: options.isolation == .none)
      gate.promise(.passengers(id, holders), to: sender, &effects)
    case .book, .answer, .outcome, .passengers: preconditionFailure("services get orders")
    }
  }

  /// Lets the answers go whose records are on the disk.
  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    gate.open(through: position, &effects)
    tidying.synced(position, &effects)
  }
}

/// One order.
extension TravelService {
  private mutating func serve(
    _ order: SagaOrder, for sender: NodeID, _ effects: inout Effects<Message>
  ) {
    let saga = order.task.saga
    // A copy that the network kept for so long that no orchestrator waits for it; what it meant may be forgotten.
    guard saga.number >= ledger.settled[saga.customer] ?? 0 else { return }
    ledger.apply(.settled(saga.customer, below: order.settled))
    let outcome = order.task.isCompensation ? compensate(order, &effects) : perform(order, &effects)
    gate.promise(.outcome(order.task, outcome), to: sender, &effects)
    guard tidying.isDue(for: ledger.reservations.count, at: effects.journalEnd) else { return }
    tidying.rewrite(ledger.tidy(), &effects)
  }

  private mutating func perform(
    _ order: SagaOrder, _ effects: inout Effects<Message>
  ) -> OrderOutcome {
    let known = ledger.reservations[order.task.saga]
    switch (order.task.step.effect, known?.state) {
    case (.confirms, .pending):
      change(order, to: .final, taken: known?.taken ?? 0, &effects)
      return .done
    case (.confirms, .final): return .done
    case (.confirms, _): return .refused
    case (_, nil): return take(order, &effects)
    case (_, .pending), (_, .final):
      if options.defects.contains(.stepNotIdempotent) { return take(order, &effects) }
      return .done
    case (_, .compensated) where options.defects.contains(.noTombstone):
      return take(order, &effects)
    case (_, .compensated):
      effects.mark("late-step-refused")
      effects.note(
        "the \(kind) service refuses \(order.task.words), which it has on record as compensated")
      return .refused
    case (_, .refused): return .refused
    }
  }

  private mutating func take(
    _ order: SagaOrder, _ effects: inout Effects<Message>
  ) -> OrderOutcome {
    let (stock, amount) = kind.goods(for: order)
    let free = ledger.free(stock)
    if free < amount, options.isolation == .semanticLocks, free + ledger.pending(stock) >= amount {
      effects.mark("reservation-awaited")
      effects.note(
        "\(order.task.words) waits: pending sagas have reserved the remaining \(kind.goods)")
      return .busy
    }
    let already = ledger.reservations[order.task.saga]?.taken ?? 0
    guard free >= amount else {
      effects.mark("sold-out")
      effects.note("the \(kind) service refuses \(order.task.words): no \(kind.goods) left")
      change(order, to: .refused, taken: already, &effects)
      return .refused
    }
    change(
      order, to: order.task.step.effect == .books ? .final : .pending, taken: already + amount,
      &effects)
    return .done
  }

  private mutating func compensate(
    _ order: SagaOrder, _ effects: inout Effects<Message>
  ) -> OrderOutcome {
    let (_, amount) = kind.goods(for: order)
    let known = ledger.reservations[order.task.saga]
    switch known?.state {
    case .pending, .final:
      change(order, to: .compensated, taken: (known?.taken ?? 0) - amount, &effects)
    case nil where options.defects.contains(.compensatesNothing):
      change(order, to: .compensated, taken: -amount, &effects)
    case .compensated where options.defects.contains(.compensationNotIdempotent):
      change(order, to: .compensated, taken: (known?.taken ?? 0) - amount, &effects)
    case nil:
      effects.mark("compensated-before-step")
      effects.note(
        "the \(kind) service has nothing to undo for \(order.task.words), and records the step as compensated"
      )
      change(order, to: .compensated, taken: 0, isEffective: false, &effects)
    case .compensated, .refused: break
    }
    return .done
  }

  /// Writes what the saga has from now on, and tells rules.
  private mutating func change(
    _ order: SagaOrder, to state: Reservation.State, taken: Int64, isEffective: Bool = true,
    _ effects: inout Effects<Message>
  ) {
    let (stock, _) = kind.goods(for: order)
    if isEffective, state != .refused {
      effects.note(
        """
        the \(kind) service executes \(order.task.words); the saga's reservation goes from \
        \(ledger.reservations[order.task.saga].map { "\($0.state) (\($0.taken))" } ?? "none") to \
        \(state) (\(taken))
        """)
    }
    let record = ServiceRecord.reservation(
      order.task.saga, Reservation(stock: stock, taken: taken, state: state))
    ledger.apply(record)
    effects.append(record)
    effects.syncJournal()
    let result: SagaDeed.Kind = state == .refused ? .refused : isEffective ? .tookEffect : .closed
    effects.observe(
      .served(SagaDeed(task: order.task, trip: order.trip, kind: result, until: effects.journalEnd))
    )
  }
}

extension ServiceKind {
  /// What an order is about at this service, and how much of it.
  func goods(for order: SagaOrder) -> (stock: StockID, amount: Int64) {
    switch self {
    case .payment: (StockID(UInt64(order.task.saga.customer.index)), order.trip.price)
    case .flight, .hotel: (StockID(order.trip.day), 1)
    }
  }
}
