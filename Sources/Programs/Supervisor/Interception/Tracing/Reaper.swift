#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Waits for the stops and deaths of a program's threads, and carries out what follows from a death.
struct Reaper {
  /// A stop or death of a thread, as `waitpid` has reported it.
  struct Report {
    let thread: pid_t
    let status: Int32

    var isStop: Bool { status & 0xff == 0x7f }
    var signal: Int32 { status >> 8 & 0xff }
    var event: PtraceEvent? { PtraceEvent(rawValue: status >> 16) }
  }

  let kernel: SimulatedKernel

  /// Waits for the next stop or death of the thread `one`, or of any thread of the program if that is nil; nil if none
  /// is left.
  func nextReport(of one: pid_t? = nil) -> Report? { Self.report(of: one ?? -kernel.table.group) }

  /// The next stop or death among the threads that the first argument of `waitpid` selects.
  static func report(of wanted: pid_t) -> Report? {
    var status: Int32 = 0
    while true {
      let identifier: pid_t = waitpid(wanted, &status, Linux.allChildren)
      if identifier > 0 { return Report(thread: identifier, status: status) }
      guard errno == EINTR else { return nil }
    }
  }

  /// Waits until every thread of a dying process is gone, so that no other thread sees the process half dead.
  func awaitEnd(of process: TracedProcess) {
    let children: [TracedProcess] = kernel.table.processes.filter {
      $0.parent === process && !$0.hasEnded
    }
    while !process.hasEnded, let report = nextReport() {
      if !report.isStop { handleDeath(report) }
    }
    // A child with `PR_SET_PDEATHSIG` dies in the same step, or real time would decide when its files close.
    for child in children where kernel.failure == nil && (child.hasEnded || isKilled(child)) {
      awaitEnd(of: child)
    }
  }

  private func isKilled(_ process: TracedProcess) -> Bool {
    ProcessFile("status", of: process.identifier).signalSets(["ShdPnd"]).contains {
      $0 >> (SIGKILL - 1) & 1 != 0
    }
  }

  /// Removes a dead thread from the process table, and ends its process if it was the main thread, which Linux reports
  /// last.
  func handleDeath(_ death: Report) {
    assert(!death.isStop, "stops go to the tracer")
    guard let thread = kernel.table.removeThread(death.thread) else { return }
    kernel.futexes.wakeWaitersOfDeadOwners()
    let process: TracedProcess = thread.process
    guard death.thread == process.identifier else { return }
    kernel.log?.noteEnd(of: thread, status: death.status)
    process.debugger?.noteEnd(of: process, status: death.status)
    process.end(with: death.status)
    process.proxy?.end(with: death.status)
    for child in kernel.table.processes where child.parent === process && !child.hasEnded {
      if let signal = child.proxy?.deathSignal { kill(child.identifier, signal) }
    }
    reapZombies(of: process)
    release(process)
    if let parent = process.parent {
      kernel.signals.noteSignal(to: parent)
    } else if let command = process.traits.command {
      let end: ProgramFailure = ProgramFailure(waitStatus: death.status)
      kernel.streams.endCommand(command, as: end, at: kernel.clock.now.raw)
    } else {
      kernel.failure = kernel.failure ?? ProgramFailure(waitStatus: death.status)
      return
    }
    let zombies: [TracedProcess] = kernel.table.processes.filter {
      $0.parent === process && $0.hasEnded
    }
    if let adopter = kernel.table.rehome(childrenOf: process) {
      kernel.signals.noteSignal(to: adopter)
    }
    for orphan in zombies + [process] where orphan.isAdopted { tellEnd(ofOrphan: orphan) }
    kernel.table.forgetReaped(besides: process)
  }

  private func tellEnd(ofOrphan orphan: TracedProcess) {
    orphan.forgetRealZombie()
    guard let parent = orphan.parent, !parent.hasEnded else { return }
    let code: Int32 = SignalInfo(ofChild: orphan.virtualIdentifier, status: orphan.status).code
    kernel.signals.send(SIGCHLD, to: parent, from: (code, orphan.virtualIdentifier))
    // A parent that ignores the signal has no zombies.
    let ignored: UInt64 = ProcessFile("status", of: parent.identifier).signalSets(["SigIgn"])[0]
    orphan.isReaped = ignored >> (SIGCHLD - 1) & 1 != 0
  }

  /// Reaps the zombie children of an ended process.
  ///
  /// If Orrery's own process is a subreaper (`PR_SET_CHILD_SUBREAPER`), they become its children, and would report
  /// their deaths again.
  private func reapZombies(of parent: TracedProcess) {
    for child in kernel.table.processes
    where child.parent === parent && child.hasEnded && !child.isReaped {
      waitpid(child.identifier, nil, WNOHANG | Linux.allChildren)
    }
  }

  /// Closes what a process loses by exec or by its end, and wakes the threads that wait for that, such as a `vfork`
  /// parent.
  func release(_ process: TracedProcess) {
    process.forgetImage()
    kernel.scheduler.noteChange()
    for thread in kernel.table.threads where thread.wait == .vfork(child: process.identifier) {
      thread.isRunnable = true
    }
  }

  /// Kills and reaps all processes.
  func killAll() {
    // Without a thread that we have not reaped, the number of the group may be somebody else's.
    if !kernel.table.threads.isEmpty {
      kill(-kernel.table.group, SIGKILL)
      while nextReport() != nil {}
    }
    kernel.table.removeAll()
    kernel.scheduler.forgetCurrent()
  }
}
#endif
