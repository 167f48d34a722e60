#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// Running one thread to its next stop, and following the births and deaths on the way.
extension SupervisedProgram {
  /// `__WALL`: threads too.
  private static var allChildren: Int32 { 0x4000_0000 }

  /// The next stop or death of one thread, or else of any of the program; nil if none is left.
  func nextStop(of one: pid_t? = nil) -> (identifier: pid_t, status: Int32)? {
    var status: Int32 = 0
    while true {
      let identifier = waitpid(one ?? -group, &status, Self.allChildren)
      if identifier > 0 { return (identifier, status) }
      guard errno == EINTR else { return nil }
    }
  }

  /// Whether it is safe to wait for a running thread alone, which spares the kernel a look at all tracees.
  ///
  /// The end of a process's first thread, and an exec, are reported only once the other threads are reaped.
  private func isAwaitedAlone(_ thread: TracedThread) -> Bool {
    guard thread.process.hasFilter, !thread.hasCalledExec else { return false }
    return thread.identifier != thread.process.identifier
      || !threads.contains { $0.process === thread.process && $0 !== thread }
  }

  /// Takes over the child that has just called exec.
  func adoptFirstProcess() throws(ProgramFailure) {
    let thread = TracedThread(group, of: addProcess(group, parent: nil))
    threads.append(thread)
    if let status = nextStop()?.status, !Self.isStop(status) {
      threads = []
      throw ProgramFailure(waitStatus: status)
    }
    thread.trace(.setOptions, data: TraceEvent.options)
    _ = try thread.process.copy(of: 0)
    prepareImage(of: thread)
  }

  private static func isStop(_ status: Int32) -> Bool { status & 0xff == 0x7f }

  private func addProcess(_ identifier: pid_t, parent: TracedProcess?) -> TracedProcess {
    processCount += 1
    processes.append(
      TracedProcess(identifier, virtual: processCount, parent: parent, hasFilter: hasFilter))
    return processes[processes.count - 1]
  }

  /// Lets a thread run until it stops where another may be scheduled, or ends.
  func resume(_ thread: TracedThread) {
    let isExiting = thread.call?.kind == .exit
    publishTime(to: thread)
    (thread.call, thread.wait, thread.mayHaveSignal) = (nil, .nothing, false)
    watchdog.beginTurn(of: thread.identifier, in: thread.process.identifier)
    thread.proceed()
    while let (identifier, status) = nextStop(of: isAwaitedAlone(thread) ? thread.identifier : nil)
    {
      guard Self.isStop(status) else {
        bury(identifier, status: status)
        guard identifier == thread.identifier else { continue }
        return isExiting ? wakeJoiners(in: thread.process) : awaitEnd(of: thread.process)
      }
      let isEntry: Bool =
        !hasFilter && status >> 8 == TraceEvent.callSignal && thread.isEnteringCall
      let event = isEntry ? .seccomp : TraceEvent(rawValue: status >> 16)
      if event != nil, event != .seccomp { clock.charge(isPolling: false) }
      if event == .exec { return replaceImage(of: thread.process) }
      guard identifier == thread.identifier else {
        earlyStops.append(identifier)
        continue
      }
      guard let event else {
        deliver(status >> 8 & 0xff, to: thread)
        continue
      }
      guard event == .seccomp else { return adoptChild(of: thread, by: event) }
      guard let treatment = trap(thread) else { return }
      thread.apply(treatment)
      thread.proceed()
    }
    preconditionFailure("a thread vanished without a status")
  }

  /// Writes the time to where the vDSO reads it, unless the program could hardly tell that it is stale.
  private func publishTime(to thread: TracedThread) {
    guard let address = thread.process.clockAddress else { return }
    let now = clock.reading(of: .monotonic)
    let offset = clock.reading(of: .wall) - now
    if let call = thread.call, !call.hasWaited, !call.kind.isPolling, processes.count == 1,
      let last = thread.process.publishedTime, now - last.now < 2_000, offset == last.offset
    {
      return
    }
    thread.process.publishedTime = (now, offset)
    thread.write(one: (ProgramImage.fastReadings, now, offset), at: address)
  }

  /// Looks at a trapped call; returns its treatment if the thread goes on at once.
  private func trap(_ thread: TracedThread) -> Treatment? {
    thread.transferRegisters(.getRegisters)
    thread.restart = nil
    let ofHost: SystemCall? = host == nil ? nil : HostCall(rawValue: thread.registers.call)?.kind
    guard let kind = ofHost ?? SystemCall(rawValue: thread.registers.call) else {
      return SystemCall.refusals[thread.registers.call].map { refuse($0.name, with: $0.code) }
        ?? SystemCall.fixedAnswers[thread.registers.call].map(Treatment.failure) ?? .execute
    }
    if kind == .execve || kind == .execveat { thread.hasCalledExec = true }
    let call = TracedThread.Call(kind: kind)
    thread.call = call
    guard kind.isImmediate || kind == .futex && takesLock(thread) else {
      clock.charge(isPolling: kind.isPolling)
      return nil
    }
    let treatment: Treatment = handle(call, of: thread)
    if case .hold(let wait) = treatment {
      thread.hold(until: wait)
      return nil
    }
    thread.call = nil
    return treatment
  }

  /// Passes a signal on, unless it stops the process or stands for a read of the time-stamp counter.
  private func deliver(_ signal: Int32, to thread: TracedThread) {
    guard signal != TraceEvent.callSignal else {
      thread.finishCall()
      return thread.proceed()
    }
    if signal == SIGSTOP, watchdog.verdict == .spins { return locateSpin(of: thread) }
    let isSwallowed =
      signal == SIGSEGV
      ? emulateTimeStamp(of: thread) : [SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU].contains(signal)
    guard !isSwallowed else { return thread.proceed() }
    var info = SignalInfo()
    withUnsafeMutablePointer(to: &info) { pointer in
      thread.trace(.getSignalInfo, data: Int(bitPattern: pointer))
      disguise(&pointer.pointee, takenBy: thread.process)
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
    streams.isMuted = true
    guard !CodePlace.isInterpreter(thread.identifier) else { return thread.proceed(with: SIGINT) }
    streams.step.spinningPlace = place?.description
    OrreryPlatform.kill(-group, SIGKILL)
  }

  private func emulateTimeStamp(of thread: TracedThread) -> Bool {
    thread.transferRegisters(.getRegisters)
    let code = thread.read(3, of: UInt8.self, at: thread.registers.instruction) ?? []
    guard code.starts(with: [0x0f, 0x31]) || code == [0x0f, 0x01, 0xf9] else { return false }
    clock.charge(isPolling: true)
    thread.registers.readTimeStamp(Int(clock.reading(of: .monotonic)), length: code[1] == 1 ? 3 : 2)
    thread.transferRegisters(.setRegisters)
    return true
  }

  private func adoptChild(of parent: TracedThread, by event: TraceEvent) {
    let identifier = parent.eventMessage
    while !earlyStops.contains(identifier), let (other, status) = nextStop() {
      guard Self.isStop(status) else {
        bury(other, status: status)
        if other == identifier { return }
        continue
      }
      earlyStops.append(other)
    }
    earlyStops.removeAll { $0 == identifier }
    if event == .clone { threadCount += 1 }
    let child: TracedThread =
      event == .clone
      ? TracedThread(identifier, virtual: threadCount, of: parent.process)
      : TracedThread(identifier, of: addProcess(identifier, parent: parent.process))
    threads.append(child)
    parent.sequel = TracedThread.Sequel(original: nil) { [virtual = child.virtualIdentifier] in
      $0 > 0 ? Int(virtual) : $0
    }
    if event == .vfork { (parent.wait, parent.isRunnable) = (.vfork(child: identifier), false) }
    if threads.count > ProgramLimits.threads { failure = .exceedsThreads }
  }

  /// After exec a process has one thread, whichever made the call.
  private func replaceImage(of process: TracedProcess) {
    for thread in threads where thread.process === process { thread.isRunnable = false }
    threads.removeAll { $0.process === process }
    threads.append(TracedThread(process.identifier, of: process))
    prepareImage(of: threads[threads.count - 1])
    release(process)
  }

  private func prepareImage(of thread: TracedThread) {
    let image = ProgramImage(thread: thread)
    thread.process.clockAddress = image.prepare(randomBytes: randomBytes(count: 16))
  }

  /// Waits until every thread of a dying process is gone, so that its end is one step.
  func awaitEnd(of process: TracedProcess) {
    while !process.hasEnded, let (identifier, status) = nextStop() {
      if !Self.isStop(status) { bury(identifier, status: status) }
    }
  }

  /// The kernel reports the first thread of a process last.
  private func bury(_ identifier: pid_t, status: Int32) {
    guard let place = threads.firstIndex(where: { $0.identifier == identifier }) else { return }
    let thread = threads.remove(at: place)
    thread.isRunnable = false
    wakeHeirs()
    let process = thread.process
    guard identifier == process.identifier else { return }
    process.end()
    release(process)
    guard let parent = process.parent else {
      failure = failure ?? ProgramFailure(waitStatus: status)
      return
    }
    noteSignal(to: parent)
    processes.removeAll {
      $0.hasEnded && $0 !== process && OrreryPlatform.kill($0.identifier, 0) != 0
    }
  }

  /// What follows when a process gives up its memory and descriptors, by exec or by its end.
  private func release(_ process: TracedProcess) {
    process.forgetImage()
    hasChanged = true
    for thread in threads where thread.wait == .vfork(child: process.identifier) {
      thread.isRunnable = true
    }
  }
}
#endif
