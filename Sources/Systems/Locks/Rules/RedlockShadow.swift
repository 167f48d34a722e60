import Determinism
import ProtocolKit

/// What a Redlock store must hold and answer, given the commands that it took and its restarts.
struct RedlockShadow: Sendable {
  typealias Keys = SortedMap<LockName, RedlockStore.Key>

  /// A reply that is due, and the record that it must wait for.
  struct Response: Sendable {
    let client: NodeID
    let id: RequestID
    let isDone: Bool
    let until: JournalPosition
  }

  private(set) var keys: Keys = SortedMap()
  private var durable: Keys = SortedMap()
  private var unsynced: DurableGhost<(lock: LockName, key: RedlockStore.Key?)> = DurableGhost()
  private var owed: [Response] = []
  private var hasStarted: Bool = false
  /// When it last came back, on its monotonic clock; nil in its first life.
  private(set) var restartedAt: LocalTime?

  mutating func start(at now: LocalTime) {
    (restartedAt, hasStarted) = (hasStarted ? now : nil, true)
  }

  /// Carries out the command of a step; a persistent store writes one record for a change.
  mutating func take(_ step: MachineStep<RedlockMessage>, isPersistent: Bool) {
    guard case .message(.store(let request), let client) = step.input else { return }
    let earlier = keys[request.lock]
    var isDone = earlier?.value == request.value
    switch request.action {
    case .set(let timeToLive):
      guard !isDone, earlier?.end ?? step.wallClock <= step.wallClock else { break }
      keys[request.lock] = .init(value: request.value, end: step.wallClock + timeToLive)
      isDone = true
    case .delete: if isDone { keys[request.lock] = nil }
    }
    var until: JournalPosition = step.journalEnd
    if isPersistent, keys[request.lock] != earlier {
      until = JournalPosition(until.count + 1)
      unsynced.write((request.lock, keys[request.lock]), at: until)
    }
    owed.append(Response(client: client, id: request.id, isDone: isDone, until: until))
  }

  mutating func takeResponse(to client: NodeID, id: RequestID) -> Response? {
    guard let place = owed.firstIndex(where: { $0.client == client && $0.id == id }) else {
      return nil
    }
    return owed.remove(at: place)
  }

  mutating func sync(through synced: JournalPosition) {
    while let (lock, key) = unsynced.takeDurable(through: synced) { durable[lock] = key }
  }

  /// Takes back what did not survive a crash.
  mutating func keep(through journalEnd: JournalPosition) {
    unsynced.crash(journalEnd: journalEnd)
    (keys, owed) = (durable, [])
    for (change, _) in unsynced.pending { keys[change.lock] = change.key }
  }

  mutating func wipe() {
    durable.removeAll()
    keep(through: .start)
  }
}
