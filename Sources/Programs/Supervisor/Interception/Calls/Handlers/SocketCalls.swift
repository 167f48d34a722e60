#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The calls that create, name and connect the sockets of a real server.
///
/// Unix sockets are real, and only those that the node has made can be reached.
struct SocketCalls: ServerCallHandler {
  let call: CallContext

  /// The names under which unsupported address families are reported; rarer ones are reported by number.
  private static let families: [Int32: String] = [
    17: "AF_PACKET", 38: "AF_ALG", 40: "AF_VSOCK",
  ]
  /// The names under which unsupported IP protocols are reported, by protocol number.
  private static let protocols: [Int32: String] = [
    1: "IPPROTO_ICMP", 58: "IPPROTO_ICMP", 132: "IPPROTO_SCTP", 136: "IPPROTO_UDPLITE",
    262: "IPPROTO_MPTCP",
  ]
  /// `AF_MAX`; `SOCK_RAW`, `SOCK_SEQPACKET` and `SOCK_PACKET`.
  private static let (familyCount, raw, sequenced, packet): (Int32, Int32, Int32, Int32) = (
    46, 3, 5, 10
  )

  func create(family: Int32, type: Int32, protocol number: Int32) -> Treatment {
    guard family != AF_UNIX else { return .execute }
    guard (1..<Self.familyCount).contains(family) else { return .failure(EAFNOSUPPORT) }
    guard family != AF_NETLINK else {
      return NetlinkCalls(call).create(type: type, protocol: number)
    }
    if let raw = RawSocketCalls(call).create(family: family, type: type, protocol: number) {
      return raw
    }
    guard family == AF_INET || family == AF_INET6 else {
      return kernel.refuse(Self.families[family] ?? "AF_\(family)", with: EAFNOSUPPORT)
    }
    let kind: Int32 = type & Linux.socketTypeMask
    switch kind {
    case Linux.stream, Linux.datagram: break
    case Self.raw, Self.packet: return kernel.refuse("SOCK_RAW", with: EPERM)
    case Self.sequenced: return kernel.refuse("IPPROTO_SCTP", with: ESOCKTNOSUPPORT)
    default: return .failure(kind > Self.packet ? EINVAL : ESOCKTNOSUPPORT)
    }
    guard number == 0 || number == (kind == Linux.stream ? Linux.tcp : Linux.udp) else {
      return Self.protocols[number].map { kernel.refuse($0, with: EPROTONOSUPPORT) }
        ?? .failure(EPROTONOSUPPORT)
    }
    return install(flags: type & ~Linux.socketTypeMask) {
      Socket(isStream: kind == Linux.stream, family: family)
    }
  }

  /// Creates a simulated socket, by making the program create an unconnected Unix socket whose descriptor stands for
  /// it.
  func install(flags: Int32, make: @escaping () -> Socket) -> Treatment {
    let arguments: [Int: Int] = [0: Int(AF_UNIX), 1: Int(Linux.stream | flags), 2: 0]
    return .rewrite(call: .socket, arguments: arguments) { number in
      guard number >= 0 else { return number }
      let file = SocketFile(make(), in: host.stack, isBlocking: flags & O_NONBLOCK == 0)
      (file.socket.user, process.files[Int32(number)]) = (host.user, file)
      return number
    }
  }

  func bind(_ number: Int32, to address: Pointer<SocketAddress>) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else {
      return NameCalls(call).bind(to: address.cast(), length: call[2])
    }
    guard file.socket.netlink == nil else {
      return NetlinkCalls(call).bind(file.socket, to: address)
    }
    if RawSocketCalls.handles(file.socket) {
      return RawSocketCalls(call).bind(file.socket, to: address)
    }
    guard let endpoint = endpoint(at: address, for: file.socket, isOfPeer: false) else {
      return rejection(of: address, by: file.socket)
    }
    if endpoint.isMulticast || endpoint.isBroadcast {
      let name: String = endpoint.isMulticast ? "IP_MULTICAST" : "SO_BROADCAST"
      return kernel.refuse(name, with: EADDRNOTAVAIL)
    }
    noteUse(of: file.socket, for: .binding)
    return .failure(host.stack.bind(file.socket, to: endpoint))
  }

  func listen(on number: Int32, backlog: Int32) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else {
      if let copy = try? process.copy(of: number) {
        kernel.files.record(of: copy.status.inode).backlog = backlog
      }
      return executeChange()
    }
    noteUse(of: file.socket, for: .binding)
    return .failure(host.stack.listen(file.socket, backlog: Int(backlog)))
  }

  /// Handles `getsockname` and `getpeername`.
  func name(_ number: Int32, ofPeer: Bool, into buffer: AddressBuffer) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else { return executeChange() }
    guard socket.netlink == nil else {
      return NetlinkCalls(call).name(socket, ofPeer: ofPeer, into: buffer)
    }
    guard let name = ofPeer ? socket.peerName : socket.ownName else { return .failure(ENOTCONN) }
    return buffer.fill(with: name.socketAddress(in: socket.family), in: thread)
      ? .answer(0) : .failure(EFAULT)
  }

  /// Whether an address names a Unix socket of the real machine and not of the simulated node; those lie on read-only
  /// mounts.
  func isForeign(_ address: Pointer<SocketAddress>) -> Bool {
    guard !address.isNull, thread.read(address.field(\.family)) == UInt16(AF_UNIX),
      let path = thread.string(at: address.field(\.port).cast()), !path.isEmpty,
      let found = kernel.view.open(kernel.view.whole(path, for: thread)),
      host.file(found.status) == nil
    else { return false }
    var status = statvfs()
    return fstatvfs(found.number, &status) != 0 || status.f_flag & UInt(ST_RDONLY) != 0
  }

  func connect(_ number: Int32, to address: Pointer<SocketAddress>) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else {
      return isForeign(address) ? .failure(ECONNREFUSED) : executeChange()
    }
    let socket: Socket = file.socket
    guard socket.netlink == nil else { return NetlinkCalls(call).connect(socket, to: address) }
    if thread.read(address.field(\.family)) == UInt16(AF_UNSPEC) { return disconnect(file) }
    guard socket.backlog == nil, socket.connection == nil || socket.isConnecting else {
      return .failure(EISCONN)
    }
    guard let connection = socket.connection else {
      guard let endpoint = endpoint(at: address, for: socket, isOfPeer: true) else {
        return rejection(of: address, by: socket)
      }
      if let refusal = refusal(toReach: endpoint, from: socket) { return refusal }
      guard clock.maySend else { return .postpone }
      noteUse(of: socket, for: .binding)
      let error: Int32 =
        forwarded(endpoint, in: file.stack).map {
          file.stack.connect(socket, to: $0, publishedAt: endpoint)
        } ?? file.stack.connect(socket, to: endpoint)
      kernel.scheduler.noteChange()
      guard error == 0, socket.isStream else { return .failure(error) }
      return file.isBlocking ? connect(number, to: address) : .failure(EINPROGRESS)
    }
    guard connection.state != .synSent else {
      guard file.isBlocking else { return .failure(EALREADY) }
      return wait(on: file, atMost: SO_SNDTIMEO) ?? .failure(EINPROGRESS)
    }
    socket.isConnecting = false
    guard connection.state == .closed, !connection.hasFin else { return .answer(0) }
    let error: Int32 = socket.takeError()
    file.stack.disconnect(socket)
    return .failure(error == 0 ? ECONNABORTED : error)
  }

  /// Returns the endpoint on another node to which a loopback port is forwarded, as Docker publishes ports.
  ///
  /// The result is nil if the port is not forwarded, or if this node itself listens on it.
  private func forwarded(_ endpoint: Endpoint, in stack: NetworkStack) -> Endpoint? {
    guard let forward = host.layout.forwards.first(where: { $0.port == endpoint.port }),
      endpoint.isLoopback || endpoint.address == 0, !endpoint.isOfService,
      !stack.isListening(on: endpoint.port)
    else { return nil }
    return forward.target
  }

  private func disconnect(_ file: SocketFile) -> Treatment {
    if !file.socket.isStream { file.stack.dissolve(file.socket) }
    if file.socket.backlog != nil { file.stack.stopListening(file.socket) }
    file.stack.disconnect(file.socket)
    kernel.scheduler.noteChange()
    return .answer(0)
  }

  func accept(on number: Int32, naming peer: AddressBuffer, flags: Int32) -> Treatment {
    guard let socketFile = simulated(SocketFile.self, number) else {
      guard let copy = (file(number) as? StreamFile)?.copy, copy.ready(for: POLLIN) == 0,
        copy.isBlocking, copy.isListening
      else { return executeChange() }
      return wait(atMost: copy.timeout(SO_RCVTIMEO)) ?? .failure(EAGAIN)
    }
    let listener: Socket = socketFile.socket
    guard listener.backlog != nil else { return .failure(listener.isStream ? EINVAL : EOPNOTSUPP) }
    guard let connection = listener.waiting.first else {
      guard socketFile.isBlocking else { return wouldBlock() }
      return wait(on: socketFile, atMost: SO_RCVTIMEO) ?? .failure(EAGAIN)
    }
    clock.noteProgress()
    peer.fill(with: connection.remote.socketAddress(in: listener.family), in: thread)
    return install(flags: flags) {
      let socket = Socket(isStream: true, family: listener.family)
      (socket.options, socket.local) = (connection.options, connection.local)
      socket.connection = listener.waiting.removeFirst()
      return socket
    }
  }

  func shutDown(_ file: SocketFile, how: Int32) -> Treatment {
    guard file.socket.netlink == nil else { return .failure(EOPNOTSUPP) }
    guard (SHUT_RD...SHUT_RDWR).contains(Int(how)) else { return .failure(EINVAL) }
    let (socket, reading, writing) = (file.socket, how != SHUT_WR, how != SHUT_RD)
    kernel.scheduler.noteChange()
    guard socket.backlog == nil else {
      if reading { file.stack.stopListening(socket) }
      return .answer(0)
    }
    if !socket.isStream {
      // Even an unconnected one is shut, which is how programs end a thread's wait for a datagram.
      socket.isShut = (socket.isShut.reading || reading, socket.isShut.writing || writing)
      socket.wakeUps.state += 1
    }
    guard let connection = socket.connection, connection.state != .closed else {
      return .failure(socket.peer == nil ? ENOTCONN : 0)
    }
    if connection.state == .synSent { connection.abort() }
    connection.shutDown(reading: reading, writing: writing)
    file.stack.push(connection)
    return .answer(0)
  }
}

extension CallHandler {
  /// Records that the program asked for a feature that is not simulated, without failing the call; failure reports name
  /// it.
  func noteNeglect(of name: String) { _ = kernel.refuse(name, with: 0) }

  /// Reports the socket's options that the simulation ignores, if on Linux they would affect a use such as sending.
  func noteUse(of socket: Socket, for use: SocketOption.Use) {
    for option in socket.options.ignored where option.use == use || option.use == .binding {
      noteNeglect(of: option.name)
    }
  }
}

extension ServerCallHandler {
  /// Reads the address that a call gives for a socket; nil for a wrong family, though an IPv6 UDP socket accepts an
  /// IPv4 peer.
  func endpoint(at address: Pointer<SocketAddress>, for socket: Socket, isOfPeer: Bool) -> Endpoint?
  {
    let family = Int32(thread.read(address.field(\.family)) ?? 0)
    guard family == socket.family || family == AF_INET && isOfPeer && !socket.isStream else {
      return nil
    }
    return Endpoint(at: address, in: thread)
  }

  /// Fails a call whose address has the wrong family, with `EINVAL` if an IPv6 socket was given the shorter address of
  /// IPv4.
  func rejection(of address: Pointer<SocketAddress>, by socket: Socket) -> Treatment {
    let isShort: Bool =
      socket.family == AF_INET6 && thread.read(address.field(\.family)) == UInt16(AF_INET)
    return .failure(isShort ? EINVAL : EAFNOSUPPORT)
  }

  /// Fails a UDP send or `connect` to a multicast or broadcast address, which are not simulated; nil for any other
  /// address.
  func refusal(toReach endpoint: Endpoint, from socket: Socket) -> Treatment? {
    guard !socket.isStream else { return nil }
    if endpoint.isMulticast { return kernel.refuse("IP_MULTICAST", with: ENETUNREACH) }
    guard endpoint.isBroadcast else { return nil }
    guard socket.options.number(SOL_SOCKET, SO_BROADCAST) != 0 else { return .failure(EACCES) }
    return kernel.refuse("SO_BROADCAST", with: ENETUNREACH)
  }

  /// Blocks a call on a socket; returns nil once the timeout in the socket option `option`, such as `SO_RCVTIMEO`, has
  /// passed.
  ///
  /// After a signal, a call with a timeout is never restarted.
  func wait(on file: SocketFile, atMost option: Int32) -> Treatment? {
    wait(atMost: file.socket.options.timeout(option))
  }

  /// Blocks a call until a descriptor may be ready or a signal interrupts it; returns nil once its timeout, if any, has
  /// passed.
  func wait(atMost timeout: RawDuration?) -> Treatment? {
    guard !hasExpired(timeout.map { Nanoseconds($0) }) else { return nil }
    guard isInterrupted() else { return .hold(.change) }
    return timeout == nil ? .interrupt() : .failure(EINTR)
  }
}
#endif
