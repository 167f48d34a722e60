#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `setsockopt`, `getsockopt` and `ioctl` for a real server.
struct SocketOptionCalls: ServerCallHandler {
  let call: CallContext

  func set(
    on number: Int32, level: Int32, name: Int32, to value: Pointer<Int32>, length: Int32
  ) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else { return executeChange() }
    guard level != Linux.ipv6 else { return .failure(ENOPROTOOPT) }
    guard length >= 4 else { return .failure(level == Linux.ip && length > 0 ? 0 : EINVAL) }
    guard let words = thread.read(Int(min(length, 256)) / 4, at: value) else {
      return .failure(EFAULT)
    }
    socket.options[level, name] = words
    return .answer(0)
  }

  func get(
    of number: Int32, level: Int32, name: Int32, into value: Pointer<UInt8>, length: Pointer<Int32>
  ) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else {
      let isOfPeer: Bool = level == SOL_SOCKET && name == SO_PEERCRED
      return isOfPeer ? disguisePeer(at: value.cast()) : executeChange()
    }
    guard let room = thread.read(length), room >= 0 else { return .failure(EFAULT) }
    let words: [Int32]
    switch (level, name) {
    case (SOL_SOCKET, SO_ERROR): words = [socket.takeError()]
    case (SOL_SOCKET, SO_TYPE): words = [socket.isStream ? Linux.stream : Linux.datagram]
    case (SOL_SOCKET, SO_DOMAIN): words = [AF_INET]
    case (SOL_SOCKET, SO_PROTOCOL): words = [socket.isStream ? Linux.tcp : Linux.udp]
    case (SOL_SOCKET, SO_ACCEPTCONN): words = [socket.backlog == nil ? 0 : 1]
    case (Linux.tcp, TCP_INFO), (Linux.ipv6, _): return .failure(ENOPROTOOPT)
    case (Linux.ip, IP_OPTIONS): words = []
    default: words = socket.options[level, name] ?? [0]
    }
    let bytes: [UInt8] = words.withUnsafeBytes { Array($0.prefix(Int(room))) }
    thread.write(Int32(bytes.count), to: length)
    return answer(0, writingAll: bytes, to: value)
  }

  private func disguisePeer(at credentials: Pointer<PeerCredentials>) -> Treatment {
    .rewrite { result in
      let place: Pointer<pid_t> = credentials.field(\.process)
      if result == 0, let real = thread.read(place) {
        thread.write(kernel.table.virtualIdentifier(ofProcess: real), to: place)
      }
      return result
    }
  }

  /// `ioctl`; no file can be cloned, which we would not see.
  func control(_ number: Int32, request: Int32, value: Pointer<Int32>) -> Treatment {
    guard let request = Linux.Request(rawValue: request) else { return .execute }
    let count: Int?
    switch (request, simulated(SocketFile.self, number)) {
    case (.clone, _), (.cloneRange, _): return .failure(EOPNOTSUPP)
    case (_, nil): return .execute
    case (.setNonBlocking, let file?):
      file.isBlocking = thread.read(value) == 0
      return .execute
    case (.countUnread, let file?):
      count = file.socket.connection?.incoming.count ?? file.socket.datagrams.first?.payload.count
    case (.countUnsent, let file?): count = file.socket.connection?.outgoing.count
    }
    return answer(0, writing: Int32(count ?? 0), to: value)
  }
}
#endif
