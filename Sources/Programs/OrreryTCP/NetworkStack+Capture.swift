#if os(Linux)
import OrreryLinux
package import OrreryCapture

extension NetworkStack {
  /// Nil unless the run is captured, and the ends are on two nodes or a terminator relays for another node.
  package func capturedFlow(from client: Endpoint, to server: Endpoint, token: UInt32?)
    -> CapturedFlow?
  {
    if let capture, let peer = client.relayedClient {
      let outer: Connection? = connections.last { $0.remote == peer && $0.local.isPublic }
      return outer?.dialogue.flow?.plaintext(in: capture)
    }
    guard let capture, let from = client.node, let to = server.node, from != to,
      max(from, to) < nodeCount
    else { return nil }
    return capture.flow(
      CapturedFlow.Key(client: (from, client.port), server: (to, server.port), token: token))
  }
}

extension Connection {
  /// Nil unless the run is captured, and the connection is open and leads to another node.
  package func captured(at now: Int64) -> CapturedWaits.Connection? {
    guard let flow = dialogue.flow, state != .closed, !isLocal else { return nil }
    let silence: Int64? = options.keepAlive.map {
      lastHeard + (options.userTimeout ?? $0.idle + $0.interval * $0.count)
    }
    return (flow.number, (retry.map(limit(of:)) ?? silence).map { max(0, $0 - now) })
  }

  func noteHandshake() {
    if !dialogue.isServer, !isLocal { dialogue.flow?.noteHandshake() }
  }

  func noteReport() {
    if !dialogue.isServer, !isLocal { dialogue.flow?.noteReport() }
  }

  func noteEnd(with error: Int32) {
    if !dialogue.isServer, !isLocal { dialogue.flow?.noteEnd(ofClientWith: error) }
  }
}

extension Middlebox.Order {
  /// Tells the capture, if there is one, which connection it has struck.
  func noteStrike(on connection: Connection?, text: String) {
    connection?.dialogue.flow?.noteStrike(of: fault.entry, isDrop: fault.kind == .drop, text: text)
  }
}
#endif
