#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// An open real file on which a system call may block: a pipe, a Unix socket, an eventfd or a pidfd.
///
/// The supervisor polls its duplicate of the descriptor to learn whether a call would block, and keeps the thread
/// stopped until it would not.
final class StreamFile: OpenFile {
  /// The most bytes that can be written without blocking to a pipe that polls as writable.
  private static let atomicWrite: Int = 4_096
  /// The most bytes that `sendmsg` is trusted to send without blocking on a writable Unix socket with the default
  /// buffer.
  private static let wholeMessage: Int = 131_072

  let copy: Descriptor
  let isSocket: Bool
  var isSeekable: Bool { false }

  init(_ copy: Descriptor, isSocket: Bool) {
    self.copy = copy
    self.isSocket = isSocket
  }

  func events(among wanted: Int32) -> Int32 { copy.ready(for: wanted) }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    let transfer: Transfer = access.transfer
    if case .buffer(let buffer) = transfer, buffer.length <= 0 { return .execute }
    if case .addressed(let buffer, let flags, _) = transfer, isSocket,
      flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL, transfer.mayWait(on: copy),
      let treatment = read(whole: buffer, in: call)
    {
      return treatment
    }
    guard copy.ready(for: POLLIN) == 0 else {
      call.clock.noteProgress()
      // A writer may have room now.
      return isSocket ? PassingCalls(call).receive(into: transfer) : call.executeChange()
    }
    if rejects(isWrite: false) { return .execute }
    guard transfer.mayWait(on: copy) else { return call.wouldBlock() }
    if isSocket, call.hasExpired(copy.timeout(SO_RCVTIMEO).map { Nanoseconds($0) }) {
      return .failure(EAGAIN)
    }
    return call.isInterrupted() ? .execute : .hold(.change)
  }

  /// Performs a read with `MSG_WAITALL` in parts, since the real call would block half way; nil if splitting is not
  /// needed.
  private func read(whole buffer: IOVector, in call: CallContext) -> Treatment? {
    var done: Int = call.thread.call?.progress ?? 0
    let count: Int = min(copy.unreadCount, buffer.length - done)
    guard done > 0 || count > 0 && count < buffer.length && !copy.keepsMessageBounds else {
      return nil
    }
    if count > 0 {
      guard let bytes = try? Descriptor.read(copy.number, atMost: count),
        call.thread.write(all: bytes, to: buffer.base.advanced(by: done))
      else { return .failure(EFAULT) }
      done += bytes.count
      call.kernel.scheduler.noteChange()
    }
    call.thread.call?.progress = done
    // With nothing unread, it is ready only at its end.
    let isOver: Bool =
      done == buffer.length || copy.ready(for: POLLIN) != 0
      || call.hasExpired(copy.timeout(SO_RCVTIMEO).map { Nanoseconds($0) }) || call.isInterrupted()
    return isOver ? .answer(done) : .hold(.change)
  }

  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    let transfer: Transfer = access.transfer
    if call.kernel.host != nil, SocketCalls(call).isForeign(transfer.recipient(in: call.thread)) {
      return .failure(ECONNREFUSED)
    }
    let messages: [ControlMessage] = transfer.controlMessages(in: call.thread)
    let execute = { PassingCalls(call).send(messages, of: transfer) }
    guard transfer.mayWait(on: copy) else { return execute() }
    guard copy.ready(for: POLLOUT) != 0 else {
      let fails: Bool = rejects(isWrite: true)
      return fails ? .execute : awaitRoom(in: call)
    }
    let whole: Int = if case .message = transfer { Self.wholeMessage } else { Self.atomicWrite }
    guard messages.isEmpty, !isSocket || !copy.keepsMessageBounds,
      let (bytes, _) = transfer.bytes(in: call.thread), bytes.count > whole
    else { return execute() }
    return write(inParts: bytes, in: call)
  }

  /// Carries out a long write in parts as the reader makes room, since the real call would block half way.
  private func write(inParts bytes: [UInt8], in call: CallContext) -> Treatment {
    var done: Int = call.thread.call?.progress ?? 0
    while done < bytes.count, case let events = copy.ready(for: POLLOUT), events != 0 {
      // The kernel's own write fails, and raises SIGPIPE in the program.
      guard events == POLLOUT else { return done > 0 ? .answer(done) : .execute }
      let count: Int = bytes[done...].prefix(Self.atomicWrite).withUnsafeBytes {
        OrreryPlatform.write(copy.number, $0.baseAddress, $0.count)
      }
      guard count > 0 else { return done > 0 ? .answer(done) : .failure(errno) }
      done += count
      call.kernel.scheduler.noteChange()
    }
    call.thread.call?.progress = done
    return done == bytes.count ? .answer(done) : awaitRoom(in: call)
  }

  private func awaitRoom(in call: CallContext) -> Treatment {
    let done: Int = call.thread.call?.progress ?? 0
    if call.hasExpired(copy.timeout(SO_SNDTIMEO).map { Nanoseconds($0) }) {
      return done > 0 ? .answer(done) : .failure(EAGAIN)
    }
    guard call.isInterrupted() else { return .hold(.change) }
    return done > 0 ? .answer(done) : .execute
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    let result: Int = end.offer(bytes)
    if result == -Int(EPIPE) {
      call.kernel.signals.send(SIGPIPE, to: call.process, thread: call.thread)
    }
    return .answer(result)
  }

  /// Whether Linux fails a read or write at once although `poll` never reports it ready, as on the wrong end of a pipe.
  private func rejects(isWrite: Bool) -> Bool {
    isSocket ? copy.isListening : copy.flags & O_ACCMODE == (isWrite ? O_RDONLY : O_WRONLY)
  }
}
#endif
