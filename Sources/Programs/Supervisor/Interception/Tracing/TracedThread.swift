#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A thread of a supervised program; unless it is the one that runs, it is in a ptrace stop.
final class TracedThread {
  /// What ends a wait, besides its deadline and a signal.
  enum Wait: Equatable {
    case nothing
    /// A descriptor may have become ready, or a process has ended.
    case change
    case futex(FutexQueues.Waiter)
    /// The child of `vfork` calls exec or ends.
    case vfork(child: pid_t)

    var isOnFutex: Bool { if case .futex = self { true } else { false } }
  }

  /// What the supervisor remembers about a call while the thread is held in it.
  struct Call {
    let row: SystemCall
    /// Whether it has been held before.
    var hasWaited: Bool = false
    var deadline: ProgramInstant?
    /// Whether it is a poll that waits only because so many before it were empty.
    var isDozing: Bool = false
    /// Its result, if another thread has decided it.
    var result: Int?
    /// How many bytes a write has moved.
    var progress: Int = 0
    /// Whether a time in its arguments is out of range.
    var isMalformed: Bool = false
    /// The ID that goes into the lock for which it waits.
    var lockOwner: pid_t?
    /// Our reading end of the named pipe that it waits to open.
    var standIn: Descriptor?
    /// The fsync for which it waits.
    var sync: SyncQueue.Sync?
    /// Whether it names a file of a shared volume.
    var usesVolume: Bool = false
    /// What it has asked of an NFS server.
    var request: NFSRequest?
    /// A signal ends the wait for a lock, unlike that for the server.
    var wasDeniedLock: Bool = false
    /// Where it appends, if its node has missed the appends of another.
    var staleEnd: Int?
  }

  /// What is left to do when the kernel has executed a call.
  struct Sequel {
    /// The result with which `finish` sends the thread back before its call; no errno is that large.
    static let again: Int = -4_096

    /// The registers before the call was rewritten, if it was.
    let original: Registers?
    let finish: (Int) -> Int
  }

  var identifier: pid_t
  /// Its real ID before any snapshot, which libc has in memory.
  let originalIdentifier: pid_t
  /// What `gettid` returns.
  let virtualIdentifier: pid_t
  let process: TracedProcess
  /// Its place in the order in which its program has started threads and processes, from one.
  var number: Int = 0
  /// Whether it has been stalled before its next turn already.
  var hasWaitedForTurn: Bool = false
  var registers: Registers = Registers()
  /// The call that it is about to make; nil at any other stop.
  var call: Call?
  /// Why it was held last; a thread that is runnable again may still be in a futex's queue.
  var wait: Wait = .nothing
  var isRunnable: Bool = true
  /// Whether a signal was sent to it or its process since it last ran.
  var mayHaveSignal: Bool = false
  var hasCalledExec: Bool = false
  /// Whether the `Interrupter` has sent it a signal that it has not reported yet.
  var awaitsInterruption: Bool = false
  var preemption: Preemptor.ThreadState = Preemptor.ThreadState()
  var load: ThreadLoad = ThreadLoad()
  var sequel: Sequel?
  var attempt: LockCalls.Attempt?
  var traits: ThreadTraits = ThreadTraits()
  /// The registers with which the kernel restarts a call that was just answered with EINTR.
  var restart: Registers?

  /// The first thread of a process has the ID of the process.
  init(_ identifier: pid_t, virtual: pid_t? = nil, of process: TracedProcess) {
    (self.identifier, originalIdentifier, self.process) = (identifier, identifier, process)
    virtualIdentifier = virtual ?? process.virtualIdentifier
  }

  /// Releases what acts for as long as it exists, since a snapshot keeps the threads that it has frozen.
  func end() {
    isRunnable = false
    call?.request = nil
    call?.standIn = nil
  }

  /// Whether it is about to make a certain call, or held in it.
  func isIn(_ other: RealCall) -> Bool { call?.row.number == other.number }

  /// Whether the call at which it has stopped is the one of its `attempt`.
  var isRetrying: Bool { attempt?.stack == registers.stack }

  /// The signals that it could take now if it did not block them.
  var pendingSignals: UInt64 {
    ProcessFile("status", of: identifier).signalSets(["SigPnd", "ShdPnd"]).reduce(0, |)
  }

  /// Lets it run, with a signal if that is not zero.
  func proceed(with signal: Int32 = 0) {
    if let debugger = process.debugger { return debugger.resume(self, with: signal) }
    trace(sequel == nil && process.hasFilter ? .resume : .resumeToCall, data: Int(signal))
  }

  func hold(until wait: Wait) {
    assert(call != nil, "a thread is held only in a trapped call")
    (self.wait, isRunnable) = (wait, false)
    call?.hasWaited = true
    preemption.noteWait()
  }

  /// Prepares the end of its stop at a call that does not wait.
  func apply(_ treatment: Treatment) {
    switch treatment {
    case .execute: return
    case .rewrite(let call, let arguments, let finish):
      sequel = Sequel(original: registers, finish: finish)
      registers.call = call?.number ?? registers.call
      for (index, value) in arguments { registers[index] = value }
    case .answer(let result): (registers.call, registers.result) = (-1, result)
    case .interrupt(let restartsAlways):
      // ERESTARTNOINTR and ERESTARTSYS must never reach the program, so they wait until a signal is certain.
      let code: Int = restartsAlways ? -513 : -512
      if Registers.restartsAfterSignalStop {
        restart = registers
        restart?.result = code
        return apply(.failure(EINTR))
      }
      // The result is set only at the call's end: newer kernels would take it as the first argument of the restart.
      sequel = Sequel(original: registers) { [unowned self] _ in
        pendingSignals & ~signalMask == 0 ? -Int(EINTR) : code
      }
      registers.call = -1
    case .hold, .postpone: preconditionFailure("the thread is to run")
    }
    registers.storeCall(in: identifier)
  }

  /// Goes back before the call at which it has stopped, so that a pending signal comes first.
  func postponeCall() {
    awaitsInterruption = false
    transferRegisters(.getRegisters)
    registers.repeatCall()
    registers.call = -1
    transferRegisters(.setRegisters)
  }

  /// Runs the sequel at the end of a call, and gives the program its arguments back.
  func finishCall() {
    guard let sequel = sequel.take() else { return }
    // The result may take the register of the first argument.
    let first: Int = registers[0]
    transferRegisters(.getRegisters)
    let real: Int = registers.result
    registers[0] = first
    let result: Int = sequel.finish(real)
    registers = sequel.original ?? registers
    registers.result = result
    if result == Sequel.again { registers.repeatCall() }
    transferRegisters(.setRegisters)
  }

  @discardableResult
  func trace(_ request: TraceRequest, address: Int = 0, data: Int = 0) -> Int {
    RealCall.ptrace(request.rawValue, Int(identifier), address, data)
  }

  /// Copies the registers from the thread, or to it.
  func transferRegisters(_ request: TraceRequest) {
    if request == .getRegisters {
      registers.load(from: identifier)
    } else {
      registers.store(in: identifier)
    }
  }

  /// Whether a stop at a call is at its beginning.
  var isEnteringCall: Bool { kindOfStop == 1 }
  var isLeavingCall: Bool { kindOfStop == 2 }
  /// Whether it will end a call before it runs an instruction; a birth leaves a sequel.
  var isInCall: Bool { sequel != nil || [1, 3].contains(kindOfStop) }

  /// `PTRACE_SYSCALL_INFO_…`.
  private var kindOfStop: UInt8 {
    var kind: UInt8 = 0
    withUnsafeMutablePointer(to: &kind) {
      _ = trace(.getCallInfo, address: 1, data: Int(bitPattern: $0))
    }
    return kind
  }

  /// The number that comes with an event, such as the ID of a new thread.
  var eventMessage: pid_t {
    var message = 0
    withUnsafeMutablePointer(to: &message) {
      _ = trace(.getEventMessage, data: Int(bitPattern: $0))
    }
    return pid_t(message)
  }
}
#endif
