#if os(Linux)
import OrreryLinux

/// Which addresses can be reached, and from which.
extension NetworkStack {
  package func isOwn(_ endpoint: Endpoint) -> Bool {
    if let holder = endpoint.holder { return holder == place }
    return endpoint.isLoopback || endpoint.address == address || addresses.has(endpoint.address)
      || endpoint.isPublic && endpoint.address & 0xffff == address & 0xffff && isOfNode(endpoint)
  }

  /// Only a mock has its public address.
  private func isOfNode(_ endpoint: Endpoint) -> Bool {
    guard let node = endpoint.node, node < nodeCount else { return false }
    return !endpoint.isPublic
      || resolver.services.contains { $0.isPublic && $0.nodes.contains(node) }
  }

  /// Nil if the address tells its node.
  private func holder(of remote: Endpoint) -> Int? {
    if !remote.isIPv6, let node = addresses.holder(of: remote.address, seenFrom: place) {
      return node
    }
    guard let findListener, !remote.isOfService, let node = remote.isLoopback ? place : remote.node,
      node < nodeCount
    else { return nil }
    return findListener(node, remote.port)
  }

  /// The two ends of the way to an address, after binding the socket; nil if there is none.
  ///
  /// With `mayLeave`, the default route counts, although nothing lies behind its gateway.
  func route(
    _ socket: Socket, to wanted: Endpoint, mayLeave: Bool = false
  ) -> (from: Endpoint, to: Endpoint)? {
    var (local, remote): (Endpoint, Endpoint) = (socket.local, wanted)
    if remote.address == 0 {
      remote.isIPv6 = remote.isIPv6 && socket.chosenAddress.isIPv6
      remote.address = remote.isIPv6 ? 1 : Endpoint.loopback
    }
    remote.holder = holder(of: remote)
    // A socket of IPv6 that is connected anew may change its family.
    if local.isIPv6 != remote.isIPv6 { local = socket.chosenAddress }
    guard remote.isIPv6 ? local.isIPv6 : !socket.options.isIPv6Only,
      remote.isLoopback || isOfNode(remote) || mayLeave && !remote.isIPv6,
      !local.isLoopback || remote.isLoopback || isOwn(remote), local.address == 0 || isOwn(local),
      socket.local.port != 0 || bindForSending(socket)
    else { return nil }
    if local.address == 0 {
      local.isIPv6 = remote.isIPv6
      local.address = remote.isIPv6 ? 1 : remote.isLoopback ? Endpoint.loopback : address
      if addresses.has(remote.address) { local.address = remote.address }
    }
    if remote.holder != nil || addresses.has(local.address) { local.holder = place }
    return (local.with(port: socket.local.port), remote)
  }
}
#endif
