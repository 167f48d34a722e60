/// A fault that keeps a node from taking further connections from other nodes.
package struct ConnectionLimit: Hashable, Sendable {
  package enum Denial: Sendable {
    case closed, refused, timeout
  }

  /// A connection that a limit has kept out.
  package struct Hit: Sendable {
    package let client: Endpoint
    package let port: UInt16
    package let denial: Denial
  }

  /// Nil for all ports.
  let port: UInt16?
  let denial: Denial

  package init(port: UInt16?, denial: Denial) {
    self.port = port
    self.denial = denial
  }
}

#if os(Linux)
extension NetworkStack {
  /// Whether the latest limit on a port denies a handshake in a certain way, which then counts as a hit.
  func denies(_ segment: Segment, as denial: ConnectionLimit.Denial) -> Bool {
    let port: UInt16 = segment.destination.port
    guard limits.last(where: { $0.port ?? port == port })?.denial == denial, !isOwn(segment.source)
    else { return false }
    limitHits.append(ConnectionLimit.Hit(client: segment.source, port: port, denial: denial))
    return true
  }
}
#endif
