#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// Signals, which stay within the program.
///
/// Signals are real. One becomes pending while its thread is stopped, so it is delivered at a known place.
extension SupervisedProgram {
  private static var ignoredByDefault: UInt64 {
    [SIGCHLD, SIGURG, SIGWINCH, SIGCONT, SIGSTOP, SIGTSTP].reduce(0) { $0 | 1 << ($1 - 1) }
  }

  /// Lets the held threads of a process, or one of them, look whether a signal interrupts them.
  func noteSignal(to process: TracedProcess, only target: TracedThread? = nil) {
    process.hasHadSignal = true
    for thread in target.map({ [$0] }) ?? threads where thread.process === process {
      thread.mayHaveSignal = true
      if thread.call != nil { thread.isRunnable = true }
    }
  }

  /// Whether a signal is pending that ends a wait, under the thread's mask or the one at an address.
  func isInterrupted(_ thread: TracedThread, maskAt address: Int = 0) -> Bool {
    let mask = address == 0 ? nil : thread.read(1, of: UInt64.self, at: address)?.first
    // A mask of the call's own may unblock a signal that has been pending for long.
    guard thread.mayHaveSignal || mask != nil && thread.process.hasHadSignal else { return false }
    thread.mayHaveSignal = false
    let sets = ProcessFile("status", of: thread.identifier)
      .signalSets(["SigPnd", "ShdPnd", "SigBlk", "SigIgn", "SigCgt"])
    let ignored = sets[3] | Self.ignoredByDefault & ~sets[4]
    return (sets[0] | sets[1]) & ~(mask ?? sets[2]) & ~ignored != 0
  }

  /// Like the kernel, it prefers the first thread; whichever we resumed next would take a shared signal.
  private func receiver(of signal: Int32, in process: TracedProcess) -> TracedThread? {
    threads.first {
      $0.identifier == process.identifier && $0.call?.kind != .exit
        && ProcessFile("status", of: $0.identifier).signalSets(["SigBlk"])[0] >> (signal - 1) & 1
          == 0
    }
  }

  func send(_ signal: Int32, to process: TracedProcess, thread: TracedThread? = nil) {
    let target: TracedThread? = thread ?? receiver(of: signal, in: process)
    if let target {
      Kernel.tgkill(Int(process.identifier), Int(target.identifier), Int(signal))
    } else {
      OrreryPlatform.kill(process.identifier, signal)
    }
    noteSignal(to: process, only: target)
  }

  /// The same for a signal with a value; the kernel refuses one that claims to come from itself or `kill`.
  func queue(_ info: SignalInfo, to process: TracedProcess, thread: TracedThread?) {
    let target: TracedThread? = thread ?? receiver(of: info.signal, in: process)
    let result: Int = withUnsafePointer(to: info) { pointer in
      let (identifier, signal) = (Int(process.identifier), Int(info.signal))
      guard let target else {
        return Kernel.queueSignal(identifier, signal, Int(bitPattern: pointer))
      }
      return Kernel.queueToThread(
        identifier, Int(target.identifier), signal, Int(bitPattern: pointer))
    }
    guard result == 0 else { return send(info.signal, to: process, thread: target) }
    noteSignal(to: process, only: target)
  }

  func queueSignal(_ call: SystemCall, from thread: TracedThread) -> Treatment {
    let (arguments, place) = (thread.registers, call == .sigqueue ? 1 : 2)
    guard var info = thread.read(1, of: SignalInfo.self, at: arguments[place + 1])?.first else {
      return .failure(EFAULT)
    }
    info.signal = arguments.integer(place)
    guard (0...64).contains(info.signal) else { return .failure(EINVAL) }
    guard let target = self.thread(named: arguments.integer(place - 1)) else {
      return .failure(ESRCH)
    }
    guard info.signal != 0 else { return .answer(0) }
    queue(info, to: target.process, thread: call == .sigqueue ? nil : target)
    if info.signal == SIGKILL { awaitEnd(of: target.process) }
    return thread.process.hasEnded ? .hold(.nothing) : .answer(0)
  }

  /// Makes a signal that a process takes look as if the program, not the supervisor, had sent it.
  ///
  /// glibc drops a cancellation that comes from another process.
  func disguise(_ info: inout SignalInfo, takenBy process: TracedProcess) {
    if info.code == SignalInfo.ofTimer {
      info.setOverrun(takeOverrun(ofTimer: info.sender, in: process))
    } else if info.isAboutChild {
      info.sender = virtualIdentifier(ofProcess: info.sender)
      info.eraseTimes()
    } else if info.code <= 0, info.sender == getpid() {
      (info.code, info.sender) =
        process.origins[info.signal] ?? (info.code, process.virtualIdentifier)
    } else if info.code <= 0 {
      info.sender = virtualIdentifier(ofProcess: info.sender)
    }
  }

  /// The same for one that a call has written to an address, which may be null.
  @discardableResult
  func disguiseSignal(at address: Int, in thread: TracedThread) -> SignalInfo? {
    guard var info = thread.read(1, of: SignalInfo.self, at: address)?.first else { return nil }
    disguise(&info, takenBy: thread.process)
    thread.write([info], at: address)
    return info
  }

  func sendSignal(_ call: SystemCall, from thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    let signal = arguments.integer(call == .tgkill ? 2 : 1)
    let identifier = arguments.integer(call == .tgkill ? 1 : 0)
    guard (0...64).contains(signal) else { return .failure(EINVAL) }
    let target = call == .kill ? nil : self.thread(named: identifier)
    let receivers = processes.filter { process in
      guard call == .kill else { return process === target?.process }
      // A process group is taken to be its leader's descendants, since `setsid` does nothing.
      guard identifier >= 0 else { return process.isOfFamily(of: 0 &- identifier) }
      return identifier == 0
        || [process.identifier, process.virtualIdentifier].contains(identifier)
    }
    for process in receivers where !process.hasEnded && signal != 0 {
      let code: Int32 = call == .kill ? SignalInfo.ofKill : SignalInfo.ofThreadKill
      process.origins[signal] = (code, thread.process.virtualIdentifier)
      send(signal, to: process, thread: target)
      if signal == SIGKILL { awaitEnd(of: process) }
    }
    if thread.process.hasEnded { return .hold(.nothing) }
    return receivers.isEmpty ? .failure(ESRCH) : .answer(0)
  }

  func awaitSignal(_ call: SystemCall, in thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    guard call == .sigtimedwait else {
      let mask = call == .pause ? 0 : arguments[0]
      return isInterrupted(thread, maskAt: mask) ? .execute : .hold(.nothing)
    }
    let wanted = thread.read(1, of: UInt64.self, at: arguments[0])?.first ?? .max
    if thread.pendingSignals & wanted != 0 { return takeSignal(for: thread) }
    if hasExpired(span(at: arguments[2], in: thread), for: thread) { return .failure(EAGAIN) }
    return isInterrupted(thread) ? .failure(EINTR) : .hold(.nothing)
  }

  /// `sigtimedwait` for a signal that is pending.
  private func takeSignal(for thread: TracedThread) -> Treatment {
    let address: Int = thread.registers[1]
    return .rewrite { [unowned self, unowned thread] signal in
      guard signal > 0, disguiseSignal(at: address, in: thread) == nil else { return signal }
      // Without the details, it may have been that of any timer with this signal.
      for (number, entry) in thread.process.timers
      where entry.isQueued && entry.signal?.signal == Int32(signal) {
        _ = takeOverrun(ofTimer: number, in: thread.process)
      }
      return signal
    }
  }

  func signalFile(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    guard arguments[2] == 8, let mask = thread.read(1, of: UInt64.self, at: arguments[1])?.first
    else { return .failure(EINVAL) }
    guard arguments.integer(0) != -1 else {
      let flags: Int = call == .signalfd4 ? arguments[3] : 0
      return createFile(flags: flags, for: thread) { SignalFile($0, mask: mask) }
    }
    guard let file = thread.process.files.simulated[arguments.integer(0)] as? SignalFile else {
      return .execute
    }
    (file.mask, hasChanged) = (mask, true)
    return .answer(Int(arguments.integer(0)))
  }

  /// A signalfd is ready for the thread that asks, by that thread's pending signals.
  func refreshSignalFiles(for thread: TracedThread) {
    guard thread.process.hasHadSignal, thread.process.files.hasReadableFiles else { return }
    for case let file as SignalFile in thread.process.files.simulated.values {
      if thread.pendingSignals & file.mask != 0 {
        file.placeholder.raise()
      } else {
        file.placeholder.lower()
      }
    }
  }

  /// Takes one signal by `sigtimedwait`, with the program's buffer as room for its arguments.
  func read(_ file: SignalFile, by call: SystemCall, for thread: TracedThread) -> Treatment {
    guard let (address, length) = vectors(of: call, in: thread)?.first, length >= 128 else {
      return .failure(EINVAL)
    }
    guard thread.pendingSignals & file.mask != 0 else { return awaitInput(of: file, in: thread) }
    guard thread.write([file.mask], at: address) else { return .failure(EFAULT) }
    file.placeholder.lower()
    clock.emptyPolls = 0
    let arguments: [Int: Int] = [0: address, 1: address, 2: 0, 3: 8]
    return .rewrite(call: SystemCall.sigtimedwait.rawValue, arguments: arguments) {
      [unowned self, unowned thread] signal in
      guard signal > 0, let info = disguiseSignal(at: address, in: thread) else { return signal }
      thread.write(info.record, at: address)
      return 128
    }
  }

  /// The kernel reports the exit of a process's first thread only after all others, so it waits for them.
  func exit(_ thread: TracedThread) -> Treatment {
    let isFirst = thread.identifier == thread.process.identifier
    let hasSiblings = threads.contains { $0.process === thread.process && $0 !== thread }
    return isFirst && hasSiblings ? .hold(.change) : .execute
  }
}
#endif
