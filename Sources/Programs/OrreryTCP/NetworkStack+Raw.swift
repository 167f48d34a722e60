#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Raw sockets of IPv4 for protocols that the stack does not speak itself, such as VRRP.
///
/// Every one is a member of all multicast groups, and has no filter.
extension NetworkStack {
  private static let headerSize: Int = 20

  /// Returns an errno.
  package func send(raw bytes: [UInt8], from socket: Socket, to remote: Endpoint) -> Int32 {
    guard let number = socket.rawProtocol else { preconditionFailure("the socket is raw") }
    let hasHeader: Bool = socket.options.number(Linux.ip, IP_HDRINCL) != 0
    guard !hasHeader || bytes.count >= Self.headerSize else { return EINVAL }
    let packet: [UInt8] = completing(
      hasHeader ? bytes : header(of: number, from: socket, to: remote) + bytes)
    guard packet.count <= (hasHeader ? Int(ethernet.largestPacket) : 65_535) else {
      return EMSGSIZE
    }
    var target: Endpoint = remote
    target.holder = addresses.holder(of: remote.address, seenFrom: place)
    guard remote.isMulticast || isOwn(target) || target.node ?? .max < nodeCount else {
      return ENETUNREACH
    }
    let source: Endpoint = Endpoint(address: address, port: UInt16(packet[9]))
    emit(
      (remote.isMulticast ? otherNodes : [target]).map {
        Segment(
          kind: .raw, source: source, destination: $0.with(port: source.port), payload: packet)
      })
    return 0
  }

  private func header(of number: UInt8, from socket: Socket, to remote: Endpoint) -> [UInt8] {
    let hops: UInt8 = UInt8(
      clamping: socket.options.number(Linux.ip, remote.isMulticast ? IP_MULTICAST_TTL : IP_TTL))
    let own: UInt32 = socket.local.isMulticast ? 0 : socket.local.address
    return [0x45, 0, 0, 0, 0, 0, 0x40, 0, hops, number, 0, 0]
      + [own, remote.address].flatMap { [UInt8](integer: $0.bigEndian) }
  }

  /// Fills in what Linux does: the length, the checksum, and a source of zero.
  private func completing(_ given: [UInt8]) -> [UInt8] {
    var packet: [UInt8] = given
    packet[2..<4] = [UInt8](integer: UInt16(truncatingIfNeeded: given.count).bigEndian)[...]
    packet[10..<12] = [0, 0]
    if packet.integer(UInt32.self, at: 12) == 0 {
      packet[12..<16] = [UInt8](integer: address.bigEndian)[...]
    }
    let size: Int = min(max(Self.headerSize, Int(packet[0] & 15) * 4), packet.count)
    return PacketCapture.checksummed(Array(packet[..<size]), at: 10) + packet[size...]
  }

  func deliver(raw segment: Segment) {
    let end = { (offset: Int) -> Endpoint in
      Endpoint(address: segment.payload.integer(UInt32.self, at: offset).bigEndian, port: 0)
    }
    let packet: Segment = Segment(
      kind: .datagram, source: end(12), destination: end(16), payload: segment.payload)
    for socket in openSockets
    where socket.rawProtocol.map({ UInt16($0) }) == segment.source.port
      && [0, packet.destination.address].contains(socket.local.address)
    {
      socket.add(packet)
      noteChange()
    }
  }
}
#endif
