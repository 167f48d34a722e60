#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Handles `setsockopt`, `getsockopt` and `ioctl` for a real server.
struct SocketOptionCalls: ServerCallHandler {
  let call: CallContext

  /// Maps the numbers of `SO_SNDBUFFORCE`, `SO_RCVBUFFORCE` and the two 64-bit timeout options to those of their
  /// ordinary forms.
  private static let aliases: [Int32: Int32] = [32: 7, 33: 8, 66: 20, 67: 21]
  /// The `ioctl` requests `SIOCATMARK`, which asks whether urgent data is next, and `SIOCOUTQNSD`, which counts unsent
  /// bytes.
  private static let (isAtMark, countNotSent): (Int32, Int32) = (0x8905, 0x894b)

  private func has(level: Int32, _ socket: Socket) -> Bool {
    guard socket.netlink == nil else { return level == SOL_SOCKET || level == Netlink.level }
    return [SOL_SOCKET, Linux.ip, socket.isStream ? Linux.tcp : Linux.udp].contains(level)
      || level == Linux.ipv6 && socket.family == AF_INET6
  }

  private func storedName(of name: Int32, at level: Int32) -> Int32 {
    level == SOL_SOCKET ? Self.aliases[name] ?? name : name
  }

  func set(
    on number: Int32, level: Int32, name: Int32, to value: Pointer<Int32>, length: Int32
  ) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else { return executeChange() }
    guard length >= 0 else { return .failure(EINVAL) }
    if RawSocketCalls.handles(socket), level != SOL_SOCKET || name != SO_RCVTIMEO {
      return RawSocketCalls(call).setOption(of: socket, level: level, name: name, to: value)
    }
    let stored: Int32 = storedName(of: name, at: level)
    guard has(level: level, socket),
      let option = SocketOption.all[SocketOption.Key(level: level, name: name)]
        ?? SocketOption.all[SocketOption.Key(level: level, name: stored)]
    else { return .failure(ENOPROTOOPT) }
    let isForGroups: Bool =
      level == Linux.ipv6 && [IPV6_MULTICAST_IF, IPV6_MULTICAST_HOPS].contains(name)
    guard !isForGroups || !socket.isStream else { return .failure(ENOPROTOOPT) }
    guard let given: [UInt8] = thread.read(Int(min(length, 256)), at: value.cast()) else {
      return .failure(EFAULT)
    }
    var (bytes, error) = option.accept(given, level: level)
    if error == 0 { error = adjust(&bytes, level: level, name: stored, for: socket) }
    if error == 0, option.isPrivileged, bytes != option.initial, host.user != 0 {
      return .failure(name == SO_DEBUG && level == SOL_SOCKET ? EACCES : EPERM)
    }
    if let refusal = option.refusal, error == ENOENT { noteNeglect(of: refusal) }
    guard error == 0 else { return .failure(error) }
    ignore(option, at: SocketOption.Key(level: level, name: stored), setTo: bytes, on: socket)
    let before: Int = socket.changes
    if option.initial != nil { socket.options.store(bytes, level: level, name: stored) }
    if socket.changes != before { kernel.scheduler.noteChange() }
    return .answer(0)
  }

  /// Remembers that a socket has an option which is not simulated.
  ///
  /// It is reported only once the socket is used, since libraries try options on sockets that they never use.
  private func ignore(
    _ option: SocketOption, at key: SocketOption.Key, setTo value: [UInt8], on socket: Socket
  ) {
    socket.options.ignored.removeAll { $0.key == key }
    if let name = option.refusal, value != option.initial {
      socket.options.ignored.append((key, name, option.use))
    } else if key == SocketOption.Key(level: SOL_SOCKET, name: SO_LINGER), socket.isStream,
      value.integer(Int32.self) != 0, value.integer(Int32.self, at: 4) != 0
    {
      socket.options.ignored.append((key, "SO_LINGER", .sending))
    }
    guard socket.local.port != 0 else { return }
    noteUse(of: socket, for: socket.connection?.outgoing.isEmpty == false ? .sending : .binding)
  }

  /// Validates and normalizes the value that `setsockopt` gives an option with special rules, such as `SO_LINGER`;
  /// returns an errno or zero.
  private func adjust(_ value: inout [UInt8], level: Int32, name: Int32, for socket: Socket)
    -> Int32
  {
    switch (level, name) {
    case (SOL_SOCKET, SO_RCVTIMEO), (SOL_SOCKET, SO_SNDTIMEO):
      return (0..<1_000_000).contains(value.integer(Int.self, at: 8)) ? 0 : EDOM
    case (SOL_SOCKET, SO_LINGER):
      let (isOn, time) = (value.integer(Int32.self) != 0, value.integer(Int32.self, at: 4))
      let former: Int32 = socket.options[level, name]?.integer(Int32.self, at: 4) ?? 0
      value = [UInt8](words: isOn ? [1, time] : [0, former])
    // TCP keeps the two bits of ECN for itself.
    case (Linux.ip, IP_TOS) where socket.isStream: value[0] &= 0xfc
    case (Linux.ip, IP_MULTICAST_IF), (Linux.ip, IP_MULTICAST_TTL):
      return socket.isStream ? EINVAL : 0
    case (Linux.ipv6, IPV6_TCLASS) where socket.isStream: value[0] &= 0xfc
    case (Linux.ipv6, IPV6_V6ONLY): return socket.local.port == 0 ? 0 : EINVAL
    default: break
    }
    return 0
  }

  func get(
    of number: Int32, level: Int32, name: Int32, into value: Pointer<UInt8>, length: Pointer<Int32>
  ) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else {
      let isOfPeer: Bool = level == SOL_SOCKET && name == SO_PEERCRED
      return isOfPeer ? disguisePeer(at: value.cast()) : executeChange()
    }
    guard has(level: level, socket) else {
      return .failure(socket.family == AF_INET ? EOPNOTSUPP : ENOPROTOOPT)
    }
    guard let room = thread.read(length) else { return .failure(EFAULT) }
    guard room >= 0 else { return .failure(EINVAL) }
    let option: SocketOption? = SocketOption.all[SocketOption.Key(level: level, name: name)]
    let stored: Int32 = option == nil ? storedName(of: name, at: level) : name
    let isForced: Bool = stored != storedName(of: name, at: level)
    guard !isForced,
      let whole = state(of: socket, level: level, name: stored) ?? socket.options[level, stored]
    else {
      if [(SOL_SOCKET, SO_PEERNAME), (Linux.ip, IP_MTU), (Linux.ipv6, IPV6_MTU)].contains(where: {
        $0 == (level, name)
      }) {
        return .failure(ENOTCONN)
      }
      return option?.refusal.map { kernel.refuse($0, with: ENOPROTOOPT) } ?? .failure(ENOPROTOOPT)
    }
    let bytes: [UInt8] = Array(whole.prefix(Int(room)))
    thread.write(Int32(bytes.count), to: length)
    return answer(0, writingAll: bytes, to: value)
  }

  /// The value of a socket option that is computed from the socket's state, such as `SO_ERROR` or `TCP_INFO`; nil for
  /// other options.
  private func state(of socket: Socket, level: Int32, name: Int32) -> [UInt8]? {
    let peer: Endpoint? = socket.peerName
    let word: Int32
    switch (level, name) {
    case (SOL_SOCKET, SO_ERROR):
      word = socket.takeError()
      if word != 0 { kernel.noteFailure(of: thread) }
    case (SOL_SOCKET, SO_TYPE):
      word = socket.netlink?.type ?? (socket.isStream ? Linux.stream : Linux.datagram)
    case (SOL_SOCKET, SO_DOMAIN): word = socket.family
    case (SOL_SOCKET, SO_PROTOCOL):
      word = socket.netlink?.protocolNumber ?? (socket.isStream ? Linux.tcp : Linux.udp)
    case (SOL_SOCKET, SO_ACCEPTCONN): word = socket.backlog == nil ? 0 : 1
    case (SOL_SOCKET, SO_SNDBUF): word = Int32(socket.sendBuffer)
    case (SOL_SOCKET, SO_RCVBUF): word = Int32(socket.receiveBuffer)
    case (SOL_SOCKET, SO_PEERNAME):
      return peer?.socketAddress(in: socket.family)
    case (Linux.ip, IP_MTU), (Linux.ipv6, IPV6_MTU):
      guard let peer else { return nil }
      word = peer.isIPv6 ? 65_536 : host.stack.isOwn(peer) ? 65_535 : 1_500
    case (Linux.tcp, TCP_MAXSEG): word = Int32(socket.segmentSize)
    case (Linux.tcp, TCP_INFO): return socket.information(at: host.stack.now)
    default: return nil
    }
    return [UInt8](words: [word])
  }

  private func disguisePeer(at credentials: Pointer<PeerCredentials>) -> Treatment {
    .rewrite { result in
      let pointer: Pointer<pid_t> = credentials.field(\.process)
      if result == 0, let real = thread.read(pointer) {
        thread.write(kernel.table.visibleIdentifier(ofProcess: real), to: pointer)
      }
      return result
    }
  }

  /// Handles `ioctl` for a real server; cloning a file fails, since the simulated disk would not see it.
  func control(_ number: Int32, request: Int32, value: Pointer<Int32>) -> Treatment {
    if let request = InterfaceCalls.Request(rawValue: request) {
      return InterfaceCalls(call).answer(request, on: number, at: value.cast())
    }
    if let name = InterfaceCalls.changes[request], file(number)?.isSocket == true {
      return InterfaceCalls(call).change(by: request, named: name, at: value.cast())
    }
    if let treatment = OwnerCalls(call).control(number, request: request, value: value) {
      return treatment
    }
    guard let request = Linux.Request(rawValue: request) else {
      guard let socket = simulated(SocketFile.self, number)?.socket else { return .execute }
      guard socket.isStream, request == Self.isAtMark || request == Self.countNotSent else {
        return .execute
      }
      let isAtMark: Int = socket.connection?.distanceToMark == 0 ? 1 : 0
      let count: Int = request == Self.isAtMark ? isAtMark : socket.connection?.unsentCount ?? 0
      return answer(0, writing: Int32(count), to: value)
    }
    let count: Int?
    switch (request, simulated(SocketFile.self, number)) {
    case (.clone, _), (.cloneRange, _): return .failure(EOPNOTSUPP)
    case (_, nil): return .execute
    case (.setNonBlocking, let file?):
      file.isBlocking = thread.read(value) == 0
      return .execute
    case (_, let file?) where file.socket.backlog != nil: return .failure(EINVAL)
    case (.countUnread, let file?):
      file.socket.connection?.isMeasured = true
      count = file.socket.connection?.unreadCount ?? file.socket.datagrams.first?.payload.count
    case (.countUnsent, let file?): count = file.socket.connection?.outgoing.count
    }
    return answer(0, writing: Int32(count ?? 0), to: value)
  }
}
#endif
