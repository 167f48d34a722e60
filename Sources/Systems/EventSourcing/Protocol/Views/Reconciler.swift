import Determinism
import ProtocolKit
import Replication

/// A controller that runs one picking job for each open order, by listing a replica of the orders view.
///
/// It never acts on a list older than one that it has acted on. It has no journal, so after a start it takes the
/// store's heads as its minimum version: no view has ever been ahead of them.
struct Reconciler: StateMachine {
  typealias Message = ShopMessage
  typealias Timer = StoreConnection.Timer

  private let id: NodeID
  private let settings: ShopSettings
  private let replicas: Membership
  private var store: StoreConnection
  private var requests: RequestCounter
  private var replica: NodeID
  private var request: RequestID?
  /// The minimum version of a list; nil until the heads are read.
  private var floor: StreamVersions?
  private var jobs: [EventKey] = []

  init(id: NodeID, configuration: ShopSettings, recovery: Recovery) {
    (self.id, settings) = (id, configuration)
    replicas = Membership(configuration.replicas(of: .orders))
    replica = replicas.wrapping(recovery.incarnation)
    store = StoreConnection(id: id, settings: configuration, recovery: recovery)
    requests = RequestCounter(incarnation: recovery.incarnation)
    if settings.defects.contains(.staleList) { floor = StreamVersions(streams: settings.streams) }
  }

  mutating func start(_ effects: inout Effects<Message>) {
    if floor == nil { store.select(StoreTable.heads.all, &effects) }
    effects.note(
      "\(Subject.reconciler(id)) starts without jobs, and "
        + (floor == nil ? "reads the heads" : "with no minimum version for its lists"))
    timerFired(.tick, &effects)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    if case .rows(let rows, _) = store.result(in: message, from: sender, &effects) {
      floor = StreamVersions(values: StreamHead.all(settings.streams, in: rows).map(\.version))
    }
    guard case .view(let answered, let model?) = message, answered == request else { return }
    request = nil
    let isNews = floor != model.versions || jobs.count != model.rows.count
    floor?.include(model.versions)
    let wanted = model.rows.map(\.key)
    let (started, stopped) = (
      wanted.filter { !jobs.contains($0) }, jobs.filter { !wanted.contains($0) }
    )
    jobs = wanted
    effects.mark("orders-reconciled")
    effects.observe(.reconciled(model.versions, jobs: jobs))
    guard isNews else { return }
    effects.note(note(listing: sender, at: model.versions, started: started, stopped: stopped))
  }

  private func note(
    listing replica: NodeID, at versions: StreamVersions, started: [EventKey], stopped: [EventKey]
  ) -> Sentence {
    var note = Sentence(
      "\(id) lists \(replica) at \(versions)", about: [.list(versions)])
    for order in stopped { note = note + "; it stops the job for order \(order)" }
    for order in started { note = note + "; it starts the job for order \(order)" }
    return note
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard timer == .tick else { return store.retry(&effects) }
    effects.setTimer(timer, after: settings.reconcileInterval)
    guard let floor else { return }
    // The last replica was silent or behind.
    if request != nil { replica = replicas.choose(effects.choose()) }
    let next = requests.next()
    request = next
    effects.send(.query(next, floor: floor), to: replica)
  }
}
