#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Handles the system calls that send and receive on simulated sockets.
struct SocketTransfers: ServerCallHandler {
  private static let largestDatagram: (ipv4: Int, ipv6: Int) = (65_507, 65_527)
  private static let namePort: UInt16 = 53

  let call: CallContext

  func receive(from file: SocketFile, into transfer: Transfer) -> Treatment {
    guard let buffers = transfer.buffers(in: thread) else { return .failure(EFAULT) }
    let (socket, flags) = (file.socket, transfer.flags)
    noteUse(of: socket, for: .receiving)
    if let refusal = refusal(ofReceiving: flags, at: socket) { return refusal }
    let room: Int = Transfer.room(in: buffers)
    guard socket.datagrams.isEmpty else {
      return receive(datagramAt: socket, into: transfer, buffers: buffers, room: room)
    }
    let mayWait: Bool = file.isBlocking && flags & MSG_DONTWAIT == 0
    guard flags & MSG_OOB == 0 || !socket.isStream else {
      return receive(urgentByteAt: socket, into: transfer, buffers: buffers, room: room)
    }
    guard let done = readStream(of: file, into: buffers, room: room, flags: flags) else {
      return .failure(EFAULT)
    }
    guard done == 0 else {
      thread.call?.progress = done
      if mayWait, flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL, done < room,
        socket.events & Socket.peerHasClosed == 0, socket.connection?.distanceToMark != 0,
        case .hold(let wait) = wait(on: file, atMost: SO_RCVTIMEO)
      {
        return .hold(wait)
      }
      name([], after: transfer)
      return .answer(done)
    }
    let treatment: Treatment = awaitData(on: file, room: room, mayWait: mayWait)
    if case .answer(0) = treatment { name([], after: transfer) }
    return treatment
  }

  /// Copies a TCP connection's unread bytes into the program's buffers; returns the call's total so far, or nil for a
  /// bad address.
  private func readStream(of file: SocketFile, into buffers: [IOVector], room: Int, flags: Int)
    -> Int?
  {
    var (done, room): (Int, Int) = (thread.call?.progress ?? 0, room)
    if flags & MSG_PEEK != 0 { file.socket.connection?.isMeasured = true }
    if flags & MSG_WAITALL == 0, let connection = file.socket.connection {
      room = file.stack.limit(ofRead: room, from: connection)
    }
    while let connection = file.socket.connection, !connection.incoming.isEmpty, done < room,
      done == 0 || connection.distanceToMark != 0
    {
      let bytes: [UInt8] = connection.nextBytes(atMost: room - done)
      // `MSG_TRUNC` discards the bytes of a stream.
      guard flags & MSG_TRUNC != 0 || scatter(bytes, over: buffers, from: done) else { return nil }
      done += bytes.count
      guard flags & MSG_PEEK == 0 else { break }
      file.stack.attempts.note(reading: bytes, from: connection)
      kernel.note(reading: bytes, from: file)
      connection.consume(bytes.count + (connection.skipsNextByte ? 1 : 0), at: file.stack.now)
      if connection.isLocal { kernel.scheduler.noteChange() }
      file.stack.push(connection)
    }
    return done
  }

  private func receive(
    urgentByteAt socket: Socket, into transfer: Transfer, buffers: [IOVector], room: Int
  ) -> Treatment {
    guard let connection = socket.connection else {
      return .failure(socket.backlog == nil ? EINVAL : ENOTCONN)
    }
    let (byte, error) = connection.takeUrgentByte(onlyPeeks: transfer.flags & MSG_PEEK != 0)
    guard let byte else { return .failure(error) }
    name([], isCut: room == 0, after: transfer)
    return scatter([byte], over: buffers, from: 0) ? .answer(min(1, room)) : .failure(EFAULT)
  }

  private func refusal(ofReceiving flags: Int, at socket: Socket) -> Treatment? {
    guard flags & MSG_ERRQUEUE != 0 else { return nil }
    return socket.isStream ? .failure(EAGAIN) : kernel.refuse("IP_RECVERR", with: EAGAIN)
  }

  /// Decides a receive that finds no data: it reports the end of the stream or an error, waits, or fails with `EAGAIN`.
  func awaitData(on file: SocketFile, room: Int, mayWait: Bool) -> Treatment {
    let socket: Socket = file.socket
    let isAtEnd: Bool =
      socket.events & Socket.peerHasClosed != 0 && (socket.isStream || mayWait)
    guard socket.connection?.hasFin != true else {
      socket.noteReportedEnd()
      return .answer(0)
    }
    if case let error = socket.takeError(), error != 0 { return .failure(error) }
    guard socket.connection != nil || !socket.isStream else { return .failure(ENOTCONN) }
    guard !isAtEnd, room > 0 || !socket.isStream else { return .answer(0) }
    return mayWait ? wait(on: file, atMost: SO_RCVTIMEO) ?? .failure(EAGAIN) : wouldBlock()
  }

  private func receive(
    datagramAt socket: Socket, into transfer: Transfer, buffers: [IOVector], room: Int
  ) -> Treatment {
    let datagram: Segment = socket.datagrams[0]
    if transfer.flags & MSG_PEEK == 0 { socket.removeDatagram() }
    // The fourth byte of a name server's reply ends with its error code.
    if datagram.source.port == Self.namePort, datagram.payload.count > 3,
      datagram.payload[3] & 15 != 0
    {
      kernel.noteFailure(of: thread)
    }
    name(
      socket.netlink == nil
        ? datagram.source.socketAddress(in: socket.family) : NetlinkCalls.sender,
      isCut: datagram.payload.count > room,
      with: host.stack.controlMessages(about: datagram, for: socket),
      after: transfer)
    guard scatter(datagram.payload, over: buffers, from: 0) else { return .failure(EFAULT) }
    return .answer(min(datagram.payload.count, transfer.flags & MSG_TRUNC == 0 ? room : .max))
  }

  private func scatter(_ bytes: [UInt8], over buffers: [IOVector], from start: Int) -> Bool {
    clock.noteProgress()
    return thread.scatter(bytes, over: buffers, from: start)
  }

  /// Writes into the program's memory what a receive call returns besides data: flags, control messages and the
  /// sender's address.
  ///
  /// The address is empty for a stream socket.
  private func name(
    _ sender: [UInt8], isCut: Bool = false, with messages: @autoclosure () -> [ControlMessage] = [],
    after transfer: Transfer
  ) {
    let buffer: AddressBuffer
    switch transfer {
    case .buffer, .vectors: return
    case .addressed(_, _, let peer): buffer = peer
    case .message(let pointer, _):
      guard var header = thread.read(pointer) else { return }
      let control = ControlMessage.bytes(
        of: messages(), atMost: header.control.isNull ? 0 : max(0, header.controlLength))
      thread.write(all: control.bytes, to: header.control)
      header.controlLength = control.bytes.count
      header.flags = Int32((isCut ? MSG_TRUNC : 0) | (control.isCut ? MSG_CTRUNC : 0))
      if sender.isEmpty { header.flags |= Int32(transfer.flags & MSG_OOB) }
      thread.write(header, to: pointer)
      guard !header.name.isNull else { return }
      buffer = AddressBuffer(header.name, length: pointer.field(\.nameLength))
    }
    buffer.fill(with: sender, in: thread)
  }

  func send(_ transfer: Transfer, through file: SocketFile) -> Treatment {
    guard file.socket.netlink == nil else {
      return NetlinkCalls(call).send(transfer, from: file.socket)
    }
    guard clock.maySend else { return .postpone }
    clock.noteOutput()
    clock.noteProgress()
    if RawSocketCalls.handles(file.socket) {
      return RawSocketCalls(call).send(transfer, from: file.socket)
    }
    guard file.socket.isStream else { return send(datagram: transfer, through: file) }
    if transfer.flags & MSG_FASTOPEN != 0 { return kernel.refuse("MSG_FASTOPEN", with: EOPNOTSUPP) }
    return send(through: file, flags: transfer.flags) {
      transfer.bytes(in: thread, from: $0, atMost: $1)
    }
  }

  /// Sends on a TCP socket; `take` returns at most `limit` of the call's bytes from `start` on, and whether more
  /// follow.
  func send(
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
    noteUse(of: file.socket, for: .sending)
    let mayWait: Bool = file.isBlocking && flags & MSG_DONTWAIT == 0
    let limit: Int? = mayWait ? nil : file.stack.limitOfWrite()
    while connection.state == .established {
      guard let (bytes, hasMore) = take(done, min(connection.room, limit ?? .max)) else {
        return .failure(EFAULT)
      }
      file.stack.attempts.note(writing: bytes, to: connection, at: file.stack.now)
      kernel.note(writing: bytes, to: file, by: thread)
      connection.write(bytes, wantsMore: hasMore)
      if !bytes.isEmpty { thread.load.noteSend(isLocal: connection.isLocal) }
      if flags & MSG_OOB != 0, !bytes.isEmpty { connection.markUrgent() }
      done += bytes.count
      if connection.isLocal, !bytes.isEmpty { kernel.scheduler.noteChange() }
      file.stack.push(connection)
      guard hasMore else { return .answer(done) }
      if connection.room == 0 || limit != nil { break }
    }
    guard mayWait else { return done > 0 ? .answer(done) : .failure(EAGAIN) }
    thread.call?.progress = done
    let treatment: Treatment = wait(on: file, atMost: SO_SNDTIMEO) ?? .failure(EAGAIN)
    if case .hold = treatment { return treatment }
    return done > 0 ? .answer(done) : treatment
  }

  private func send(datagram transfer: Transfer, through file: SocketFile) -> Treatment {
    let address: Pointer<SocketAddress> = transfer.recipient(in: thread)
    let named: Endpoint? = endpoint(at: address, for: file.socket, isOfPeer: true)
    guard let recipient = address.isNull ? file.socket.peer : named else {
      return .failure(address.isNull ? EDESTADDRREQ : EAFNOSUPPORT)
    }
    guard transfer.flags & MSG_OOB == 0 else { return .failure(EOPNOTSUPP) }
    if let refusal = refusal(toReach: recipient, from: file.socket) { return refusal }
    noteNeglects(in: transfer, from: file.socket)
    let messages: [ControlMessage] = transfer.controlMessages(in: thread)
    guard
      let header = DatagramHeader(
        options: file.socket.options, messages: messages, isIPv6: recipient.isIPv6)
    else { return .failure(EINVAL) }
    let limit: Int = recipient.isIPv6 ? Self.largestDatagram.ipv6 : Self.largestDatagram.ipv4
    guard let (bytes, hasMore) = transfer.bytes(in: thread, atMost: limit) else {
      return .failure(EFAULT)
    }
    guard !hasMore else { return .failure(EMSGSIZE) }
    var error: Int32 = file.socket.takeError()
    if error == 0, file.socket.isShut.writing { error = EPIPE }
    if error == 0 { error = file.stack.send(bytes, from: file.socket, to: recipient, with: header) }
    kernel.scheduler.noteChange()
    if error == 0, recipient.port != Self.namePort {
      thread.load.noteSend(isLocal: file.stack.isOwn(recipient))
    }
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }

  /// Reports the features that a datagram's send asks for and that are not simulated, such as `UDP_CORK`.
  private func noteNeglects(in transfer: Transfer, from socket: Socket) {
    noteUse(of: socket, for: .sending)
    if transfer.flags & MSG_MORE != 0 { noteNeglect(of: "UDP_CORK") }
    if socket.peer == nil,
      socket.options.number(Linux.ip, IP_RECVERR) != 0
        || socket.options.number(Linux.ipv6, IPV6_RECVERR) != 0
    {
      noteNeglect(of: "IP_RECVERR")
    }
    if transfer.controlMessages(in: thread).contains(where: { $0.level == Linux.udp }) {
      noteNeglect(of: "UDP_SEGMENT")
    }
  }

  /// Handles `sendfile` from a regular file to a TCP socket; on a blocking socket it waits until all is sent.
  func sendFile(to file: SocketFile, from source: Descriptor, offset: Pointer<Int>, count: Int)
    -> Treatment
  {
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
