#if os(Linux)
import OrreryLinux
import Determinism
import OrreryCapture

/// Losing a reply.
extension Middlebox {
  /// For so long the server notices nothing, so that it can finish a request whose reply it has only begun.
  static let grace: Int64 = 50_000_000
  /// What the server did longer ago was not done for this reply, however long the request has waited.
  private static let memory: Int64 = 100_000_000
  /// How long a fault waits for a first request that is not dull, and for the kind of its choice.
  private static let patience: (dull: Int64, choice: Int64) = (1_000_000_000, 2_500_000_000)

  /// Looks at the replies that the programs have begun in this step, before any of them leaves.
  func inspectReplies(of stack: NetworkStack) {
    for connection in stack.connections where !connection.dialogue.exchanges.isEmpty {
      let exchanges: [Dialogue.Exchange] = connection.dialogue.exchanges
      connection.dialogue.exchanges = []
      // Behind a terminator the proxy loses replies.
      guard passes(connection, of: stack), !isOfTerminator(connection, in: stack) else { continue }
      if connection.dialogue.tls != nil { noteTLS(on: connection) }
      for exchange in exchanges {
        let start: Int64 = max(exchange.time, stack.now - Self.memory)
        let effect: RequestCensus.Effect =
          lastUse.sync >= start
          ? .sync : lastUse.call >= start ? .call : lastUse.write >= start ? .write : .none
        let kind: RequestCensus.Kind = census.add(
          exchange, with: effect, from: connection.remote.node, to: connection.local.port,
          at: stack.now)
        noteAnswer(to: exchange.request, of: kind, on: connection, at: stack.now)
        let place: Int? = orders.firstIndex { order in
          order.fault.kind == .lostReply && !order.hasStruck
            && isTarget(connection, of: order.fault)
            && wants(exchange.request, of: kind, among: census, for: order, at: stack.now)
        }
        if let place { lose(exchange, on: connection, for: place, at: stack.now) }
      }
    }
  }

  private func noteTLS(on connection: Connection) {
    for (place, order) in orders.enumerated()
    where order.fault.needsPlaintext && !order.hasStruck && !order.hasMetTLS
      && isTarget(connection, of: order.fault)
    {
      orders[place].hasMetTLS = true
      let server: String = "\(name(of: connection.local)):\(connection.local.port)"
      let fault: String = order.fault.kind == .lateRequest ? "late-request" : "lost-reply"
      let text: String =
        order.fault.request != nil && [.lostReply, .lateRequest].contains(order.fault.kind)
        ? "the request of a \(fault) cannot match at \(server), which speaks TLS; remove "
          + "request, or turn TLS off there (for a mock, use stands_for)"
        : "HTTP faults cannot hit \(server), which speaks TLS; if that is HTTPS, serve plain "
          + "HTTP there (for a mock, use stands_for)"
      strikes.append(NetworkStrike(kind: .hiddenByTLS, entry: order.fault.entry, text: text))
    }
  }

  /// A fault that has lost its patience takes any reply.
  func wants(
    _ request: LiveRequest, of kind: RequestCensus.Kind, among census: RequestCensus,
    for order: Order,
    at now: Int64
  ) -> Bool {
    let (fault, waited): (ConnectionFault, Int64) = (order.fault, now - (order.since ?? now))
    // A fault that names the client's port is meant for that connection's next reply.
    if fault.pick == 0, let port = fault.port, NetworkStack.ephemeralPorts.contains(port),
      fault.request == nil
    {
      return true
    }
    if let text = fault.request {
      guard request.contains(text) else { return false }
      guard fault.pick != 0 else { return true }
    }
    guard waited < Self.patience.choice else { return true }
    // Now and then a dull request is not what it seems.
    let isFussy: Bool = fault.request == nil && order.draw.purpose(2).below(16) != 1
    if kind.isDull, isFussy || fault.pick == 0 {
      return waited >= Self.patience.dull && census.isAllDull(for: fault)
    }
    return !census.expectsBetter(than: kind, for: fault, at: now)
  }

  /// One pick in four closes the connection in good order, if the client has all earlier replies.
  private func lose(
    _ exchange: Dialogue.Exchange, on connection: Connection, for place: Int, at now: Int64
  ) {
    let isClosed: Bool =
      orders[place].fault.pick != 0 && orders[place].draw.purpose(1).below(4) == 0
      && connection.acknowledged == exchange.place
    orders[place].hasStruck = true
    severances.append(
      Severance(of: connection, by: isClosed ? .fin : .reset, delay: Self.grace, at: now))
    let text: String =
      "\(name(of: connection.local)):\(connection.local.port) answers "
      + exchange.request.shown(masking: secrets)
      + " of \(name(of: connection.remote)), but the reply is "
      + "lost and the connection is \(isClosed ? "closed" : "reset")"
    strikes.append(
      NetworkStrike(kind: .connection(.lostReply), entry: orders[place].fault.entry, text: text))
    orders[place].noteStrike(on: connection, text: text)
  }
}
#endif
