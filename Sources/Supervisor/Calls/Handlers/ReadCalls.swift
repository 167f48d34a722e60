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
    case .stream(let copy, let isSocket): read(copy, isSocket: isSocket, into: transfer)
    default: .execute
    }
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
    guard copy.ready(for: POLLIN) == 0 else {
      clock.noteProgress()
      // A writer may have room now.
      return executeChange()
    }
    guard transfer.mayWait(on: copy) else { return wouldBlock() }
    if isSocket, hasExpired(copy.timeout(SO_RCVTIMEO)) { return .failure(EAGAIN) }
    return isInterrupted() ? .execute : .hold(.change)
  }
}
#endif
