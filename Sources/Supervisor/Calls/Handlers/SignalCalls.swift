#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that send signals and wait for them.
struct SignalCalls: CallHandler {
  let call: CallContext

  /// `kill`.
  func send(_ signal: Int32, toProcess identifier: pid_t) -> Treatment {
    let receivers: [TracedProcess] = kernel.table.processes.filter {
      // A process group is taken to be its leader's descendants, since `setsid` does nothing.
      guard identifier >= 0 else { return $0.isOfFamily(of: 0 &- identifier) }
      return identifier == 0 || [$0.identifier, $0.virtualIdentifier].contains(identifier)
    }
    return send(signal, to: receivers, thread: nil, code: SignalInfo.ofKill)
  }

  /// `tkill` and `tgkill`.
  func send(_ signal: Int32, toThread identifier: pid_t) -> Treatment {
    let target: TracedThread? = kernel.table.thread(named: identifier)
    let receivers: [TracedProcess] = target.map { [$0.process] } ?? []
    return send(signal, to: receivers, thread: target, code: SignalInfo.ofThreadKill)
  }

  private func send(
    _ signal: Int32, to receivers: [TracedProcess], thread target: TracedThread?, code: Int32
  ) -> Treatment {
    guard (0...Linux.lastSignal).contains(signal) else { return .failure(EINVAL) }
    for receiver in receivers where !receiver.hasEnded && signal != 0 {
      kernel.signals.send(
        signal, to: receiver, thread: target, from: (code, process.virtualIdentifier))
      if signal == SIGKILL { Reaper(kernel: kernel).awaitEnd(of: receiver) }
    }
    if process.hasEnded { return .hold(.nothing) }
    return receivers.isEmpty ? .failure(ESRCH) : .answer(0)
  }

  /// `sigqueue`, to a process or to one of its threads.
  func queue(
    _ signal: Int32, with details: Pointer<SignalInfo>, to identifier: pid_t, isThread: Bool
  ) -> Treatment {
    guard var info = thread.read(details) else { return .failure(EFAULT) }
    info.signal = signal
    guard (0...Linux.lastSignal).contains(signal) else { return .failure(EINVAL) }
    guard let target = kernel.table.thread(named: identifier) else { return .failure(ESRCH) }
    guard signal != 0 else { return .answer(0) }
    kernel.signals.queue(info, to: target.process, thread: isThread ? target : nil)
    if signal == SIGKILL { Reaper(kernel: kernel).awaitEnd(of: target.process) }
    return process.hasEnded ? .hold(.nothing) : .answer(0)
  }

  /// `pause` and `sigsuspend`.
  func suspend(under mask: Pointer<UInt64>) -> Treatment {
    isInterrupted(under: mask) ? .execute : .hold(.nothing)
  }

  /// `sigtimedwait`.
  func take(
    oneOf wanted: Pointer<UInt64>, into details: Pointer<SignalInfo>, timeout: Pointer<TimeSpec>
  ) -> Treatment {
    guard thread.pendingSignals & (thread.read(wanted) ?? .max) != 0 else {
      if hasExpired(span(at: timeout)) { return .failure(EAGAIN) }
      return isInterrupted() ? .failure(EINTR) : .hold(.nothing)
    }
    return .rewrite { signal in
      if signal > 0, kernel.signals.disguise(at: details, in: thread) == nil {
        process.timers.takeOverruns(ofSignal: Int32(signal), at: clock.now)
      }
      return signal
    }
  }

  /// `signalfd`, which creates a file if the descriptor is -1.
  func setFile(_ number: Int32, mask given: Pointer<UInt64>, size: Int, flags: Int) -> Treatment {
    guard size == MemoryLayout<UInt64>.size, let mask = thread.read(given) else {
      return .failure(EINVAL)
    }
    guard number != -1 else {
      return DescriptorCalls(call).create(flags: flags) { SignalFile($0, mask: mask) }
    }
    guard let file = simulated(SignalFile.self, number) else { return .execute }
    file.mask = mask
    kernel.scheduler.noteChange()
    return .answer(Int(number))
  }

  /// Takes one signal by `sigtimedwait`, with the program's buffer as room for its arguments.
  func read(_ file: SignalFile, into transfer: Transfer) -> Treatment {
    let size: Int = MemoryLayout<SignalRecord>.size
    guard let buffer = transfer.buffers(in: thread)?.first, buffer.length >= size else {
      return .failure(EINVAL)
    }
    guard thread.pendingSignals & file.mask != 0 else { return awaitInput(of: file) }
    guard thread.write(file.mask, to: buffer.base.cast()) else { return .failure(EFAULT) }
    file.placeholder.lower()
    clock.noteProgress()
    let room: Int = buffer.base.address
    let arguments: [Int: Int] = [0: room, 1: room, 2: 0, 3: MemoryLayout<UInt64>.size]
    return .rewrite(call: .takeSignal, arguments: arguments) { signal in
      guard signal > 0, let info = kernel.signals.disguise(at: Pointer(room), in: thread) else {
        return signal
      }
      thread.write(SignalRecord(info), to: Pointer(room))
      return size
    }
  }
}
#endif
