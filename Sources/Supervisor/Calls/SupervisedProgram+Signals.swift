#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Signals and child processes, which stay within the program.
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
  func send(_ signal: Int32, to process: TracedProcess, thread: TracedThread? = nil) {
    let target =
      thread
      ?? threads.first {
        $0.identifier == process.identifier && $0.call?.kind != .exit
          && ProcessFile("status", of: $0.identifier).signalSets(["SigBlk"])[0] >> (signal - 1) & 1
            == 0
      }
    if let target {
      Kernel.tgkill(Int(process.identifier), Int(target.identifier), Int(signal))
    } else {
      OrreryPlatform.kill(process.identifier, signal)
    }
    noteSignal(to: process, only: target)
  }

  func sendSignal(_ call: SystemCall, from thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    let signal = arguments.integer(call == .tgkill ? 2 : 1)
    let identifier = arguments.integer(call == .tgkill ? 1 : 0)
    guard (0...64).contains(signal) else { return .failure(EINVAL) }
    let target = call == .kill ? nil : threads.first { $0.identifier == identifier }
    let receivers = processes.filter { process in
      guard call == .kill else { return process === target?.process }
      // A process group is taken to be its leader's descendants, since `setsid` does nothing.
      guard identifier >= 0 else { return process.isOfFamily(of: 0 &- identifier) }
      return identifier == 0
        || [process.identifier, process.virtualIdentifier].contains(identifier)
    }
    for process in receivers where !process.hasEnded && signal != 0 {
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
    let sets = ProcessFile("status", of: thread.identifier).signalSets(["SigPnd", "ShdPnd"])
    if (sets[0] | sets[1]) & wanted != 0 { return .execute }
    if hasExpired(span(at: arguments[2], in: thread), for: thread) { return .failure(EAGAIN) }
    return isInterrupted(thread) ? .failure(EINTR) : .hold(.nothing)
  }

  func awaitChild(_ call: SystemCall, in thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    let options = arguments.integer(call == .wait4 ? 2 : 3)
    let isForOne = call == .wait4 ? arguments.integer(0) > 0 : arguments.integer(0) == 1
    let wanted = arguments.integer(call == .wait4 ? 0 : 1)
    let children = processes.filter {
      $0.parent === thread.process && (!isForOne || $0.identifier == wanted)
    }
    // A child that has ended takes signals until its parent has reaped it.
    let wouldWait =
      options & WNOHANG == 0 && children.contains { !$0.hasEnded }
      && !children.contains { $0.hasEnded && OrreryPlatform.kill($0.identifier, 0) == 0 }
    return wouldWait && !isInterrupted(thread) ? .hold(.change) : .execute
  }

  /// The kernel reports the exit of a process's first thread only after all others, so it waits for them.
  func exit(_ thread: TracedThread) -> Treatment {
    let isFirst = thread.identifier == thread.process.identifier
    let hasSiblings = threads.contains { $0.process === thread.process && $0 !== thread }
    return isFirst && hasSiblings ? .hold(.change) : .execute
  }
}
#endif
