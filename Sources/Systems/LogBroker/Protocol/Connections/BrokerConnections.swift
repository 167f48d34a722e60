import Determinism
import ProtocolKit

/// A broker's end of its connections.
///
/// As with TCP, a connection delivers a prefix of what was sent on it, in order and once. A request that stays
/// missing resets the connection, and so does a restart of the broker.
struct BrokerConnections: Sendable {
  private struct Peer: Comparable, Sendable {
    let client: NodeID
    let channel: ConnectionID.Channel

    static func < (left: Peer, right: Peer) -> Bool {
      (left.client, left.channel) < (right.client, right.channel)
    }
  }

  private struct Connection: Sendable {
    var id: ConnectionID
    var next: UInt64 = 0
    /// Requests that have overtaken the next one, by sequence.
    var held: SortedMap<UInt64, (request: LogMessage, since: LocalTime)> = SortedMap()
  }

  /// No earlier incarnation of the broker has used this connection number or a higher one.
  private let firstNumber: UInt64
  private var connections: SortedMap<Peer, Connection> = SortedMap()

  init(incarnation: Int) {
    firstNumber = UInt64(incarnation) << 32
  }

  /// Takes in a request, and returns those that are now due, in order.
  mutating func receive(
    _ request: LogMessage, in frame: Frame, from client: NodeID,
    _ effects: inout Effects<LogMessage>
  ) -> [LogMessage] {
    let peer = Peer(client: client, channel: frame.connection.channel)
    var connection = Connection(id: frame.connection)
    connection.id.number = firstNumber
    if let known = connections[peer], known.id.life >= frame.connection.life { connection = known }
    defer { connections[peer] = connection }
    guard frame.connection == connection.id else {
      effects.send(.reset(connection.id), to: client)
      return []
    }
    guard frame.sequence >= connection.next, connection.held[frame.sequence] == nil else {
      return []
    }
    if frame.sequence > connection.next { effects.mark("request-held") }
    connection.held[frame.sequence] = (request, effects.now)
    var due: [LogMessage] = []
    while let first = connection.held[connection.next] {
      due.append(first.request)
      connection.held[connection.next] = nil
      connection.next += 1
    }
    return due
  }

  /// Resets every connection on which a request has waited too long for its predecessor.
  mutating func resetStalled(after patience: Nanoseconds, _ effects: inout Effects<LogMessage>) {
    for (peer, connection) in connections
    where connection.held.values.contains(where: { effects.now - $0.since >= patience }) {
      var id = connection.id
      id.number += 1
      connections[peer] = Connection(id: id)
      effects.mark("connection-reset")
      effects.note("the connection of \(peer.client) is reset after a gap in its requests")
      effects.send(.reset(id), to: peer.client)
    }
  }
}
