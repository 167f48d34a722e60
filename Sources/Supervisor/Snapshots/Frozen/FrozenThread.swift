#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What the kernel knows of a thread, none of which but the first one's survives `fork`.
struct FrozenThread {
  /// `CLONE_VM`, `_FS`, `_FILES`, `_SIGHAND`, `_THREAD`, `_SYSVSEM` and `_CHILD_CLEARTID`.
  private static let cloneFlags: Int = 0x25_0f00
  /// `PR_SET_NAME`, `PR_GET_TID_ADDRESS` and `NT_X86_XSTATE`.
  private static let (setName, getExitWord, extendedState): (Int, Int, Int) = (15, 40, 0x202)

  private let thread: TracedThread
  private let isFirst: Bool
  private let registers: Registers
  private let mask: UInt64
  private let name: [UInt8]
  private let niceness: Int
  private let supervisor: pid_t = getpid()
  private var vectors: [UInt8] = Array(repeating: 0, count: 16 << 10)
  private var pending: [(signal: SignalInfo, isShared: Bool)] = []
  /// A `stack_t`, the address that the kernel clears at its exit, and its robust list with that head's size.
  private var words: [Int] = []

  /// Blocks all of its signals.
  init(_ thread: TracedThread) {
    thread.transferRegisters(.getRegisters)
    (self.thread, registers, mask, name) = (
      thread, thread.registers, thread.signalMask, thread.realName
    )
    isFirst = thread.identifier == thread.process.identifier
    niceness = 20 - Kernel.getPriority(0, Int(thread.identifier))
    vectors = Self.transfer(vectors, by: .getRegisterSet, of: thread)
    for isShared in isFirst ? [false, true] : [false] {
      var place: Int = 0
      while let signal = pendingSignal(at: place, isShared: isShared) {
        pending.append((signal, isShared))
        place += 1
      }
    }
    thread.signalMask = .max
  }

  /// Asks it for what only it can tell.
  mutating func question(by first: Injector) throws(SnapshotObstacle) {
    let inject: Injector = first.moved(to: thread.identifier)
    try SnapshotObstacle.unless(!vectors.isEmpty, "the vector registers cannot be read")
    try inject(.signalStack, 0, inject.scratch)
    try inject(.control, Self.getExitWord, inject.scratch + 24)
    try inject(.getRobustList, 0, inject.scratch + 32, inject.scratch + 40)
    words = try inject.results(6)
  }

  /// Makes it again in a fork of its process.
  func recreate(by first: Injector, named firstName: [UInt8]) throws(SnapshotObstacle) {
    let inject: Injector =
      isFirst ? first : try first.clone(flags: Self.cloneFlags, clearing: words[3])
    thread.identifier = inject.thread.identifier
    if isFirst {
      try inject(.setExitWord, words[3])
    } else if words[2] != 0 {
      try inject(.signalStack, inject.lend([words[0], words[1] & ~Int(SS_ONSTACK), words[2]]))
    }
    if words[4] != 0 { try inject(.setRobustList, words[4], words[5]) }
    if name != firstName { try inject(.control, Self.setName, inject.lend(name + [0])) }
    Kernel.setPriority(0, Int(thread.identifier), niceness)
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

  /// Brings the new thread to the stop at which the old one was.
  func settle(by first: Injector) throws(SnapshotObstacle) {
    try SnapshotObstacle.unless(
      !Self.transfer(vectors, by: .setRegisterSet, of: thread).isEmpty,
      "the vector registers cannot be set")
    thread.registers = registers
    if thread.call != nil { thread.registers.repeatCall() }
    thread.registers.call = -1
    thread.transferRegisters(.setRegisters)
    if thread.call != nil {
      thread.trace(.resume)
      let stop: Reaper.Report = try first.moved(to: thread.identifier).awaitStop()
      try SnapshotObstacle.unless(stop.event == .seccomp, "a thread did not return to its call")
    }
    (thread.registers, thread.signalMask) = (registers, mask)
  }

  private func pendingSignal(at place: Int, isShared: Bool) -> SignalInfo? {
    var info: SignalInfo = SignalInfo()
    let count: Int = [place, 1 << 32 | (isShared ? 1 : 0)].withUnsafeBytes { request in
      withUnsafeMutablePointer(to: &info) {
        thread.trace(
          .peekSignalInfo, address: Int(bitPattern: request.baseAddress), data: Int(bitPattern: $0))
      }
    }
    return count == 1 ? info : nil
  }

  /// Returns the bytes that the kernel has read or written; none if it fails.
  private static func transfer(_ bytes: [UInt8], by request: TraceRequest, of thread: TracedThread)
    -> [UInt8]
  {
    var bytes: [UInt8] = bytes
    let count: Int = bytes.withUnsafeMutableBytes { buffer in
      var vector: IOVector = IOVector(
        base: Pointer(Int(bitPattern: buffer.baseAddress)), length: buffer.count)
      let result: Int = withUnsafeMutablePointer(to: &vector) {
        thread.trace(request, address: extendedState, data: Int(bitPattern: $0))
      }
      return result < 0 ? 0 : vector.length
    }
    return Array(bytes[..<count])
  }
}
#endif
