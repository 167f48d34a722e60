#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Handles the sockets that failover tools such as keepalived use: raw IPv4 sockets, and packet sockets for gratuitous
/// ARP.
struct RawSocketCalls: ServerCallHandler {
  /// `AF_PACKET` and `SOCK_RAW`.
  static let (packetFamily, raw): (Int32, Int32) = (17, 3)
  /// The IP protocols for which no raw socket is offered, since one would have to see or forge the simulated stack's
  /// packets.
  ///
  /// They are IP itself, ICMP, IGMP, TCP, UDP and `IPPROTO_RAW`.
  private static let ownProtocols: [Int32] = [0, 1, 2, 6, 17, 255]
  /// The protocols that a packet socket may have, `ETH_P_ARP` and `ETH_P_RARP`, in network byte order.
  ///
  /// keepalived asks for the second so as to receive nothing.
  private static let resolutions: [Int32] = [0x0608, 0x3580]

  let call: CallContext

  /// Handles `socket` for a supported raw or packet socket; nil for a socket of another kind.
  func create(family: Int32, type: Int32, protocol number: Int32) -> Treatment? {
    let isPacket: Bool = family == Self.packetFamily && Self.resolutions.contains(number)
    let isRaw: Bool =
      family == AF_INET && type & Linux.socketTypeMask == Self.raw && (0...255).contains(number)
      && !Self.ownProtocols.contains(number)
    guard isPacket || isRaw else { return nil }
    guard UserCalls(call).credentials.can(.rawSockets) else { return .failure(EPERM) }
    return SocketCalls(call).install(flags: type & ~Linux.socketTypeMask) {
      let socket: Socket = Socket(isStream: false, family: family)
      socket.rawProtocol = isRaw ? UInt8(number) : nil
      return socket
    }
  }

  static func handles(_ socket: Socket) -> Bool {
    socket.rawProtocol != nil || socket.family == packetFamily
  }

  /// Handles `setsockopt` on a raw or packet socket; only the TTL and `IP_HDRINCL` are kept, and the others succeed
  /// without effect.
  func setOption(of socket: Socket, level: Int32, name: Int32, to value: Pointer<Int32>)
    -> Treatment
  {
    if level == Linux.ip, [IP_HDRINCL, IP_TTL, IP_MULTICAST_TTL].contains(name),
      let word = thread.read(value)
    {
      socket.options.store([UInt8](words: [word & 0xff]), level: level, name: name)
    }
    return .answer(0)
  }

  func bind(_ socket: Socket, to address: Pointer<SocketAddress>) -> Treatment {
    guard socket.rawProtocol != nil else { return .answer(0) }
    guard let wanted = endpoint(at: address, for: socket, isOfPeer: false) else {
      return .failure(EINVAL)
    }
    guard wanted.address == 0 || wanted.isMulticast || host.stack.isOwn(wanted) else {
      return .failure(EADDRNOTAVAIL)
    }
    socket.local.address = wanted.address
    return .answer(0)
  }

  func send(_ transfer: Transfer, from socket: Socket) -> Treatment {
    guard let (bytes, _) = transfer.bytes(in: thread, atMost: 1 << 16) else {
      return .failure(EFAULT)
    }
    guard socket.rawProtocol != nil else {
      // Nobody answers a request, so a probe for a duplicate address finds none.
      host.stack.addresses.announce()
      return .answer(bytes.count)
    }
    guard
      let remote = endpoint(at: transfer.recipient(in: thread), for: socket, isOfPeer: true)
        ?? socket.peer
    else { return .failure(EDESTADDRREQ) }
    let error: Int32 = host.stack.send(raw: bytes, from: socket, to: remote)
    kernel.scheduler.noteChange()
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }
}
#endif
