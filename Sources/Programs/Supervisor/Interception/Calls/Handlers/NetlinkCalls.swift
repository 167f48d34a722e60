#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The calls on the netlink sockets of a real server, which talk only to the simulated kernel.
struct NetlinkCalls: ServerCallHandler {
  /// The address of a netlink socket, with the layout of Linux's `sockaddr_nl`.
  private struct Address: BitwiseCopyable {
    var family: UInt16 = UInt16(AF_NETLINK)
    var padding: UInt16 = 0
    var port: UInt32 = 0
    var groups: UInt32 = 0

    var bytes: [UInt8] { withUnsafeBytes(of: self) { Array($0) } }
  }

  /// The netlink address of the kernel, from which all messages to a program come.
  static let sender: [UInt8] = Address().bytes
  /// `SOCK_RAW` and `MAX_LINKS`.
  private static let (raw, protocolCount): (Int32, Int32) = (3, 32)

  let call: CallContext

  func create(type: Int32, protocol number: Int32) -> Treatment {
    let kind: Int32 = type & Linux.socketTypeMask
    guard kind == Self.raw || kind == Linux.datagram else { return .failure(ESOCKTNOSUPPORT) }
    guard (0..<Self.protocolCount).contains(number) else { return .failure(EPROTONOSUPPORT) }
    guard number == Netlink.routing || number == Netlink.diagnosis else {
      return kernel.refuse("AF_NETLINK", with: EPROTONOSUPPORT)
    }
    return SocketCalls(call).install(flags: type & ~Linux.socketTypeMask) {
      let socket = Socket(isStream: false, family: AF_NETLINK)
      socket.netlink = Netlink.Binding(protocolNumber: number, type: kind)
      return socket
    }
  }

  func bind(_ socket: Socket, to pointer: Pointer<SocketAddress>) -> Treatment {
    guard let address: Address = thread.read(pointer.cast()) else { return .failure(EFAULT) }
    guard address.family == AF_NETLINK else { return .failure(EINVAL) }
    let error: Int32 = host.stack.bind(
      netlink: socket, to: address.port, for: process.virtualIdentifier)
    if error == 0 { socket.netlink?.groups = address.groups }
    return .failure(error)
  }

  func name(_ socket: Socket, ofPeer: Bool, into buffer: AddressBuffer) -> Treatment {
    var address = Address()
    if !ofPeer, let binding = socket.netlink {
      (address.port, address.groups) = (binding.port, binding.groups)
    }
    return buffer.fill(with: address.bytes, in: thread) ? .answer(0) : .failure(EFAULT)
  }

  func connect(_ socket: Socket, to pointer: Pointer<SocketAddress>) -> Treatment {
    .failure(prepare(socket, toReach: pointer))
  }

  func send(_ transfer: Transfer, from socket: Socket) -> Treatment {
    guard let (bytes, hasMore) = transfer.bytes(in: thread, atMost: socket.sendBuffer) else {
      return .failure(EFAULT)
    }
    let error: Int32 = hasMore ? EMSGSIZE : prepare(socket, toReach: transfer.recipient(in: thread))
    guard error == 0 else { return .failure(error) }
    for name in host.stack.refusals(in: bytes)
    where socket.netlink?.protocolNumber == Netlink.routing {
      _ = deny("netlink \(name)", needing: .administerNetwork, with: EPERM)
    }
    host.stack.answer(
      bytes, of: socket, isPrivileged: UserCalls(call).credentials.can(.administerNetwork))
    kernel.scheduler.noteChange()
    return .answer(bytes.count)
  }

  /// Checks the destination of a netlink socket and binds the socket if need be; returns zero or an errno.
  ///
  /// Only the kernel, or no address, is a valid destination.
  private func prepare(_ socket: Socket, toReach pointer: Pointer<SocketAddress>) -> Int32 {
    if let address: Address = thread.read(pointer.cast()) {
      guard address.family == AF_NETLINK else { return EINVAL }
      guard address.port == 0, address.groups == 0 else { return EPERM }
    }
    guard socket.netlink?.port == 0 else { return 0 }
    return host.stack.bind(netlink: socket, to: 0, for: process.virtualIdentifier)
  }
}
#endif
