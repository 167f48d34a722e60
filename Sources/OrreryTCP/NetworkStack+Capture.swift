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
#endif
