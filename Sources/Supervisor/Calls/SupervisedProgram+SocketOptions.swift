#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `setsockopt`, `getsockopt` and `ioctl` on the sockets of a real server.
extension SupervisedProgram {
  func setOption(of socket: Socket, for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    let (level, length) = (arguments.integer(1), Int(arguments.integer(4)))
    guard level != Int32(IPPROTO_IPV6) else { return .failure(ENOPROTOOPT) }
    guard length >= 4 else { return .failure(level == 0 && length > 0 ? 0 : EINVAL) }
    guard let words = thread.read(min(length, 256) / 4, of: Int32.self, at: arguments[3]) else {
      return .failure(EFAULT)
    }
    socket.options[level, arguments.integer(2)] = words
    return .answer(0)
  }

  func option(of socket: Socket, for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    guard let room = thread.read(1, of: Int32.self, at: arguments[4])?.first, room >= 0 else {
      return .failure(EFAULT)
    }
    let words: [Int32]
    switch (arguments.integer(1), arguments.integer(2)) {
    case (SOL_SOCKET, SO_ERROR): words = [socket.takeError()]
    case (SOL_SOCKET, SO_TYPE): words = [socket.isStream ? 1 : 2]
    case (SOL_SOCKET, SO_DOMAIN): words = [AF_INET]
    case (SOL_SOCKET, SO_PROTOCOL): words = [socket.isStream ? 6 : 17]
    case (SOL_SOCKET, SO_ACCEPTCONN): words = [socket.backlog == nil ? 0 : 1]
    case (SocketOptions.tcp, TCP_INFO), (Int32(IPPROTO_IPV6), _): return .failure(ENOPROTOOPT)
    case (0, IP_OPTIONS): words = []
    case (let level, let name): words = socket.options[level, name] ?? [0]
    }
    let bytes: [UInt8] = words.withUnsafeBytes { Array($0.prefix(Int(room))) }
    thread.write([Int32(bytes.count)], at: arguments[4])
    return answer(0, writing: bytes, at: arguments[3], in: thread)
  }

  /// `FIONBIO`, `FIONREAD` and `TIOCOUTQ` of sockets; no file can be cloned, which we would not see.
  func control(for thread: TracedThread) -> Treatment {
    let (request, address) = (thread.registers.integer(1), thread.registers[2])
    guard ![0x4004_9409, 0x4020_940d].contains(request) else { return .failure(EOPNOTSUPP) }
    guard let file = socketFile(thread.registers.integer(0), of: thread) else { return .execute }
    let socket: Socket = file.socket
    let count: Int?
    switch request {
    case 0x5421:
      file.isBlocking = thread.read(1, of: Int32.self, at: address) == [0]
      return .execute
    case 0x541b: count = socket.connection?.incoming.count ?? socket.datagrams.first?.payload.count
    case 0x5411: count = socket.connection?.outgoing.count
    default: return .execute
    }
    return answer(0, writing: [Int32(count ?? 0)], at: address, in: thread)
  }
}
#endif
