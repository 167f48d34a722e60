#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Reads from any descriptor; those that would wait are held.
struct ReadCalls: CallHandler {
  let call: CallContext

  func read(_ number: Int32, into transfer: Transfer) -> Treatment {
    switch file(number) {
    case .random: readRandom(into: transfer)
    case .simulated(let file as SocketFile):
      SocketTransfers(call).receive(from: file, into: transfer)
    case .simulated(let file as TimerFile) where transfer.isPlain:
      TimerCalls(call).read(file, into: transfer)
    case .simulated(let file as SignalFile) where transfer.isPlain:
      SignalCalls(call).read(file, into: transfer)
    case .simulated(let file as TerminalFile) where transfer.isPlain:
      TerminalCalls(call).read(file, into: transfer)
    case .stream(let copy, let isSocket): read(copy, isSocket: isSocket, into: transfer)
    default: .execute
    }
  }

  /// `preadv` and `preadv2`.
  func read(_ number: Int32, into transfer: Transfer, at offset: Int?) -> Treatment {
    if case .random = file(number) { return readRandom(into: transfer) }
    return offset == nil ? read(number, into: transfer) : .execute
  }

  /// Fills a buffer with seeded bytes; like the kernel, with fewer than a huge one holds.
  func fill(_ buffer: IOVector) -> Treatment {
    let bytes: [UInt8] = kernel.randomness.bytes(count: min(max(0, buffer.length), 1 << 25))
    return answer(bytes.count, writingAll: bytes, to: buffer.base)
  }

  private func readRandom(into transfer: Transfer) -> Treatment {
    switch transfer {
    case .buffer(let buffer), .positioned(let buffer): return fill(buffer)
    case .addressed, .message: return .execute
    case .vectors:
      guard let buffers = transfer.buffers(in: thread) else { return .failure(EFAULT) }
      return .answer(
        buffers.reduce(0) { total, buffer in
          guard case .answer(let count) = fill(buffer) else { return total }
          return total + max(0, count)
        })
    }
  }

  private func read(_ copy: Descriptor, isSocket: Bool, into transfer: Transfer) -> Treatment {
    if case .positioned = transfer { return .execute }
    if case .buffer(let buffer) = transfer, buffer.length <= 0 { return .execute }
    if case .addressed(let buffer, let flags, _) = transfer, isSocket,
      flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL, transfer.mayWait(on: copy),
      let treatment = read(whole: buffer, from: copy)
    {
      return treatment
    }
    guard copy.ready(for: POLLIN) == 0 else {
      clock.noteProgress()
      // A writer may have room now.
      return isSocket ? PassingCalls(call).receive(into: transfer) : executeChange()
    }
    if copy.rejects(transfer, isSocket: isSocket, isWrite: false) { return .execute }
    guard transfer.mayWait(on: copy) else { return wouldBlock() }
    if isSocket, hasExpired(copy.timeout(SO_RCVTIMEO)) { return .failure(EAGAIN) }
    return isInterrupted() ? .execute : .hold(.change)
  }

  /// `MSG_WAITALL` would wait half way, so we read the parts ourselves; nil if there is no need.
  private func read(whole buffer: IOVector, from copy: Descriptor) -> Treatment? {
    var done: Int = thread.call?.progress ?? 0
    let count: Int = min(copy.unreadCount, buffer.length - done)
    guard done > 0 || count > 0 && count < buffer.length && !copy.keepsMessageBounds else {
      return nil
    }
    if count > 0 {
      guard let bytes = try? Descriptor.read(copy.number, atMost: count),
        thread.write(all: bytes, to: buffer.base.advanced(by: done))
      else { return .failure(EFAULT) }
      done += bytes.count
      kernel.scheduler.noteChange()
    }
    thread.call?.progress = done
    // With nothing unread, it is ready only at its end.
    let isOver: Bool =
      done == buffer.length || copy.ready(for: POLLIN) != 0
      || hasExpired(copy.timeout(SO_RCVTIMEO)) || isInterrupted()
    return isOver ? .answer(done) : .hold(.change)
  }
}
#endif
