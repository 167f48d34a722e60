import Determinism
import ProtocolKit
import Replication

/// A node's session with the event store, with the timer that retries its request.
struct StoreConnection: Sendable {
  /// The timers of every node that has a connection.
  enum Timer: UInt64, Sendable {
    /// Time to ask the database again.
    case retry = 1
    /// Time for the node's own periodic work.
    case tick
    /// Time for a projector to store its view.
    case checkpoint
    /// Time for a projector to rebuild its view.
    case rebuild
  }

  private let retryInterval: Nanoseconds
  private var session: Embedded<DatabaseLink<DatabaseSession, ShopMessage>>

  init(id: NodeID, settings: ShopSettings, recovery: Recovery) {
    retryInterval = settings.retryInterval
    session = Embedded(
      DatabaseSession(
        id: id, configuration: .init(servers: settings.servers, timeout: settings.requestTimeout),
        recovery: recovery))
  }

  var isBusy: Bool { session.inner.isBusy }

  mutating func select(
    _ keys: Range<UInt64>, limit: Int = 1_000_000, _ effects: inout Effects<ShopMessage>
  ) {
    session.act(&effects) { $0.select(keys, limit: limit, &$1) }
    effects.setTimer(Timer.retry, after: retryInterval)
  }

  mutating func commit(_ transaction: DatabaseTransaction, _ effects: inout Effects<ShopMessage>) {
    session.act(&effects) { $0.commit(transaction, &$1) }
    effects.setTimer(Timer.retry, after: retryInterval)
  }

  mutating func abandon(_ effects: inout Effects<ShopMessage>) {
    session.act(&effects) { session, _ in session.abandon() }
    effects.cancelTimer(Timer.retry)
  }

  mutating func retry(_ effects: inout Effects<ShopMessage>) {
    session.act(&effects) { $0.retry(&$1) }
    effects.setTimer(Timer.retry, after: retryInterval)
  }

  /// The result of the request in flight, if this message brings it.
  mutating func result(
    in message: ShopMessage, from sender: NodeID, _ effects: inout Effects<ShopMessage>
  ) -> DatabaseSession.Result? {
    guard case .database(let message) = message, isBusy else { return nil }
    let result = session.act(&effects) { session, sink in
      session.receive(message, from: sender, &sink)
      return session.takeResult()
    }
    if result != nil { effects.cancelTimer(Timer.retry) }
    return result
  }
}
