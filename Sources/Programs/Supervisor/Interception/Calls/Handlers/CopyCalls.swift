#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Handles the calls that copy between descriptors: `sendfile`, `splice`, `tee` and `copy_file_range`.
///
/// The supervisor moves the bytes itself, so that the simulated sockets, disk and outputs see them. The source gives up
/// only what the target has taken, so a call that has to wait leaves nothing half done.
struct CopyCalls: ServerCallHandler {
  /// The flag `SPLICE_F_NONBLOCK`.
  static let withoutWaiting: Int = 2
  /// The most bytes that one call copies into a regular file, and into a pipe or socket.
  static let most: (ofFile: Int, ofStream: Int) = (1 << 26, 1 << 18)

  let call: CallContext

  /// Checks that a copy's source is open for reading and its target for writing, and passes both to `decide`.
  private func withEnds(
    from input: (number: Int32, offset: Pointer<Int>),
    to output: (number: Int32, offset: Pointer<Int>),
    decide: (_ source: CopyEnd, _ target: CopyEnd) -> Treatment
  ) -> Treatment {
    // A write to a file with `O_DSYNC` has begun a sync.
    guard thread.call?.sync == nil else { return DiskCalls(call).awaitSync() }
    var ends: [CopyEnd] = []
    for (end, wrongAccess) in [(input, O_WRONLY), (output, O_RDONLY)] {
      guard let file = file(end.number), let copy = try? process.copy(of: end.number),
        fcntl(copy.number, F_GETFL) & O_ACCMODE != wrongAccess
      else { return .failure(EBADF) }
      let given: Int? = thread.read(end.offset)
      guard given != nil || end.offset.isNull else { return .failure(EFAULT) }
      ends.append(CopyEnd(end.number, file: file, copy: copy, offset: end.offset, given: given))
    }
    return decide(ends[0], ends[1])
  }

  func sendFile(to output: Int32, from input: Int32, offset: Pointer<Int>, count: Int) -> Treatment
  {
    withEnds(from: (input, offset), to: (output, .null)) { source, target in
      guard offset.isNull || !source.isPipe && !source.isSocket else { return .failure(ESPIPE) }
      guard count >= 0, !source.isPipe, !source.isSocket || target.isPipe else {
        return .failure(EINVAL)
      }
      if let file = target.socket, file.socket.isStream, source.status.isRegular,
        !(source.file is ProcFile)
      {
        return SocketTransfers(call).sendFile(
          to: file, from: source.copy, offset: offset, count: count)
      }
      return copy(count, from: source, to: target, pipesWait: target.isBlocking)
    }
  }

  func splice(
    from input: (number: Int32, offset: Pointer<Int>),
    to output: (number: Int32, offset: Pointer<Int>),
    count: Int, flags: UInt32, keepsSource: Bool = false
  ) -> Treatment {
    guard count != 0 else { return .answer(0) }
    guard flags < 16 else { return .failure(EINVAL) }
    return withEnds(from: input, to: output) { source, target in
      let pipes: [CopyEnd] = [source, target].filter(\.isPipe)
      guard pipes.allSatisfy(\.offset.isNull) else { return .failure(ESPIPE) }
      guard pipes.count >= (keepsSource ? 2 : 1), source.status.inode != target.status.inode,
        [source, target].allSatisfy({ !$0.isSocket || $0.offset.isNull })
      else { return .failure(EINVAL) }
      let waits: Bool = Int(flags) & Self.withoutWaiting == 0 && pipes.allSatisfy(\.isBlocking)
      return copy(
        count < 0 ? .max : count, from: source, to: target, pipesWait: waits,
        keepsSource: keepsSource)
    }
  }

  /// Handles `copy_file_range`, and allows it between any two file systems, so that the result does not depend on the
  /// real machine's mounts.
  func copyRange(
    from input: (number: Int32, offset: Pointer<Int>),
    to output: (number: Int32, offset: Pointer<Int>),
    count: Int, flags: UInt32
  ) -> Treatment {
    withEnds(from: input, to: output) { source, target in
      guard flags == 0 else { return .failure(EINVAL) }
      guard !source.status.isDirectory else { return .failure(EISDIR) }
      guard source.status.isRegular, target.status.isRegular, source.start >= 0, target.start >= 0
      else { return .failure(EINVAL) }
      guard target.flags & O_APPEND == 0 else { return .failure(EBADF) }
      let count: Int = min(count < 0 ? .max : count, max(0, source.status.st_size - source.start))
      guard source.status.inode != target.status.inode || abs(source.start - target.start) >= count
      else {
        return .failure(EINVAL)
      }
      return copy(count, from: source, to: target, pipesWait: false)
    }
  }

  private func copy(
    _ count: Int, from source: CopyEnd, to target: CopyEnd, pipesWait: Bool,
    keepsSource: Bool = false
  ) -> Treatment {
    guard source.isSuitable, target.isSuitable,
      [source, target].allSatisfy({ (0..<1 << 62).contains($0.start) }),
      target.flags & O_APPEND == 0 || target.isPipe
    else { return .failure(EINVAL) }
    guard !source.keepsMessageBounds, !target.keepsMessageBounds else {
      return kernel.refuse(call.name, with: EINVAL)
    }
    guard count > 0 else { return .answer(0) }
    guard clock.maySend else { return .postpone }
    let limit: Int = min(count, target.status.isRegular ? Self.most.ofFile : Self.most.ofStream)
    guard let bytes = source.file.peek(at: source, atMost: limit, in: call) else {
      return kernel.refuse(call.name, with: EINVAL)
    }
    guard !bytes.isEmpty else { return awaitBytes(from: source, pipesWait: pipesWait) }
    let treatment: Treatment = target.file.take(bytes, at: target, in: call)
    guard case .answer(let taken) = treatment else { return treatment }
    guard taken != -Int(EAGAIN) else {
      let waits: Bool = target.isPipe ? pipesWait : target.isBlocking
      return (waits ? wait(for: target, atMost: SO_SNDTIMEO) : nil) ?? .failure(EAGAIN)
    }
    guard taken > 0 else { return treatment }
    if !keepsSource { consume(taken, of: source) }
    target.advance(by: taken, in: thread)
    clock.noteProgress()
    kernel.scheduler.noteChange()
    return (target.file as? DiskFile)?.endWrite(
      to: target.start..<target.start + taken, flags: target.flags, in: call) ?? treatment
  }

  private func consume(_ count: Int, of source: CopyEnd) {
    if let file = source.socket, let connection = file.socket.connection {
      connection.consume(count, at: file.stack.now)
      file.stack.push(connection)
    } else if source.isPipe || source.isSocket {
      _ = try? Descriptor.read(source.copy.number, atMost: count)
    } else {
      source.advance(by: count, in: thread)
    }
  }

  /// Decides a copy whose source has no bytes: it waits, fails with `EAGAIN`, or returns zero at the end of the file.
  private func awaitBytes(from source: CopyEnd, pipesWait: Bool) -> Treatment {
    if let file = source.socket {
      return SocketTransfers(call).awaitData(on: file, room: 1, mayWait: file.isBlocking)
    }
    // With nothing unread, a pipe or socket is ready only at its end.
    guard source.isPipe || source.isSocket, source.copy.ready(for: POLLIN) == 0 else {
      return .answer(0)
    }
    guard pipesWait, source.isBlocking else { return wouldBlock() }
    return wait(for: source, atMost: SO_RCVTIMEO) ?? .failure(EAGAIN)
  }

  private func wait(for end: CopyEnd, atMost option: Int32) -> Treatment? {
    wait(atMost: end.socket?.socket.options.timeout(option) ?? end.copy.timeout(option))
  }
}
#endif
