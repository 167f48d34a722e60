#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The calls that create, name and connect the sockets of a real server.
///
/// Unix sockets are real, and only those that the node has made can be reached.
struct SocketCalls: ServerCallHandler {
  let call: CallContext

  /// The node has IPv4 only, and no netlink; programs are prepared for kernels without them.
  func create(family: Int32, type: Int32, protocol number: Int32) -> Treatment {
    guard family != AF_UNIX else { return .execute }
    guard family == AF_INET else { return .failure(EAFNOSUPPORT) }
    let kind: Int32 = type & Linux.socketTypeMask
    guard kind == Linux.stream || kind == Linux.datagram else {
      return kernel.refuse("socket(SOCK_RAW)", with: EPERM)
    }
    guard number == 0 || number == (kind == Linux.stream ? Linux.tcp : Linux.udp) else {
      return .failure(EPROTONOSUPPORT)
    }
    return install(flags: type & ~Linux.socketTypeMask) { Socket(isStream: kind == Linux.stream) }
  }

  private func install(flags: Int32, make: @escaping () -> Socket) -> Treatment {
    let arguments: [Int: Int] = [0: Int(AF_UNIX), 1: Int(Linux.stream | flags), 2: 0]
    return .rewrite(call: .socket, arguments: arguments) { number in
      guard number >= 0 else { return number }
      process.files.simulated[Int32(number)] = SocketFile(
        make(), in: host.stack, isBlocking: flags & O_NONBLOCK == 0)
      return number
    }
  }

  func bind(_ number: Int32, to address: Pointer<SocketAddress>) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else { return executeChange() }
    guard let endpoint = thread.read(address)?.endpoint else { return .failure(EAFNOSUPPORT) }
    return .failure(host.stack.bind(file.socket, to: endpoint))
  }

  func listen(on number: Int32, backlog: Int32) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else { return executeChange() }
    return .failure(host.stack.listen(file.socket, backlog: Int(backlog)))
  }

  /// `getsockname` and `getpeername`.
  func name(_ number: Int32, ofPeer: Bool, into buffer: AddressBuffer) -> Treatment {
    guard let socket = simulated(SocketFile.self, number)?.socket else { return executeChange() }
    let isConnected: Bool = socket.connection?.state == .established
    let peer: Endpoint? = isConnected ? socket.connection?.remote : socket.peer
    guard let name = ofPeer ? peer : socket.local else { return .failure(ENOTCONN) }
    return buffer.fill(with: name, in: thread) ? .answer(0) : .failure(EFAULT)
  }

  /// Whether an address names a Unix socket of the machine that runs Orrery; those lie on read-only mounts.
  func isForeign(_ address: Pointer<SocketAddress>) -> Bool {
    guard !address.isNull, thread.read(address.field(\.family)) == UInt16(AF_UNIX),
      let path = thread.string(at: address.field(\.port).cast()), !path.isEmpty,
      let found = kernel.view.open(kernel.view.whole(path, for: thread))
    else { return false }
    var status = statvfs()
    return fstatvfs(found.number, &status) != 0 || status.f_flag & UInt(ST_RDONLY) != 0
  }

  func connect(_ number: Int32, to address: Pointer<SocketAddress>) -> Treatment {
    guard let file = simulated(SocketFile.self, number) else {
      return isForeign(address) ? .failure(ECONNREFUSED) : executeChange()
    }
    let socket: Socket = file.socket
    guard socket.backlog == nil, socket.connection == nil || socket.isConnecting else {
      return .failure(EISCONN)
    }
    guard let connection = socket.connection else {
      guard let endpoint = thread.read(address)?.endpoint else {
        // AF_UNSPEC dissolves the association of a UDP socket.
        socket.peer = nil
        return socket.isStream ? .failure(EAFNOSUPPORT) : .answer(0)
      }
      guard clock.maySend else { return .postpone }
      let error: Int32 = file.stack.connect(socket, to: endpoint)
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
    socket.connection = nil
    return .failure(error == 0 ? ECONNABORTED : error)
  }

  func accept(on number: Int32, naming peer: AddressBuffer, flags: Int32) -> Treatment {
    guard let socketFile = simulated(SocketFile.self, number) else {
      guard case .stream(let copy, _) = file(number), copy.ready(for: POLLIN) == 0, copy.isBlocking
      else { return executeChange() }
      return awaitChange()
    }
    let listener: Socket = socketFile.socket
    guard listener.backlog != nil else { return .failure(listener.isStream ? EINVAL : EOPNOTSUPP) }
    guard let connection = listener.waiting.first else {
      guard socketFile.isBlocking else { return wouldBlock() }
      return wait(on: socketFile, atMost: SO_RCVTIMEO) ?? .failure(EAGAIN)
    }
    clock.noteProgress()
    peer.fill(with: connection.remote, in: thread)
    return install(flags: flags) {
      let socket = Socket(isStream: true)
      (socket.options, socket.local) = (listener.options, connection.local)
      socket.connection = listener.waiting.removeFirst()
      return socket
    }
  }

  func shutDown(_ file: SocketFile, how: Int32) -> Treatment {
    guard (SHUT_RD...SHUT_RDWR).contains(Int(how)) else { return .failure(EINVAL) }
    let (socket, reading, writing) = (file.socket, how != SHUT_WR, how != SHUT_RD)
    kernel.scheduler.noteChange()
    guard socket.backlog == nil else {
      if reading { file.stack.stopListening(socket) }
      return .answer(0)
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

extension ServerCallHandler {
  /// Holds a blocking call on a socket; nil once its timeout has passed.
  ///
  /// One with a timeout is never restarted.
  func wait(on file: SocketFile, atMost option: Int32) -> Treatment? {
    let timeout: Int64? = file.socket.options.timeout(option)
    guard !hasExpired(timeout) else { return nil }
    guard isInterrupted() else { return .hold(.change) }
    return timeout == nil ? .interrupt() : .failure(EINTR)
  }
}
#endif
