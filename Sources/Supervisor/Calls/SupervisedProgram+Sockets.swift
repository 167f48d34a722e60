#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The calls that create, name and connect the sockets of a real server.
extension SupervisedProgram {
  func socketFile(_ number: Int32, of thread: TracedThread) -> SocketFile? {
    thread.process.files.simulated[number] as? SocketFile
  }

  /// The node has IPv4 only, and no netlink; programs are prepared for kernels without them.
  func createSocket(for thread: TracedThread, on host: Host) -> Treatment {
    let (family, type) = (thread.registers.integer(0), thread.registers.integer(1))
    guard family != AF_UNIX else { return .execute }
    guard family == AF_INET else { return .failure(EAFNOSUPPORT) }
    guard [1, 2].contains(type & 0xf) else { return refuse("socket(SOCK_RAW)", with: EPERM) }
    guard [0, type & 0xf == 1 ? 6 : 17].contains(thread.registers.integer(2)) else {
      return .failure(EPROTONOSUPPORT)
    }
    return install(flags: type & ~0xf, for: thread, on: host) { Socket(isStream: type & 0xf == 1) }
  }

  private func install(
    flags: Int32, for thread: TracedThread, on host: Host, make: @escaping () -> Socket
  ) -> Treatment {
    let arguments: [Int: Int] = [0: Int(AF_UNIX), 1: Int(1 | flags), 2: 0]
    return .rewrite(call: HostCall.socket.rawValue, arguments: arguments) {
      [process = thread.process] number in
      guard number >= 0 else { return number }
      process.files.simulated[Int32(number)] = SocketFile(
        make(), in: host.stack, isBlocking: flags & O_NONBLOCK == 0)
      return number
    }
  }

  func handle(_ call: HostCall, ofSocketBy thread: TracedThread, on host: Host) -> Treatment {
    let arguments: Registers = thread.registers
    guard let file = socketFile(arguments.integer(0), of: thread) else {
      return handle(call, ofUnixSocketBy: thread)
    }
    let socket: Socket = file.socket
    switch call {
    case .bind:
      guard let endpoint = thread.endpoint(at: arguments[1]) else { return .failure(EAFNOSUPPORT) }
      return .failure(host.stack.bind(socket, to: endpoint))
    case .listen: return .failure(host.stack.listen(socket, backlog: Int(arguments.integer(1))))
    case .connect: return connect(file, for: thread)
    case .accept, .accept4:
      return accept(
        on: file, flags: call == .accept ? 0 : arguments.integer(3), for: thread, on: host)
    case .getsockname, .getpeername:
      let isConnected: Bool = socket.connection?.state == .established
      let peer: Endpoint? = isConnected ? socket.connection?.remote : socket.peer
      guard let name = call == .getsockname ? socket.local : peer else { return .failure(ENOTCONN) }
      return thread.write(name, at: arguments[1], lengthAt: arguments[2])
        ? .answer(0) : .failure(EFAULT)
    case .setsockopt: return setOption(of: socket, for: thread)
    case .getsockopt: return option(of: socket, for: thread)
    default: preconditionFailure("\(call) is no call on a socket")
    }
  }

  /// Unix sockets are real, and only those that the node has made can be reached.
  private func handle(_ call: HostCall, ofUnixSocketBy thread: TracedThread) -> Treatment {
    if call == .getsockopt, thread.registers.integer(1) == SOL_SOCKET,
      thread.registers.integer(2) == SO_PEERCRED
    {
      return .rewrite { [unowned self, unowned thread, address = thread.registers[3]] result in
        guard result == 0, let real = thread.read(1, of: pid_t.self, at: address)?.first else {
          return result
        }
        thread.write([virtualIdentifier(ofProcess: real)], at: address)
        return result
      }
    }
    if call == .connect, isForeignSocket(at: thread.registers[1], for: thread) {
      return .failure(ECONNREFUSED)
    }
    guard call == .accept || call == .accept4,
      case .stream(let copy, _) = file(thread.registers.integer(0), of: thread),
      copy.ready(for: POLLIN) == 0, copy.isBlocking
    else {
      hasChanged = true
      return .execute
    }
    return isInterrupted(thread) ? .interrupt() : .hold(.change)
  }

  /// Whether an address names a Unix socket of the machine that runs Orrery; those lie on read-only mounts.
  func isForeignSocket(at address: Int, for thread: TracedThread) -> Bool {
    guard address != 0, thread.read(1, of: UInt16.self, at: address) == [UInt16(AF_UNIX)],
      let path = thread.string(at: address + 2), !path.isEmpty,
      let found = view.open(view.whole(path, for: thread))
    else { return false }
    var status = statvfs()
    return fstatvfs(found.number, &status) != 0 || status.f_flag & 1 != 0
  }

  private func connect(_ file: SocketFile, for thread: TracedThread) -> Treatment {
    let socket: Socket = file.socket
    guard socket.backlog == nil, socket.connection == nil || socket.isConnecting else {
      return .failure(EISCONN)
    }
    guard let connection = socket.connection else {
      guard let endpoint = thread.endpoint(at: thread.registers[1]) else {
        // AF_UNSPEC dissolves the association of a UDP socket.
        socket.peer = nil
        return socket.isStream ? .failure(EAFNOSUPPORT) : .answer(0)
      }
      guard clock.maySend else { return .postpone }
      let error: Int32 = file.stack.connect(socket, to: endpoint)
      hasChanged = true
      guard error == 0, socket.isStream else { return .failure(error) }
      return file.isBlocking ? connect(file, for: thread) : .failure(EINPROGRESS)
    }
    guard connection.state != .synSent else {
      guard file.isBlocking else { return .failure(EALREADY) }
      return wait(on: file, atMost: SO_SNDTIMEO, in: thread) ?? .failure(EINPROGRESS)
    }
    socket.isConnecting = false
    guard connection.state == .closed, !connection.hasFin else { return .answer(0) }
    let error: Int32 = socket.takeError()
    socket.connection = nil
    return .failure(error == 0 ? ECONNABORTED : error)
  }

  /// Holds a blocking call; nil once its timeout has passed.
  ///
  /// One with a timeout is never restarted.
  func wait(on file: SocketFile, atMost option: Int32, in thread: TracedThread) -> Treatment? {
    let timeout: Int64? = file.socket.options.timeout(option)
    guard !hasExpired(timeout, for: thread) else { return nil }
    guard isInterrupted(thread) else { return .hold(.change) }
    return timeout == nil ? .interrupt() : .failure(EINTR)
  }

  private func accept(
    on file: SocketFile, flags: Int32, for thread: TracedThread, on host: Host
  ) -> Treatment {
    let (listener, arguments) = (file.socket, thread.registers)
    guard listener.backlog != nil else { return .failure(listener.isStream ? EINVAL : EOPNOTSUPP) }
    guard let connection = listener.waiting.first else {
      guard file.isBlocking else { return pollAgain(thread, timeout: 0) ?? .failure(EAGAIN) }
      return wait(on: file, atMost: SO_RCVTIMEO, in: thread) ?? .failure(EAGAIN)
    }
    clock.emptyPolls = 0
    thread.write(connection.remote, at: arguments[1], lengthAt: arguments[2])
    return install(flags: flags, for: thread, on: host) {
      let socket = Socket(isStream: true)
      (socket.options, socket.local) = (listener.options, connection.local)
      socket.connection = listener.waiting.removeFirst()
      return socket
    }
  }

  func shutDown(_ file: SocketFile, for thread: TracedThread) -> Treatment {
    let (socket, how) = (file.socket, thread.registers.integer(1))
    guard (0...2).contains(how) else { return .failure(EINVAL) }
    hasChanged = true
    guard socket.backlog == nil else {
      if how != 1 { file.stack.stopListening(socket) }
      return .answer(0)
    }
    guard let connection = socket.connection, connection.state != .closed else {
      return .failure(socket.peer == nil ? ENOTCONN : 0)
    }
    if connection.state == .synSent { connection.abort() }
    connection.shutDown(reading: how != 1, writing: how != 0)
    file.stack.push(connection)
    return .answer(0)
  }
}

extension TracedThread {
  /// The `sockaddr_in` at an address; nil for any other family.
  func endpoint(at address: Int) -> Endpoint? {
    guard let words = read(4, of: UInt16.self, at: address), words[0] == AF_INET else { return nil }
    return Endpoint(
      address: UInt32(words[2].bigEndian) << 16 | UInt32(words[3].bigEndian),
      port: words[1].bigEndian)
  }

  /// Writes as much of a `sockaddr_in` as there is room for, and its whole length; nothing to a null pointer.
  @discardableResult
  func write(_ endpoint: Endpoint, at address: Int, lengthAt place: Int) -> Bool {
    guard address != 0, let room = read(1, of: UInt32.self, at: place)?.first else { return false }
    let head: UInt32 = UInt32(AF_INET) | UInt32(endpoint.port.bigEndian) << 16
    let bytes: [UInt8] = [head, endpoint.address.bigEndian, 0, 0].withUnsafeBytes {
      Array($0.prefix(Int(room)))
    }
    return write(bytes, at: address) && write([Int32(16)], at: place)
  }
}
#endif
