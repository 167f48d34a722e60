#if os(Linux)
import OrreryPlatform

/// UDP.
extension NetworkStack {
  package func send(
    _ payload: [UInt8], from socket: Socket, to wanted: Endpoint,
    with header: DatagramHeader = DatagramHeader()
  ) -> Int32 {
    guard let (usual, remote) = route(socket, to: wanted) else { return ENETUNREACH }
    var local: Endpoint = usual
    if let source = header.source, !remote.isIPv6 { local.address = source }
    guard local.isLoopback ? isOwn(remote) : header.source == nil || isOwn(local) else {
      return EINVAL
    }
    guard
      isOwn(remote) || !socket.options.forbidsFragments
        || payload.count + 28 <= ethernet.largestPacket
    else { return EMSGSIZE }
    var datagram = Segment(kind: .datagram, source: local, destination: remote, payload: payload)
    datagram.hops = header.hops
    datagram.trafficClass = header.trafficClass
    emit([datagram])
    socket.wakeUps.output += 1
    return 0
  }

  func deliver(datagram: Segment) {
    guard datagram.destination != Resolver.endpoint else {
      guard let answer = resolver.answer(datagram) else { return }
      attempts.note(answerToLookup: answer.payload, at: now)
      return emit([answer])
    }
    let socket: Socket? = receiver(of: datagram)
    if datagram.kind == .unreachable {
      if socket?.peer != nil { socket?.fail(with: ECONNREFUSED) }
    } else if let socket {
      socket.add(datagram)
    } else {
      noteRejection(of: datagram)
      emit([datagram.answered(with: .unreachable)])
    }
  }
}
#endif
