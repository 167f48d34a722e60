#if os(Linux)
import OrreryBase
import OrreryLinux
import Determinism
import OrreryCapture

/// Resetting a connection, and forgetting one.
extension Middlebox {
  /// A connection is idle once no data has passed for so long.
  private static let idleTime: Int64 = 200_000_000

  /// Strikes one of the established connections; false if there is none.
  func breakConnection(of stack: NetworkStack, for order: Order) -> Bool {
    let open: [Connection] = stack.connections.filter {
      $0.state == .established && !$0.hasFin && !$0.isWriteShut && passes($0, of: stack)
        && isTarget($0, of: order.fault)
    }
    guard !open.isEmpty else { return false }
    let connection: Connection = choose(among: open, by: order.draw, at: stack.now)
    let isReset: Bool = order.fault.kind == .reset
    if isReset {
      severances.append(Severance(of: connection, by: .reset, delay: 0, at: stack.now))
    } else {
      forgotten.append(Flow(of: connection))
    }
    let fate: String = isReset ? "is reset" : "is silently dropped"
    let text: String = "\(words(for: connection)) \(fate)\(circumstances(of: connection))"
    strikes.append(
      NetworkStrike(kind: .connection(order.fault.kind), entry: order.fault.entry, text: text))
    order.noteStrike(on: connection, text: text)
    return true
  }

  /// Two picks in five favour idle connections, and two busy ones.
  ///
  /// Those with the same peer, port and last request count as one, so that a pool does not hide a subscription.
  private func choose(among open: [Connection], by draw: Draw, at now: Int64) -> Connection {
    let taste: UInt64 = draw.purpose(1).below(5)
    let favoured: [Connection] = open.filter { connection in
      let isIdle: Bool =
        now - max(connection.lastData.sent, connection.lastData.received) >= Self.idleTime
      return taste < 2 ? isIdle || connection.dialogue.awaitsReply : taste == 4 || !isIdle
    }
    let candidates: [Connection] = favoured.isEmpty ? open : favoured
    let uses: [String] = candidates.map { connection in
      let server: Endpoint = connection.dialogue.isServer ? connection.local : connection.remote
      let family: String = connection.dialogue.lastRequest?.summary.family ?? ""
      return "\(connection.remote.address) \(server) \(family)"
    }
    let distinct: [String] = uses.withoutRepeats
    let use: String = distinct[Int(draw.purpose(2).below(UInt64(distinct.count)))]
    let alike: [Connection] = zip(candidates, uses).filter { $1 == use }.map(\.0)
    return alike[Int(draw.purpose(3).below(UInt64(alike.count)))]
  }

  private func words(for connection: Connection) -> String {
    let (client, server): (Endpoint, Endpoint) =
      connection.dialogue.isServer
      ? (connection.remote, connection.local) : (connection.local, connection.remote)
    return "the connection from \(name(of: client)):\(client.port) to "
      + "\(name(of: server)):\(server.port)"
  }

  private func circumstances(of connection: Connection) -> String {
    guard let request = connection.dialogue.lastRequest else { return "" }
    let when: String = connection.dialogue.awaitsReply ? "before a reply to" : "after"
    return " \(when) \(request.shown(masking: secrets))"
  }
}
#endif
