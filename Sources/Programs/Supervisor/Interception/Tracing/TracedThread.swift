#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A thread of a supervised program, which is in a ptrace stop unless it is the one thread that runs.
final class TracedThread {
  /// The event that a blocked thread waits for, besides its deadline and a signal.
  enum Wait: Equatable {
    case nothing
    /// The thread waits until a descriptor may have become ready, or a process has ended.
    case change
    case futex(FutexQueues.Waiter)
    /// The thread waits until its child from `vfork` calls exec or ends.
    case vfork(child: pid_t)

    var isOnFutex: Bool { if case .futex = self { true } else { false } }
  }

  /// The state of a trapped system call, which the supervisor keeps while the thread is stopped or blocked in it.
  struct Call {
    let row: SystemCall
    /// Whether the thread has already had to wait in this call.
    var hasWaited: Bool = false
    var deadline: ProgramInstant?
    /// How long the call may wait, if it has a `deadline`.
    var timeout: Nanoseconds = .zero
    /// Whether the call is a non-blocking poll that the supervisor blocks briefly, because the program is busy-waiting
    /// with polls that find nothing.
    var isDozing: Bool = false
    /// The call's result, if that is already decided, as when another thread has woken a futex waiter.
    var result: Int?
    /// How many bytes the call has read or written so far.
    var progress: Int = 0
    /// Whether a time in the call's arguments is out of range, so that it fails with `EINVAL`.
    var isMalformed: Bool = false
    /// The thread ID to store in the priority-inheritance lock for which the call waits, once it gets the lock.
    var lockOwner: pid_t?
    /// The supervisor's own reading end of the named pipe that the call waits to open, which lets a writer's `open`
    /// succeed.
    var standIn: Descriptor?
    /// The simulated fsync for which the call waits.
    var sync: SyncQueue.Sync?
    /// Whether the call names a file on a volume that several nodes share.
    var usesVolume: Bool = false
    /// The request to an NFS server for whose answer the call waits.
    var request: NFSRequest?
    /// Whether an NFS server has denied the call a lock; a signal interrupts the wait for a lock, but not one for the
    /// server's reply.
    var wasDeniedLock: Bool = false
    /// The file size that the NFS client has cached, at which the call appends even if another node has appended since.
    var staleEnd: Int?
  }

  /// The work that is left for when the real kernel has executed a call: mapping its result and restoring its
  /// arguments.
  struct Sequel {
    /// The value that a closure which maps a system call's result returns to make the thread repeat the call; it lies
    /// outside the range of errnos.
    static let again: Int = -4_096

    /// The thread's registers before the supervisor replaced its system call or the arguments; nil if it replaced
    /// nothing.
    let original: Registers?
    /// Whether the thread makes its own call with its own arguments, so that only another result needs to be written.
    var isOwnCall: Bool = false
    let finish: (Int) -> Int
  }

  var identifier: pid_t
  /// The thread's real ID before any snapshot was restored, which libc still has in memory.
  let originalIdentifier: pid_t
  /// The ID that `gettid` returns, which is the same in every run.
  let virtualIdentifier: pid_t
  let process: TracedProcess
  /// The thread's position, from one, in the order in which its program has started threads and processes.
  var number: Int = 0
  /// Whether the scheduler has already injected a delay before the thread's next time slice, so that it is not delayed
  /// twice.
  var hasWaitedForTurn: Bool = false
  var registers: Registers = Registers()
  /// The trapped call at which the thread is stopped; nil at any other stop.
  var call: Call?
  /// What the thread last had to wait for; a thread that is runnable again may still be in a futex's queue.
  var wait: Wait = .nothing
  /// How often the thread has had to wait.
  private(set) var waits: Int = 0
  var isRunnable: Bool = true
  /// Whether a signal was sent to the thread or its process since the thread last ran.
  var mayHaveSignal: Bool = false
  var hasCalledExec: Bool = false
  /// Whether the thread was sent a SIGSTOP to interrupt a long computation, and has not reported that stop yet.
  var awaitsInterruption: Bool = false
  var preemption: Preemptor.ThreadState = Preemptor.ThreadState()
  var load: ThreadLoad = ThreadLoad()
  var sequel: Sequel?
  var attempt: LockCalls.Attempt?
  var traits: ThreadTraits = ThreadTraits()
  /// The registers that make the kernel restart a call that was just answered with EINTR; they are set if a signal is
  /// delivered.
  var restart: Registers?

  /// Creates a thread's record; without a virtual ID it is the main thread, and has the virtual ID of its process.
  init(_ identifier: pid_t, virtual: pid_t? = nil, of process: TracedProcess) {
    (self.identifier, originalIdentifier, self.process) = (identifier, identifier, process)
    virtualIdentifier = virtual ?? process.virtualIdentifier
  }

  /// Marks an ended thread as not runnable, and releases the NFS request or named pipe that its last system call was
  /// waiting on.
  ///
  /// They are released explicitly because a snapshot may keep this object alive.
  func end() {
    isRunnable = false
    call?.request = nil
    call?.standIn = nil
  }

  /// Whether the thread is stopped or blocked in the given system call.
  func isIn(_ other: RealCall) -> Bool { call?.row.number == other.number }

  /// Whether the thread's current system call is a retry of a lock or System V IPC call that had to wait.
  var isRetrying: Bool { attempt?.stack == registers.stack }

  /// The mask of the signals that are pending for the thread or its process, whether or not they are blocked.
  var pendingSignals: UInt64 {
    ProcessFile("status", of: identifier).signalSets(["SigPnd", "ShdPnd"]).reduce(0, |)
  }

  /// Resumes the stopped thread, delivering a signal unless that is zero.
  func proceed(with signal: Int32 = 0) {
    if let debugger = process.debugger { return debugger.resume(self, with: signal) }
    trace(sequel == nil && process.hasFilter ? .resume : .resumeToCall, data: Int(signal))
  }

  func hold(until wait: Wait) {
    assert(call != nil, "a thread is held only in a trapped call")
    (self.wait, isRunnable) = (wait, false)
    call?.hasWaited = true
    waits += 1
    preemption.noteWait()
  }

  /// Sets the thread's registers so that the supervisor's decision on its trapped call takes effect when it is resumed.
  ///
  /// The decision must not be `hold` or `postpone`.
  func apply(_ treatment: Treatment) {
    switch treatment {
    case .execute: return
    case .rewrite(let call, let arguments, let finish):
      let isOwnCall: Bool = call == nil && arguments.isEmpty
      sequel = Sequel(original: registers, isOwnCall: isOwnCall, finish: finish)
      if isOwnCall { return }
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

  /// Moves the thread back before the call at which it has stopped, so that a pending signal is handled first.
  func postponeCall() {
    awaitsInterruption = false
    transferRegisters(.getRegisters)
    registers.repeatCall()
    registers.call = -1
    transferRegisters(.setRegisters)
  }

  /// Completes a system call that the real kernel has executed for the supervisor: lets its handler translate the
  /// result, and restores the arguments that were replaced.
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
    if !sequel.isOwnCall || result != real { transferRegisters(.setRegisters) }
  }

  @discardableResult
  func trace(_ request: TraceRequest, address: Int = 0, data: Int = 0) -> Int {
    RealCall.ptrace(request.rawValue, Int(identifier), address, data)
  }

  /// Copies the thread's registers from the kernel into this object if `request` is `getRegisters`, and otherwise back
  /// to the kernel.
  func transferRegisters(_ request: TraceRequest) {
    if request == .getRegisters {
      registers.load(from: identifier)
    } else {
      registers.store(in: identifier)
    }
  }

  /// Whether the thread is stopped at the entry of a system call.
  var isEnteringCall: Bool { kindOfStop == 1 }
  var isLeavingCall: Bool { kindOfStop == 2 }
  /// Whether the thread is inside a system call, and so will leave that before it runs an instruction.
  var isInCall: Bool { sequel != nil || [1, 3].contains(kindOfStop) }

  /// The kind of the thread's stop, as a `PTRACE_SYSCALL_INFO_` constant: 1 at a call's entry, 2 at its exit, 3 at
  /// seccomp.
  private var kindOfStop: UInt8 {
    var kind: UInt8 = 0
    withUnsafeMutablePointer(to: &kind) {
      _ = trace(.getCallInfo, address: 1, data: Int(bitPattern: $0))
    }
    return kind
  }

  /// The number that comes with a ptrace event, such as the ID of a new thread.
  var eventMessage: pid_t {
    var message = 0
    withUnsafeMutablePointer(to: &message) {
      _ = trace(.getEventMessage, data: Int(bitPattern: $0))
    }
    return pid_t(message)
  }
}
#endif
