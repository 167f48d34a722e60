#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Who may have which port.
extension NetworkStack {
  /// Gives a socket a port, any if that is zero; returns an errno, as the other calls do.
  package func bind(_ socket: Socket, to wanted: Endpoint) -> Int32 {
    guard wanted.isIPv6 || !socket.options.isIPv6Only else { return EINVAL }
    guard wanted.address == 0 || isOwn(wanted) || socket.options.bindsAnyAddress && !wanted.isIPv6
    else { return EADDRNOTAVAIL }
    guard socket.local.port == 0 else { return EINVAL }
    if wanted.port == 0 { moveSearchForPort() }
    guard let port = wanted.port == 0 ? freePort(reusing: !socket.isStream) : wanted.port else {
      return EADDRINUSE
    }
    let endpoint: Endpoint = wanted.with(port: port)
    guard !conflicts(socket, at: endpoint) else { return EADDRINUSE }
    socket.local = endpoint
    socket.chosenAddress = wanted
    socket.hasChosenPort = wanted.port != 0
    if wanted.isIPv6, wanted.address != 0 {
      socket.options.store([UInt8](words: [1]), level: Linux.ipv6, name: IPV6_V6ONLY)
    }
    sockets.append(socket)
    return 0
  }

  /// A connection may take a port in TIME_WAIT, as with `tcp_tw_reuse`.
  func bindForSending(_ socket: Socket) -> Bool {
    guard let port = freePort(reusing: true) else { return false }
    socket.local.port = port
    sockets.append(socket)
    return true
  }

  /// Ends the association of a UDP socket with its peer; it keeps only what the program has named.
  package func dissolve(_ socket: Socket) {
    socket.peer = nil
    socket.local = socket.chosenAddress
    if !socket.hasChosenPort { sockets.removeAll { $0 === socket } }
  }

  private func conflicts(_ socket: Socket, at endpoint: Endpoint) -> Bool {
    var claims: [PortClaim] = []
    for other in sockets
    where other !== socket && other.isStream == socket.isStream && other.local.port == endpoint.port
      && (other.hasChosenPort || other.connection == nil)
    {
      claims.append(
        PortClaim(on: other.local, with: other.options, isListening: other.backlog != nil))
    }
    if socket.isStream {
      claims += timeWait.claims(on: endpoint.port, at: now)
      for other in connections
      where other.local.port == endpoint.port && !other.local.isOfService
        && (other.state == .established || other.state == .synSent || other.entersTimeWait)
      {
        claims.append(PortClaim(on: other.local, with: other.options))
      }
    }
    let new = PortClaim(on: endpoint, with: socket.options)
    return claims.contains { $0.excludes(new) }
  }

  /// The next ephemeral port that nothing holds; with `reusing`, TIME_WAIT does not count.
  private func freePort(reusing: Bool) -> UInt16? {
    for _ in Self.ephemeralPorts {
      lastPort =
        Self.ephemeralPorts.contains(lastPort + 1) ? lastPort + 1 : Self.ephemeralPorts.lowerBound
      if !sockets.contains(where: { $0.local.port == lastPort }),
        !connections.contains(where: { $0.local.port == lastPort }),
        reusing || timeWait.claims(on: lastPort, at: now).isEmpty
      {
        return lastPort
      }
    }
    return nil
  }

  /// The socket of the newest instance that matches best; a group with `SO_REUSEPORT` shares by a hash of the sender.
  func receiver(of segment: Segment) -> Socket? {
    let isStream: Bool = segment.kind != .datagram && segment.kind != .unreachable
    let matching: [Socket] = sockets.filter { socket in
      socket.isStream == isStream && socket.covers(segment.destination)
        && (isStream ? socket.backlog != nil : socket.peer ?? segment.source == segment.source)
        && (socket.options.instance == instance || !isOwn(segment.source))
    }
    guard matching.count > 1 else { return matching.first }
    let rank = { (socket: Socket) -> Int in
      let fit: Int = (socket.local.address == 0 ? 0 : 4) + (socket.peer == nil ? 0 : 2)
      return 8 * socket.options.instance + fit + (socket.family == AF_INET ? 1 : 0)
    }
    let highest: Int? = matching.map(rank).max()
    let best: [Socket] = matching.filter { rank($0) == highest }
    guard best.allSatisfy(\.options.sharesPort) else { return best.last }
    let sender: UInt64 = UInt64(segment.source.address) << 16 | UInt64(segment.source.port)
    return randomness.draw(.nodeChoice, 1, sender).element(of: best)
  }

  package func listen(_ socket: Socket, backlog: Int) -> Int32 {
    guard socket.isStream else { return EOPNOTSUPP }
    guard socket.connection == nil else { return EINVAL }
    if socket.local.port == 0, bind(socket, to: socket.local) != 0 { return EADDRINUSE }
    guard socket.backlog != nil || !conflicts(socket, at: socket.local) else { return EADDRINUSE }
    socket.backlog = (0...4_096).contains(backlog) ? backlog : 4_096
    return 0
  }
}
#endif
