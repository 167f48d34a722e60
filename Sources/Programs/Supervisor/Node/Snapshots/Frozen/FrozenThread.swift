#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of what the real kernel knows of a thread, since only a process's first thread survives `fork`.
struct FrozenThread {
  /// The flags of `clone` for a new thread: `CLONE_VM`, `_FS`, `_FILES`, `_SIGHAND`, `_THREAD`, `_SYSVSEM` and
  /// `_CHILD_CLEARTID`.
  private static let cloneFlags: Int = 0x25_0f00
  /// The `prctl` options `PR_SET_NAME` and `PR_GET_TID_ADDRESS`.
  private static let (setName, getExitWord): (Int, Int) = (15, 40)

  private let thread: TracedThread
  private let isFirst: Bool
  private let registers: Registers
  private let mask: UInt64
  private let name: [UInt8]
  private let supervisor: pid_t = getpid()
  /// The bytes of each register set in `Registers.furtherSets`, such as the vector registers; empty for one that cannot
  /// be read.
  private let vectors: [[UInt8]]
  private var pending: [(signal: SignalInfo, isShared: Bool)] = []
  private var signalStack: stack_t = stack_t()
  /// The address of the word that the kernel clears when the thread exits, on which `pthread_join` waits.
  private var exitWord: Int = 0
  /// The address of the head of the thread's list of robust futexes, and the size of that head.
  private var robustList: (head: Int, size: Int) = (0, 0)

  /// Saves a thread's registers and pending signals, and then blocks all of its signals.
  init(_ thread: TracedThread) {
    thread.transferRegisters(.getRegisters)
    (self.thread, registers, mask, name) = (
      thread, thread.registers, thread.signalMask, thread.realName
    )
    isFirst = thread.identifier == thread.process.identifier
    vectors = Registers.furtherSets.map { set, size in
      [UInt8](unsafeUninitializedCapacity: size) { bytes, count in
        count =
          TraceRequest.getRegisterSet.transfer(
            set: set, of: thread.identifier, at: bytes.baseAddress, size: size) ?? 0
      }
    }
    for isShared in isFirst ? [false, true] : [false] {
      var index: Int = 0
      while let signal = pendingSignal(at: index, isShared: isShared) {
        pending.append((signal, isShared))
        index += 1
      }
    }
    thread.signalMask = .max
  }

  /// Saves what only the thread itself can ask the kernel for: its signal stack, the address that is cleared at its
  /// exit, and its robust futex list.
  mutating func question(by first: Injector) throws(SnapshotObstacle) {
    let inject: Injector = first.moved(to: thread.identifier)
    try SnapshotObstacle.unless(!vectors.contains([]), "the vector registers cannot be read")
    try inject(.signalStack, 0, inject.scratch)
    signalStack = try inject.results(1)[0]
    signalStack.ss_flags &= ~Int32(SS_ONSTACK)
    try inject(.control, Self.getExitWord, inject.scratch)
    exitWord = try inject.results(1)[0]
    try inject(.getRobustList, 0, inject.scratch, inject.scratch + 8)
    let list: [Int] = try inject.results(2)
    robustList = (head: list[0], size: list[1])
  }

  /// Creates the thread again in a fork of its process, with its name, signal stack and pending signals.
  func recreate(by first: Injector, named firstName: [UInt8]) throws(SnapshotObstacle) {
    let inject: Injector =
      isFirst ? first : try first.clone(flags: Self.cloneFlags, clearing: exitWord)
    thread.identifier = inject.thread.identifier
    if isFirst {
      try inject(.setExitWord, exitWord)
    } else if signalStack.ss_size != 0 {
      try inject(.signalStack, inject.lend([signalStack]))
    }
    if robustList.head != 0 { try inject(.setRobustList, robustList.head, robustList.size) }
    if name != firstName { try inject(.control, Self.setName, inject.lend(name + [0])) }
    // A thread may send itself any `siginfo`.
    for (var info, isShared) in pending {
      if info.code <= 0, info.sender == supervisor { info.sender = getpid() }
      let (process, signal, address) = (
        Int(first.thread.identifier), Int(info.signal), inject.lend([info])
      )
      if isShared {
        try inject(.queueSignal, process, signal, address)
      } else {
        try inject(.queueToThread, process, Int(thread.identifier), signal, address)
      }
    }
  }

  /// Restores the new thread's registers, and brings it to the ptrace stop at which the old one was.
  func settle(by first: Injector) throws(SnapshotObstacle) {
    for ((set, _), bytes) in zip(Registers.furtherSets, vectors) {
      let count: Int? = TraceRequest.setRegisterSet.transfer(
        set: set, of: thread.identifier, at: bytes, size: bytes.count)
      try SnapshotObstacle.unless(count != nil, "the vector registers cannot be set")
    }
    let inject: Injector = first.moved(to: thread.identifier)
    thread.registers = registers
    if thread.call != nil { thread.registers.repeatCall() }
    thread.registers.call = -1
    thread.transferRegisters(.setRegisters)
    // Any trapped call leads to a stop at which all registers can be written.
    if thread.call == nil, !Registers.areWholeAfterCall { inject.prepare(.getThread, with: []) }
    if thread.call != nil || !Registers.areWholeAfterCall {
      thread.trace(.resume)
      let stop: Reaper.Report = try inject.awaitStop()
      try SnapshotObstacle.unless(stop.event == .seccomp, "a thread did not return to its call")
    }
    (thread.registers, thread.signalMask) = (registers, mask)
    guard !Registers.areWholeAfterCall else { return }
    if thread.call == nil { thread.registers.call = -1 }
    thread.transferRegisters(.setRegisters)
  }

  private func pendingSignal(at index: Int, isShared: Bool) -> SignalInfo? {
    var info: SignalInfo = SignalInfo()
    let count: Int = [index, 1 << 32 | (isShared ? 1 : 0)].withUnsafeBytes { request in
      withUnsafeMutablePointer(to: &info) {
        thread.trace(
          .peekSignalInfo, address: Int(bitPattern: request.baseAddress), data: Int(bitPattern: $0))
      }
    }
    return count == 1 ? info : nil
  }
}
#endif
