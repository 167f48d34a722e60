#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles `sendmmsg` and `recvmmsg` as a series of single calls; an error is reported only if it hits the first
/// message.
struct BatchCalls: ServerCallHandler {
  /// The flag `MSG_WAITFORONE`, with which `recvmmsg` waits only for the first message.
  private static let waitsForOne: Int = 0x1_0000

  let call: CallContext

  private func message(_ index: Int, of list: Pointer<BatchEntry>, flags: Int) -> Transfer {
    .message(list.advanced(by: index).cast(), flags: flags)
  }

  private func note(length: Int, of index: Int, in list: Pointer<BatchEntry>) {
    thread.write(UInt32(length), to: list.advanced(by: index).field(\.length))
  }

  /// Handles `sendmmsg`, which blocks for buffer space only at its first message.
  func send(through number: Int32, list: Pointer<BatchEntry>, count: UInt32, flags: Int)
    -> Treatment
  {
    let count: Int = min(Int(count), Linux.mostVectors)
    guard count > 0, let file = simulated(SocketFile.self, number) else {
      return forward(number, list: list, count: count, flags: flags, isSending: true)
    }
    for index in 0..<count {
      let transfer: Transfer = message(
        index, of: list, flags: flags | (index == 0 ? 0 : MSG_DONTWAIT))
      let treatment: Treatment = SocketTransfers(call).send(transfer, through: file)
      guard case .answer(let length) = treatment, length >= 0 else {
        return index == 0 ? treatment : .answer(index)
      }
      note(length: length, of: index, in: list)
      thread.call?.progress = 0
      guard transfer.bytes(in: thread, from: length, atMost: 0)?.hasMore == false else {
        return .answer(index + 1)
      }
    }
    return .answer(count)
  }

  /// Handles `recvmmsg`.
  ///
  /// With a timeout it waits only for the first message; Linux too checks the timeout only after a message.
  func receive(
    from number: Int32, list: Pointer<BatchEntry>, count: UInt32, flags: Int,
    timeout: Pointer<TimeSpec>
  ) -> Treatment {
    guard thread.read(timeout)?.isMalformed != true else { return .failure(EINVAL) }
    let count: Int = min(Int(count), Linux.mostVectors)
    guard count > 0, let file = simulated(SocketFile.self, number) else {
      return forward(number, list: list, count: count, flags: flags, isSending: false)
    }
    let waitsForAll: Bool =
      file.isBlocking && flags & (Self.waitsForOne | MSG_DONTWAIT) == 0 && timeout.isNull
    // While it is held, its progress counts messages.
    for index in (thread.call?.progress ?? 0)..<count {
      let events: Int32 = file.events
      if index > 0, events & POLLERR != 0 || !waitsForAll && events & POLLIN == 0 {
        return .answer(index)
      }
      thread.call?.progress = 0
      let treatment: Treatment = SocketTransfers(call).receive(
        from: file, into: message(index, of: list, flags: flags & ~MSG_WAITALL))
      thread.call?.progress = index
      if case .hold = treatment { return treatment }
      guard case .answer(let length) = treatment, length >= 0 else {
        return index == 0 ? treatment : .answer(index)
      }
      note(length: length, of: index, in: list)
    }
    return .answer(count)
  }

  /// Handles `sendmmsg` or `recvmmsg` on a real Unix socket.
  ///
  /// The first message is handled like a single `sendmsg` or `recvmsg`. The real kernel may transfer further ones in
  /// the same call, up to the first that has control data.
  private func forward(
    _ number: Int32, list: Pointer<BatchEntry>, count: Int, flags: Int, isSending: Bool
  ) -> Treatment {
    guard count > 0, file(number)?.isSocket == true, let copy = (file(number) as? StreamFile)?.copy
    else { return .execute }
    let first: Transfer = message(0, of: list, flags: flags)
    let treatment: Treatment =
      isSending
      ? TransferCalls(call).write(number, from: first)
      : TransferCalls(call).read(number, into: first)
    switch treatment {
    case .answer(let length) where length >= 0:
      note(length: length, of: 0, in: list)
      return .answer(1)
    case .rewrite(_, _, let finish): return .rewrite(arguments: [2: 1, 4: 0], finish: finish)
    case .execute where copy.ready(for: isSending ? POLLOUT : POLLIN) != 0:
      let special: Int? = (1..<count).first { index in
        let next: Transfer = message(index, of: list, flags: flags)
        return next.controlBuffer(in: thread) != nil
          || isSending && SocketCalls(call).isForeign(next.recipient(in: thread))
      }
      return .rewrite(arguments: [2: special ?? count, 3: flags | MSG_DONTWAIT, 4: 0])
    case .execute: return .rewrite(arguments: [2: 1, 4: 0])
    default: return treatment
    }
  }
}
#endif
