import Determinism
import Histories
import ProtocolKit
import Replication

/// A read of the application until it is answered or given up.
struct PendingRead: Sendable {
  let request: RequestID
  let key: UInt64
  let store: NodeID
  /// The lease of a cache miss, while the database is asked.
  var lease: UInt64?
}

/// Queries, cache fills and the subscription.
extension Application {
  mutating func beginRead(of key: UInt64, _ effects: inout Effects<Message>) {
    let stores = configuration.stores
    let store = stores[Int(effects.choose().below(UInt64(stores.count)))].node
    let read = PendingRead(request: requests.next(), key: key, store: store)
    operation = .read(read)
    client.invoke("read", key: .integer(Int64(key)), &effects)
    let token = workload.reads == .ownWrites ? tokens[key] : nil
    send(.query(read.request, key: key, after: token ?? WriteToken()), to: [store], &effects)
  }

  mutating func advance(
    _ read: PendingRead, by reply: StoreMessage, _ effects: inout Effects<Message>
  ) {
    guard read.lease == nil else { return }
    if case .answer(read.request, let row, _) = reply {
      finish(read, with: row, &effects)
    } else if case .miss(read.request, let lease) = reply, isLastAnswer(from: read.store) {
      var read = read
      read.lease = lease
      operation = .read(read)
      session.act(&effects) { $0.select(Tables.only(read.key), &$1) }
    }
  }

  mutating func fill(
    for read: PendingRead, from result: DatabaseSession.Result, _ effects: inout Effects<Message>
  ) {
    guard case .rows(let rows, let position) = result, let lease = read.lease else {
      preconditionFailure("a read asks the database only for a row that the cache lacks")
    }
    let row = RowVersion(read.key, version: position, value: rows.first?.values.first)
    effects.note("\(id) reads \(row.words) from the database after a cache miss")
    effects.send(.store(.fill(row, lease: lease)), to: read.store)
    finish(read, with: row, &effects)
  }

  private mutating func finish(
    _ read: PendingRead, with row: RowVersion, _ effects: inout Effects<Message>
  ) {
    effects.observe(.application(.read(row, from: read.store)))
    finish(.ok(row.value.map(Value.integer) ?? .none), &effects)
  }

  mutating func giveUp(_ read: PendingRead, _ effects: inout Effects<Message>) {
    // No store ever reaches a write that a failover has lost.
    if !configuration.database.losesNothing { tokens[read.key] = nil }
    effects.observe(.application(.failedRead(from: read.store)))
    finish(.fail, &effects)
  }

  /// Subscribes, and repeats that: a store forgets its subscribers in a crash, and notifications get lost.
  mutating func subscribe(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.subscribe, after: configuration.tick * 10)
    let (key, store) = configuration.subscription(of: id)
    effects.send(.store(.subscribe(key: key, from: subscribedFrom)), to: store)
  }

  mutating func hear(_ row: RowVersion, from store: NodeID, _ effects: inout Effects<Message>) {
    guard row.version >= subscribedFrom else { return }
    subscribedFrom = row.version + 1
    effects.note("\(id) is notified of \(row.words)")
    effects.observe(.application(.notified(row)))
  }
}

extension PipelineConfiguration {
  /// The key that a client subscribes to, and where.
  func subscription(of client: NodeID) -> (key: UInt64, store: NodeID) {
    let (place, stores) = (clients.place(of: client), materialized)
    return (UInt64(place) % workload.keys, stores[place % stores.count])
  }
}
