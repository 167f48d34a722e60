#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Sending and receiving on the sockets of a real server.
struct SocketTransfers: ServerCallHandler {
  private static let largestDatagram: Int = 65_507

  let call: CallContext

  func receive(from file: SocketFile, into transfer: Transfer) -> Treatment {
    if case .positioned = transfer { return .failure(ESPIPE) }
    guard let buffers = transfer.buffers(in: thread) else { return .failure(EFAULT) }
    let (socket, flags) = (file.socket, transfer.flags)
    guard flags & (MSG_OOB | MSG_ERRQUEUE) == 0 else { return .failure(EAGAIN) }
    let room: Int = buffers.reduce(0) { min($0 + min($1.length, 1 << 30), 1 << 30) }
    guard socket.datagrams.isEmpty else {
      return receive(datagramAt: socket, into: transfer, buffers: buffers, room: room)
    }
    let mayWait: Bool = file.isBlocking && flags & MSG_DONTWAIT == 0
    let isAtEnd: Bool = socket.events & Socket.peerHasClosed != 0
    var done: Int = thread.call?.progress ?? 0
    while let connection = socket.connection, !connection.incoming.isEmpty, done < room {
      let bytes: [UInt8] = connection.incoming.bytes(atMost: room - done)
      guard scatter(bytes, over: buffers, from: done) else { return .failure(EFAULT) }
      done += bytes.count
      guard flags & MSG_PEEK == 0 else { break }
      connection.consume(bytes.count)
      if connection.isLocal { kernel.scheduler.noteChange() }
      file.stack.push(connection)
    }
    guard done == 0 else {
      thread.call?.progress = done
      if mayWait, flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL, done < room,
        socket.events & Socket.peerHasClosed == 0,
        case .hold(let wait) = wait(on: file, atMost: SO_RCVTIMEO)
      {
        return .hold(wait)
      }
      name(nil, isCut: false, after: transfer)
      return .answer(done)
    }
    guard socket.connection?.hasFin != true else { return .answer(0) }
    if case let error = socket.takeError(), error != 0 { return .failure(error) }
    guard socket.connection != nil || !socket.isStream else { return .failure(ENOTCONN) }
    guard !isAtEnd, room > 0 || !socket.isStream else { return .answer(0) }
    return mayWait ? wait(on: file, atMost: SO_RCVTIMEO) ?? .failure(EAGAIN) : wouldBlock()
  }

  private func receive(
    datagramAt socket: Socket, into transfer: Transfer, buffers: [IOVector], room: Int
  ) -> Treatment {
    let datagram: Segment = socket.datagrams[0]
    if transfer.flags & MSG_PEEK == 0 { socket.datagrams.removeFirst() }
    name(datagram.source, isCut: datagram.payload.count > room, after: transfer)
    guard scatter(datagram.payload, over: buffers, from: 0) else { return .failure(EFAULT) }
    return .answer(min(datagram.payload.count, transfer.flags & MSG_TRUNC == 0 ? room : .max))
  }

  private func scatter(_ bytes: [UInt8], over buffers: [IOVector], from start: Int) -> Bool {
    clock.noteProgress()
    var (rest, toSkip): (ArraySlice<UInt8>, Int) = (bytes[...], start)
    return buffers.allSatisfy { buffer in
      let skipped: Int = min(toSkip, buffer.length)
      let room: Int = buffer.length - skipped
      defer { (rest, toSkip) = (rest.dropFirst(room), toSkip - skipped) }
      return thread.write(all: Array(rest.prefix(room)), to: buffer.base.advanced(by: skipped))
    }
  }

  /// Writes what a receiving call returns besides data; a stream names no sender.
  private func name(_ sender: Endpoint?, isCut: Bool, after transfer: Transfer) {
    let buffer: AddressBuffer
    switch transfer {
    case .buffer, .positioned, .vectors: return
    case .addressed(_, _, let peer): buffer = peer
    case .message(let pointer, _):
      guard var header = thread.read(pointer) else { return }
      (header.controlLength, header.flags) = (0, isCut ? Int32(MSG_TRUNC) : 0)
      thread.write(header, to: pointer)
      guard !header.name.isNull else { return }
      buffer = AddressBuffer(header.name, length: pointer.field(\.nameLength))
    }
    if let sender {
      buffer.fill(with: sender, in: thread)
    } else if !buffer.address.isNull {
      thread.write(0, to: buffer.length)
    }
  }

  func send(_ transfer: Transfer, through file: SocketFile) -> Treatment {
    guard clock.maySend else { return .postpone }
    clock.noteIdleness()
    clock.noteProgress()
    guard file.socket.isStream else { return send(datagram: transfer, through: file) }
    return send(through: file, flags: transfer.flags) {
      transfer.bytes(in: thread, from: $0, atMost: $1)
    }
  }

  /// Writes to a stream; `take` gives at most some bytes from a place on, and whether more follow.
  private func send(
    through file: SocketFile, flags: Int,
    take: (_ start: Int, _ limit: Int) -> (bytes: [UInt8], hasMore: Bool)?
  ) -> Treatment {
    var done: Int = thread.call?.progress ?? 0
    guard let connection = file.socket.connection, connection.state != .closed,
      !connection.isWriteShut
    else {
      guard done == 0 else { return .answer(done) }
      let error: Int32 = file.socket.takeError()
      guard error == 0 || error == EPIPE else { return .failure(error) }
      if flags & MSG_NOSIGNAL == 0 { kernel.signals.send(SIGPIPE, to: process, thread: thread) }
      return .failure(EPIPE)
    }
    while connection.state == .established {
      guard let (bytes, hasMore) = take(done, connection.room) else { return .failure(EFAULT) }
      connection.write(bytes, wantsMore: hasMore)
      done += bytes.count
      if connection.isLocal, !bytes.isEmpty { kernel.scheduler.noteChange() }
      file.stack.push(connection)
      guard hasMore else { return .answer(done) }
      if connection.room == 0 { break }
    }
    guard file.isBlocking, flags & MSG_DONTWAIT == 0 else {
      return done > 0 ? .answer(done) : .failure(EAGAIN)
    }
    thread.call?.progress = done
    let treatment: Treatment = wait(on: file, atMost: SO_SNDTIMEO) ?? .failure(EAGAIN)
    if case .hold = treatment { return treatment }
    return done > 0 ? .answer(done) : treatment
  }

  private func send(datagram transfer: Transfer, through file: SocketFile) -> Treatment {
    let address: Pointer<SocketAddress> = transfer.recipient(in: thread)
    guard let recipient = address.isNull ? file.socket.peer : thread.read(address)?.endpoint else {
      return .failure(address.isNull ? EDESTADDRREQ : EAFNOSUPPORT)
    }
    guard let (bytes, hasMore) = transfer.bytes(in: thread, atMost: Self.largestDatagram) else {
      return .failure(EFAULT)
    }
    guard !hasMore else { return .failure(EMSGSIZE) }
    var error: Int32 = file.socket.takeError()
    if error == 0 { error = file.stack.send(bytes, from: file.socket, to: recipient) }
    kernel.scheduler.noteChange()
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }

  /// `sendfile` to a TCP socket; programs fall back on reads and writes for anything else.
  func sendFile(to number: Int32, from input: Int32, offset: Pointer<Int>, count: Int) -> Treatment
  {
    guard let file = simulated(SocketFile.self, number), file.socket.isStream,
      let source = try? process.copy(of: input)
    else { return .failure(EINVAL) }
    guard clock.maySend else { return .postpone }
    let given: Int? = thread.read(offset)
    let start: Int = given ?? lseek(source.number, 0, SEEK_CUR)
    guard start >= 0 else { return .failure(EINVAL) }
    let total: Int = max(0, min(count, source.status.st_size - start))
    let treatment: Treatment = send(through: file, flags: 0) { done, limit in
      let bytes: [UInt8] = source.bytes(at: start + done, count: min(limit, total - done))
      return (bytes, done + bytes.count < total && bytes.count == limit)
    }
    guard case .answer(let sent) = treatment, sent > 0 else { return treatment }
    if given == nil { lseek(source.number, start + sent, SEEK_SET) }
    return answer(sent, writing: start + sent, to: offset)
  }
}
#endif
