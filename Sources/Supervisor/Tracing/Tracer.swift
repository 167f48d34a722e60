#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Runs one thread to its next stop, and follows the calls, signals and births on the way.
final class Tracer {
  private let kernel: SimulatedKernel
  private let calls: CallTable
  private let reaper: Reaper
  private let watchdog: Watchdog
  /// New threads whose first stop came before their parent's event.
  private var earlyStops: [pid_t] = []

  init(of kernel: SimulatedKernel, watchdog: Watchdog) {
    (self.kernel, self.watchdog) = (kernel, watchdog)
    (calls, reaper) = (CallTable.of(kernel.host), Reaper(kernel: kernel))
  }

  /// Takes over the child that has just called exec.
  func adoptFirstProcess() throws(ProgramFailure) {
    let thread: TracedThread = kernel.table.addProcess(kernel.table.group, parent: nil)
    if let report = reaper.nextReport(), !report.isStop {
      kernel.table.removeAll()
      throw ProgramFailure(waitStatus: report.status)
    }
    thread.trace(.setOptions, data: TraceEvent.options)
    _ = try thread.process.copy(of: 0)
    prepareImage(of: thread)
  }

  /// Decides a thread's call, and lets it run to its next one; false if the world must catch up first.
  ///
  /// A call is decided just before its thread runs, so what was ready then still is.
  func takeTurn(of thread: TracedThread) -> Bool {
    if let call = thread.call {
      let treatment: Treatment = calls.decide(call, in: CallContext(thread: thread, kernel: kernel))
      if case .postpone = treatment { return false }
      guard carryOut(treatment, for: thread) else { return true }
    }
    if kernel.failure == nil { resume(thread) }
    return true
  }

  /// Holds a thread, or prepares the end of its stop and returns true.
  private func carryOut(_ treatment: Treatment, for thread: TracedThread) -> Bool {
    let treatment: Treatment = kernel.log?.observing(treatment, of: thread) ?? treatment
    if case .hold(let wait) = treatment {
      thread.hold(until: wait)
      return false
    }
    thread.apply(treatment)
    return true
  }

  /// Lets a thread run until it stops where another may be scheduled, or ends.
  private func resume(_ thread: TracedThread) {
    let isExiting: Bool = thread.isIn(.exit)
    publishTime(to: thread)
    (thread.call, thread.wait, thread.mayHaveSignal) = (nil, .nothing, false)
    watchdog.beginTurn(of: thread.identifier, in: thread.process.identifier)
    thread.proceed()
    while let report = reaper.nextReport(of: isAwaitedAlone(thread) ? thread.identifier : nil) {
      guard report.isStop else {
        reaper.bury(report)
        guard report.thread == thread.identifier else { continue }
        return isExiting ? finishExit(of: thread) : reaper.awaitEnd(of: thread.process)
      }
      let isEntry: Bool =
        !kernel.table.hasFilter && report.signal == TraceEvent.callSignal && thread.isEnteringCall
      let event: TraceEvent? = isEntry ? .seccomp : report.event
      if event != nil, event != .seccomp { kernel.clock.charge(isPolling: false) }
      if event == .exec { return finishExec(of: thread) }
      guard report.thread == thread.identifier else {
        earlyStops.append(report.thread)
        continue
      }
      guard let event else {
        deliver(report.signal, to: thread)
        continue
      }
      guard event == .seccomp else { return adoptChild(of: thread, by: event) }
      guard trap(thread) else { return }
      thread.proceed()
    }
    preconditionFailure("a thread vanished without a status")
  }

  /// Whether it is safe to wait for a running thread alone, which spares the kernel a look at all tracees.
  ///
  /// The end of a process's first thread, and an exec, are reported only once the other threads are reaped.
  private func isAwaitedAlone(_ thread: TracedThread) -> Bool {
    guard thread.process.hasFilter, !thread.hasCalledExec else { return false }
    return thread.identifier != thread.process.identifier || !kernel.table.hasSiblings(thread)
  }

  /// Writes the time to where the vDSO reads it, unless the program could hardly tell that it is stale.
  private func publishTime(to thread: TracedThread) {
    guard let address = thread.process.clockAddress else { return }
    let now: Int64 = kernel.clock.reading(of: .monotonic)
    let offset: Int64 = kernel.clock.reading(of: .wall) - now
    if let call = thread.call, !call.hasWaited, !calls.isPolling(call.row),
      kernel.table.processes.count == 1, let last = thread.process.publishedTime,
      now - last.now < 2_000, offset == last.offset
    {
      return
    }
    thread.process.publishedTime = (now, offset)
    let words = ProgramImage.ClockWords(
      readingsLeft: ProgramImage.fastReadings, monotonic: now, wallOffset: offset)
    thread.write(words, to: address)
  }

  /// Looks at a trapped call; returns whether the thread goes on at once.
  private func trap(_ thread: TracedThread) -> Bool {
    thread.transferRegisters(.getRegisters)
    thread.restart = nil
    let row: SystemCall = CallTable.row(of: thread.registers.call)
    guard !calls.isNative(row, for: thread) else { return true }
    let (call, context) = (TracedThread.Call(row: row), CallContext(thread: thread, kernel: kernel))
    thread.call = call
    kernel.log?.begin(row, of: thread)
    guard calls.isImmediate(row, in: context) else {
      kernel.clock.charge(isPolling: calls.isPolling(row))
      return false
    }
    guard carryOut(calls.decide(call, in: context), for: thread) else { return false }
    thread.call = nil
    return true
  }

  /// Passes a signal on, unless it stops the process or stands for a read of the time-stamp counter.
  private func deliver(_ signal: Int32, to thread: TracedThread) {
    guard signal != TraceEvent.callSignal else {
      thread.finishCall()
      return thread.proceed()
    }
    if signal == SIGSTOP, watchdog.verdict == .spins { return locateSpin(of: thread) }
    let isSwallowed: Bool =
      signal == SIGSEGV
      ? TimeStampTrap.emulate(in: thread, by: kernel.clock)
      : [SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU].contains(signal)
    guard !isSwallowed else { return thread.proceed() }
    kernel.log?.noteSignal(signal, to: thread)
    var info = SignalInfo()
    withUnsafeMutablePointer(to: &info) { pointer in
      thread.trace(.getSignalInfo, data: Int(bitPattern: pointer))
      kernel.signals.disguise(&pointer.pointee, takenBy: thread.process)
      thread.trace(.setSignalInfo, data: Int(bitPattern: pointer))
    }
    if let restart = thread.restart.take() {
      thread.transferRegisters(.getRegisters)
      if thread.registers.instruction == restart.instruction { thread.registers = restart }
      thread.transferRegisters(.setRegisters)
    }
    thread.proceed(with: signal)
  }

  /// Notes the function that a thread is in; an interpreter knows better, and is asked for its traceback.
  private func locateSpin(of thread: TracedThread) {
    thread.transferRegisters(.getRegisters)
    let place = CodePlace(of: thread.registers.instruction, in: thread.identifier)
    kernel.streams.isMuted = true
    guard !CodePlace.isInterpreter(thread.identifier) else { return thread.proceed(with: SIGINT) }
    kernel.streams.step.spinningPlace = place?.description
    kill(-kernel.table.group, SIGKILL)
  }

  private func adoptChild(of parent: TracedThread, by event: TraceEvent) {
    let identifier: pid_t = parent.eventMessage
    while !earlyStops.contains(identifier), let report = reaper.nextReport() {
      guard report.isStop else {
        reaper.bury(report)
        if report.thread == identifier { return }
        continue
      }
      earlyStops.append(report.thread)
    }
    earlyStops.removeAll { $0 == identifier }
    let child: TracedThread =
      event == .clone
      ? kernel.table.addThread(identifier, to: parent.process)
      : kernel.table.addProcess(identifier, parent: parent.process)
    kernel.log?.noteBirth(of: child, to: parent)
    parent.sequel = TracedThread.Sequel(original: nil) { [virtual = child.virtualIdentifier] in
      $0 > 0 ? Int(virtual) : $0
    }
    if event == .vfork { (parent.wait, parent.isRunnable) = (.vfork(child: identifier), false) }
    if kernel.table.threads.count > ProgramLimits.threads { kernel.failure = .exceedsThreads }
  }

  private func finishExit(of thread: TracedThread) {
    kernel.futexes.wakeJoiners(in: thread.process)
    // The first thread may be waiting to exit last.
    kernel.scheduler.noteChange()
  }

  private func finishExec(of thread: TracedThread) {
    kernel.log?.finish(thread, result: 0)
    prepareImage(of: kernel.table.replaceThreads(of: thread.process))
    reaper.release(thread.process)
  }

  private func prepareImage(of thread: TracedThread) {
    thread.process.clockAddress = ProgramImage(thread: thread)
      .prepare(randomBytes: kernel.randomness.bytes(count: 16))
  }
}
#endif
