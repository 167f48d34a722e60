import Determinism
import ProtocolKit

/// A client's end of its connections: it numbers the requests to each broker.
///
/// It retransmits nothing. The client retries what a reset has cut off as a new request.
struct ClientConnections: Sendable {
  private let isOrdered: Bool
  /// The connection that it assumes until a broker names another.
  private let first: ConnectionID
  private var next: SortedMap<NodeID, Frame> = SortedMap()

  init(_ channel: ConnectionID.Channel, incarnation: Int, isOrdered: Bool) {
    self.isOrdered = isOrdered
    first = ConnectionID(channel: channel, life: UInt64(incarnation), number: 0)
  }

  /// Sends a request behind all earlier ones to that broker, or by itself if connections are unordered.
  mutating func send(
    _ request: LogMessage, to broker: NodeID, _ effects: inout Effects<LogMessage>
  ) {
    guard isOrdered else { return effects.send(request, to: broker) }
    let frame = next[broker] ?? Frame(connection: first, sequence: 0)
    next[broker] = Frame(connection: frame.connection, sequence: frame.sequence + 1)
    if case .produce(let produce) = request {
      effects.observe(.produce(.sent(produce.id, produce.partition, broker: broker)))
    }
    effects.send(.framed(frame, request: request), to: broker)
  }

  /// Moves to the connection that a broker names; false if the reset is stale or for another client.
  mutating func reconnect(to broker: NodeID, on connection: ConnectionID) -> Bool {
    guard connection.channel == first.channel, connection.life == first.life,
      connection.number > next[broker]?.connection.number ?? first.number
    else { return false }
    next[broker] = Frame(connection: connection, sequence: 0)
    return true
  }
}
