import Determinism
import ProtocolKit

/// What a Redlock store must hold and answer, given the commands that it took and its restarts.
struct RedlockShadow: Sendable {
  private typealias Keys = SortedMap<LockName, RedlockStore.Key>

  private struct Change: Sendable {
    let lock: LockName
    let key: RedlockStore.Key?
    let until: JournalPosition
  }

  private struct Response: Sendable {
    let client: NodeID
    let id: RequestID
    let isDone: Bool
    var until: JournalPosition = .start
  }

  private var keys: Keys = SortedMap()
  private var durable: Keys = SortedMap()
  private var unsynced: [Change] = []
  /// The responses that are due, in order, and those of the event that is being judged.
  private var owed: [Response] = []
  private var sent: [Response] = []
  /// Whether it has lost its keys and was not seen since.
  var hasForgotten: Bool = false
  /// When it came back without its keys, on its monotonic clock.
  var restartedAt: LocalTime?

  mutating func take(_ command: StoreCommand, isPersistent: Bool) {
    let (request, earlier) = (command.request, keys[command.request.lock])
    var isDone = earlier?.value == request.value
    switch request.action {
    case .set(let timeToLive):
      guard !isDone, earlier?.end ?? command.wallClock <= command.wallClock else { break }
      keys[request.lock] = .init(value: request.value, end: command.wallClock + timeToLive)
      isDone = true
    case .delete: if isDone { keys[request.lock] = nil }
    }
    if isPersistent, keys[request.lock] != earlier {
      unsynced.append(Change(lock: request.lock, key: keys[request.lock], until: command.until))
    }
    owed.append(
      Response(client: command.client, id: request.id, isDone: isDone, until: command.until))
  }

  mutating func respond(to client: NodeID, id: RequestID, isDone: Bool) {
    sent.append(Response(client: client, id: id, isDone: isDone))
  }

  /// Takes back what did not survive a crash.
  mutating func keep(through journalEnd: JournalPosition) {
    unsynced.removeAll { $0.until > journalEnd }
    (keys, owed, sent) = (durable, [], [])
    for change in unsynced { keys[change.lock] = change.key }
  }

  mutating func judge(
    _ store: RedlockStore, at node: NodeID, synced: JournalPosition,
    _ counts: inout RuleCounts<RedlockRule>
  ) throws(InvariantViolation) {
    while let change = unsynced.first, change.until <= synced {
      durable[change.lock] = change.key
      unsynced.removeFirst()
    }
    counts[.contents] += 1
    guard keys.keys == store.keys.keys, keys.values == store.keys.values else {
      throw RedlockRule.contents.broken(
        "a store does not hold what its commands left",
        detail: "\(node) has other keys, values or expiry times than its commands left")
    }
    defer { sent.removeAll(keepingCapacity: true) }
    for response in sent {
      counts[.response] += 1
      let place = owed.firstIndex { $0.client == response.client && $0.id == response.id }
      guard let due = place.map({ owed.remove(at: $0) }), due.isDone == response.isDone else {
        throw RedlockRule.response.broken(
          "a store misreported what a command did",
          detail: "\(node) gave \(response.client) a wrong reply to request \(response.id.number)")
      }
      guard due.isDone, due.until > synced else { continue }
      throw RedlockRule.response.broken(
        "a store acknowledged a command before it was on the disk",
        detail: "\(node) acknowledged request \(due.id.number) of \(due.client) before its fsync")
    }
  }
}
