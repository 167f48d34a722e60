#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension SimulatedKernel {
  /// Records in the current `ProgramStep` whether the program is stuck, and any cycle of threads that wait for each
  /// other's locks.
  ///
  /// Call it when no thread can run.
  func noteDeadlocks() {
    guard host != nil else { return }
    streams.step.isStuck = table.isStuck
    guard futexes.hasNewLockWaiter else { return }
    futexes.hasNewLockWaiter = false
    if let cycle = table.lockCycle { streams.step.lockCycle = table.places(of: cycle) }
  }
}

extension ProcessTable {
  /// Whether every thread waits for ever on a futex or for a child, so that only a signal from outside could wake one.
  var isStuck: Bool {
    threads.allSatisfy { $0.endlessWaiter != nil || $0.awaitsChild }
      && threads.first { $0.endlessWaiter != nil }.map { !mayAct(besides: $0) } == true
  }

  /// A cycle of threads of which each waits for a lock that the next holds; nil if there is none.
  ///
  /// One thread alone is no cycle: some programs lock a mutex twice in order to wait until another thread unlocks it.
  fileprivate var lockCycle: [TracedThread]? {
    var owners: [pid_t: TracedThread] = [:]
    for thread in threads {
      if let lock = thread.awaitedLock {
        owners[thread.identifier] = sibling(of: thread, knownToLibraryAs: lock.owner)
      }
    }
    for thread in threads where owners[thread.identifier] != nil {
      var path: [TracedThread] = [thread]
      while let next = owners.removeValue(forKey: path[path.count - 1].identifier) {
        if let start = path.dropLast().firstIndex(where: { $0 === next }) {
          return Array(path[start...])
        }
        path.append(next)
      }
    }
    return nil
  }

  func sibling(of thread: TracedThread, knownToLibraryAs identifier: pid_t?) -> TracedThread? {
    threads.first { $0.originalIdentifier == identifier && $0.process === thread.process }
  }
}

extension TracedThread {
  /// The thread's entry in a futex's queue; nil unless it waits there without a timeout.
  var endlessWaiter: FutexQueues.Waiter? {
    guard case .futex(let waiter) = wait, !isRunning, call?.deadline == nil else { return nil }
    return waiter
  }

  var awaitsChild: Bool { call?.row.name == "wait4" || call?.row.name == "waitid" }

  var awaitedLock: PthreadLock? {
    guard let waiter = endlessWaiter, waiter.mayAwaitLock else { return nil }
    let operation: Int32 = Int32(truncatingIfNeeded: registers[1]) & FutexCalls.Operation.mask
    return PthreadLock(
      around: waiter.futex.word.address,
      usesBitset: operation == FutexCalls.Operation.waitBitset.rawValue
    ) { read(7, at: Pointer($0)) }
  }
}
#endif
