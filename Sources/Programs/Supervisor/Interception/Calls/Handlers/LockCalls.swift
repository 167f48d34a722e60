#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Handles a real server's record locks, System V semaphores and System V message queues.
///
/// These live in the real kernel, so the program itself must make the calls. A call that may block is made in its
/// non-blocking form; if that cannot proceed, the thread is rewound to before the call and waits there.
struct LockCalls: ServerCallHandler {
  /// A failed non-blocking try of a call that has to wait for a lock, a semaphore or a message queue.
  struct Attempt {
    /// The thread's stack pointer, which distinguishes a retry of the call from a call in a signal handler.
    let stack: Int
    /// The scheduler's count of events that may unblock a thread, at the time of this failed try of a lock or IPC call.
    ///
    /// Until that count grows, another try would fail too.
    let changes: Int
    let deadline: ProgramInstant?
  }

  /// One operation of `semop`, with the layout of Linux's `sembuf`.
  struct Operation: BitwiseCopyable {
    let semaphore: UInt16
    let change: Int16
    let flags: Int16
  }

  /// `F_OFD_GETLK`, `F_OFD_SETLK` and `F_OFD_SETLKW`.
  static let (testOfFile, setOfFile, awaitOfFile): (Int32, Int32, Int32) = (36, 37, 38)
  /// `IPC_NOWAIT`, `GETPID` and `SEMOPM`.
  private static let (noWait, lastUser, mostOperations): (Int, Int32, Int) = (0o4000, 11, 500)
  /// The index of `l_pid` among the 32-bit words of a `struct flock`.
  private static let ownerWordIndex: Int = 6

  let call: CallContext

  /// Handles the commands of `fcntl` for record locks; nil for any other command.
  func control(command: Int32, lock: Pointer<pid_t>) -> Treatment? {
    if [F_SETLK, F_SETLKW, Self.setOfFile, Self.awaitOfFile].contains(command) {
      host.localState.note(locking: call.location(of: call[0]).whole)
    }
    switch command {
    case F_SETLK, Self.setOfFile: return release()
    case F_SETLKW, Self.awaitOfFile:
      let immediate: Int32 = command == F_SETLKW ? F_SETLK : Self.setOfFile
      return waiting(while: EAGAIN, interruption: .interrupt()) {
        .rewrite(arguments: [1: Int(immediate)], finish: $0)
      }
    case F_GETLK, Self.testOfFile:
      let owner: Pointer<pid_t> = lock.advanced(by: Self.ownerWordIndex)
      return Treatment.execute.onSuccess { _ in
        guard thread.read(lock.cast() as Pointer<Int16>) != Int16(F_UNLCK),
          let real = thread.read(owner)
        else { return }
        thread.write(kernel.table.visibleIdentifier(ofProcess: real), to: owner)
      }
    default: return nil
    }
  }

  /// Handles `semop` and `semtimedop`.
  func operate(_ list: Pointer<Operation>, count: Int32, timeout: Pointer<TimeSpec>) -> Treatment {
    // The timeout of zero borrows a place on the stack.
    let scratch: Pointer<TimeSpec> = Pointer(thread.registers.stack - MemoryLayout<TimeSpec>.size)
    guard (1...Self.mostOperations).contains(Int(count)),
      let operations = thread.read(Int(count), at: list),
      operations.contains(where: { $0.change <= 0 && Int($0.flags) & Self.noWait == 0 }),
      let saved = thread.read(scratch)
    else { return release() }
    return waiting(while: EAGAIN, for: span(at: timeout)) { finish in
      thread.write(TimeSpec(nanoseconds: 0), to: scratch)
      return .rewrite(call: .awaitSemaphores, arguments: [3: scratch.address]) { result in
        thread.write(saved, to: scratch)
        return finish(result)
      }
    }
  }

  /// Handles `semctl`, translating the process ID that `GETPID` returns.
  func controlSemaphores(command: Int32) -> Treatment {
    guard command == Self.lastUser else { return release() }
    return .rewrite { Int(kernel.table.virtualIdentifier(ofProcess: pid_t($0))) }
  }

  /// Handles `msgsnd` and `msgrcv`; `blocked` is the errno that the call gives with `IPC_NOWAIT` when it would have to
  /// wait.
  func transfer(flags: CallContext.Slot, blocked: Int32) -> Treatment {
    guard Int(flags.value) & Self.noWait == 0 else { return release() }
    return waiting(while: blocked) {
      .rewrite(arguments: [flags.index: Int(flags.value) | Self.noWait], finish: $0)
    }
  }

  /// Lets the real kernel execute a non-blocking lock or IPC call, and makes the threads that are blocked in such calls
  /// try again.
  func release() -> Treatment {
    noteRelease()
    return .execute
  }

  private func noteRelease() {
    if kernel.table.threads.contains(where: { $0.attempt != nil }) { kernel.scheduler.noteChange() }
  }

  /// Simulates a blocking call by repeating a non-blocking one while that fails with the errno `blocked`.
  ///
  /// `attempt` returns the treatment of one try, given the function that maps its result.
  private func waiting(
    while blocked: Int32, for timeout: Nanoseconds? = nil,
    interruption: Treatment = .failure(EINTR),
    attempt: (@escaping (Int) -> Int) -> Treatment
  ) -> Treatment {
    let last: Attempt? = thread.isRetrying ? thread.attempt : nil
    thread.attempt = nil
    if let last {
      thread.call?.deadline = last.deadline
      thread.call?.hasWaited = true
    }
    let isLate: Bool = hasExpired(timeout)
    if last != nil, isInterrupted() { return interruption }
    if last?.changes == kernel.scheduler.changes {
      guard !isLate else { return .failure(EAGAIN) }
      thread.attempt = last
      return .hold(.change)
    }
    let next = Attempt(
      stack: thread.registers.stack, changes: kernel.scheduler.changes,
      deadline: thread.call?.deadline)
    let hasWaited: Bool = last != nil
    return attempt { result in
      if result >= 0 { noteRelease() }
      // What was valid at the first try has been removed.
      if hasWaited, result == -Int(EINVAL) { return -Int(EIDRM) }
      guard result == -Int(blocked) else { return result }
      thread.attempt = next
      return TracedThread.Sequel.again
    }
  }
}
#endif
