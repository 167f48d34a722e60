#if os(Linux)
/// Ports of loopback that lead to another node; the program that connects sees loopback.
extension NetworkStack {
  package func connect(_ socket: Socket, to target: Endpoint, publishedAt wanted: Endpoint) -> Int32
  {
    if socket.local.isLoopback, !socket.local.isIPv6 { socket.local.address = 0 }
    let error: Int32 = connect(socket, to: target)
    socket.connection?.published = wanted.address == 0 ? wanted.onLoopback(at: wanted.port) : wanted
    socket.connection.map(push)
    return error
  }
}

extension Socket {
  /// What `getsockname` says.
  package var ownName: Endpoint { connection?.published?.onLoopback(at: local.port) ?? local }

  /// What `getpeername` says.
  package var peerName: Endpoint? {
    guard let connection, connection.state == .established else { return peer }
    return connection.published ?? connection.remote
  }
}

extension Endpoint {
  fileprivate func onLoopback(at port: UInt16) -> Endpoint {
    Endpoint(address: isIPv6 ? 1 : Self.loopback, port: port, isIPv6: isIPv6)
  }
}
#endif
