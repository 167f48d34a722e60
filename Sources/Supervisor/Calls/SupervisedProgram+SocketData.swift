#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// Sending and receiving on the sockets of a real server.
extension SupervisedProgram {
  private static var largestDatagram: Int { 65_507 }

  func receive(from file: SocketFile, by call: SystemCall, for thread: TracedThread) -> Treatment {
    guard call != .pread else { return .failure(ESPIPE) }
    guard let vectors = vectors(of: call, in: thread) else { return .failure(EFAULT) }
    let (socket, flags) = (file.socket, messageFlags(of: call, in: thread))
    guard flags & (MSG_OOB | MSG_ERRQUEUE) == 0 else { return .failure(EAGAIN) }
    let room: Int = vectors.reduce(0) { min($0 + min($1.length, 1 << 30), 1 << 30) }
    let mayWait: Bool = file.isBlocking && flags & MSG_DONTWAIT == 0
    if !socket.datagrams.isEmpty {
      return receive(datagramAt: socket, into: vectors, by: call, for: thread)
    }
    let isAtEnd: Bool = socket.events & Socket.peerHasClosed != 0
    var done: Int = thread.call?.progress ?? 0
    while let connection = socket.connection, !connection.incoming.isEmpty, done < room {
      let bytes: [UInt8] = connection.incoming.bytes(atMost: room - done)
      guard scatter(bytes, over: vectors, from: done, in: thread) else { return .failure(EFAULT) }
      done += bytes.count
      guard flags & MSG_PEEK == 0 else { break }
      connection.consume(bytes.count)
      if connection.isLocal { hasChanged = true }
      file.stack.push(connection)
    }
    guard done == 0 else {
      thread.call?.progress = done
      let wantsMore: Bool =
        mayWait && flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL && done < room
      if wantsMore, socket.events & Socket.peerHasClosed == 0,
        case .hold(let wait) = wait(on: file, atMost: SO_RCVTIMEO, in: thread)
      {
        return .hold(wait)
      }
      name(nil, isCut: false, after: call, in: thread)
      return .answer(done)
    }
    guard socket.connection?.hasFin != true else { return .answer(0) }
    if case let error = socket.takeError(), error != 0 { return .failure(error) }
    guard socket.connection != nil || !socket.isStream else { return .failure(ENOTCONN) }
    guard !isAtEnd, room > 0 || !socket.isStream else { return .answer(0) }
    guard mayWait else { return pollAgain(thread, timeout: 0) ?? .failure(EAGAIN) }
    return wait(on: file, atMost: SO_RCVTIMEO, in: thread) ?? .failure(EAGAIN)
  }

  private func receive(
    datagramAt socket: Socket, into vectors: [(address: Int, length: Int)], by call: SystemCall,
    for thread: TracedThread
  ) -> Treatment {
    let (datagram, flags) = (socket.datagrams[0], messageFlags(of: call, in: thread))
    let room: Int = vectors.reduce(0) { $0 + min($1.length, 1 << 30) }
    if flags & MSG_PEEK == 0 { socket.datagrams.removeFirst() }
    name(datagram.source, isCut: datagram.payload.count > room, after: call, in: thread)
    guard scatter(datagram.payload, over: vectors, from: 0, in: thread) else {
      return .failure(EFAULT)
    }
    return .answer(min(datagram.payload.count, flags & MSG_TRUNC == 0 ? room : .max))
  }

  private func scatter(
    _ bytes: [UInt8], over vectors: [(address: Int, length: Int)], from start: Int,
    in thread: TracedThread
  ) -> Bool {
    clock.emptyPolls = 0
    var (rest, toSkip): (ArraySlice<UInt8>, Int) = (bytes[...], start)
    return vectors.allSatisfy { address, length in
      let skipped: Int = min(toSkip, length)
      defer { (rest, toSkip) = (rest.dropFirst(length - skipped), toSkip - skipped) }
      return thread.write(Array(rest.prefix(length - skipped)), at: address + skipped)
    }
  }

  /// Writes what a receiving call returns besides data; a stream names no sender.
  private func name(
    _ sender: Endpoint?, isCut: Bool, after call: SystemCall, in thread: TracedThread
  ) {
    let arguments: Registers = thread.registers
    var (address, length): (Int, Int) = (arguments[4], arguments[5])
    if call == .recvmsg {
      (address, length) = (
        thread.read(1, of: Int.self, at: arguments[1])?[0] ?? 0, arguments[1] + 8
      )
      thread.write([0, 0, isCut ? Int32(MSG_TRUNC) : 0], at: arguments[1] + 40)
    }
    guard call == .recvmsg || call == .recvfrom, address != 0 else { return }
    guard let sender else {
      thread.write([Int32(0)], at: length)
      return
    }
    thread.write(sender, at: address, lengthAt: length)
  }

  /// Where a sending call keeps the address of its recipient; zero for none.
  func recipientAddress(of call: SystemCall, in thread: TracedThread) -> Int {
    switch call {
    case .sendto: thread.registers[4]
    case .sendmsg: thread.read(1, of: Int.self, at: thread.registers[1])?[0] ?? 0
    default: 0
    }
  }

  func send(through file: SocketFile, by call: SystemCall, for thread: TracedThread) -> Treatment {
    guard clock.maySend else { return .postpone }
    clock.noteIdleness()
    clock.emptyPolls = 0
    guard file.socket.isStream else { return send(datagramThrough: file, by: call, for: thread) }
    return send(through: file, flags: messageFlags(of: call, in: thread), for: thread) {
      bytes(of: call, in: thread, from: $0, atMost: $1)
    }
  }

  /// Writes to a stream; `take` gives at most some bytes from a place on, and whether more follow.
  private func send(
    through file: SocketFile, flags: Int, for thread: TracedThread,
    take: (_ start: Int, _ limit: Int) -> (bytes: [UInt8], hasMore: Bool)?
  ) -> Treatment {
    var done: Int = thread.call?.progress ?? 0
    guard let connection = file.socket.connection, connection.state != .closed,
      !connection.isWriteShut
    else {
      guard done == 0 else { return .answer(done) }
      let error: Int32 = file.socket.takeError()
      guard error == 0 || error == EPIPE else { return .failure(error) }
      if flags & MSG_NOSIGNAL == 0 { send(SIGPIPE, to: thread.process, thread: thread) }
      return .failure(EPIPE)
    }
    while connection.state == .established {
      guard let (bytes, hasMore) = take(done, connection.room) else { return .failure(EFAULT) }
      connection.write(bytes, wantsMore: hasMore)
      done += bytes.count
      if connection.isLocal, !bytes.isEmpty { hasChanged = true }
      file.stack.push(connection)
      guard hasMore else { return .answer(done) }
      if connection.room == 0 { break }
    }
    guard file.isBlocking, flags & MSG_DONTWAIT == 0 else {
      return done > 0 ? .answer(done) : .failure(EAGAIN)
    }
    thread.call?.progress = done
    let treatment: Treatment = wait(on: file, atMost: SO_SNDTIMEO, in: thread) ?? .failure(EAGAIN)
    if case .hold = treatment { return treatment }
    return done > 0 ? .answer(done) : treatment
  }

  private func send(datagramThrough file: SocketFile, by call: SystemCall, for thread: TracedThread)
    -> Treatment
  {
    let address: Int = recipientAddress(of: call, in: thread)
    guard let recipient = address == 0 ? file.socket.peer : thread.endpoint(at: address) else {
      return .failure(address == 0 ? EDESTADDRREQ : EAFNOSUPPORT)
    }
    guard let (bytes, hasMore) = bytes(of: call, in: thread, atMost: Self.largestDatagram) else {
      return .failure(EFAULT)
    }
    guard !hasMore else { return .failure(EMSGSIZE) }
    var error: Int32 = file.socket.takeError()
    if error == 0 { error = file.stack.send(bytes, from: file.socket, to: recipient) }
    hasChanged = true
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }

  /// `sendfile` to a TCP socket; programs fall back on reads and writes for anything else.
  func sendFile(for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    guard let file = socketFile(arguments.integer(0), of: thread), file.socket.isStream,
      let source = try? thread.process.copy(of: arguments.integer(1))
    else { return .failure(EINVAL) }
    guard clock.maySend else { return .postpone }
    let given: Int? = thread.read(1, of: Int.self, at: arguments[2])?.first
    let start: Int = given ?? lseek(source.number, 0, SEEK_CUR)
    guard start >= 0 else { return .failure(EINVAL) }
    let total: Int = max(0, min(arguments[3], source.status.st_size - start))
    let treatment: Treatment = send(through: file, flags: 0, for: thread) { done, limit in
      let bytes: [UInt8] = source.bytes(at: start + done, count: min(limit, total - done))
      return (bytes, done + bytes.count < total && bytes.count == limit)
    }
    guard case .answer(let count) = treatment, count > 0 else { return treatment }
    if given == nil { lseek(source.number, start + count, SEEK_SET) }
    return answer(count, writing: [start + count], at: arguments[2], in: thread)
  }
}
#endif
