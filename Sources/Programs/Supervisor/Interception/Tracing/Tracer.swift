#if os(Linux)
import Determinism
import OrreryBase
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Runs one thread under ptrace to its next stop, and handles the calls, signals and new threads on the way.
final class Tracer {
  let kernel: SimulatedKernel
  private let calls: CallTable
  private let reaper: Reaper
  private let watchdog: Watchdog
  private let preemptor: Preemptor
  private let pacer: Pacer
  private let mostThreads: Int
  /// A stop or death that the running thread reported while it was single-stepped, and that has yet to be handled.
  private var earlyReport: Reaper.Report?
  /// The IDs of new threads whose first stop was reported before their parent's `clone` event.
  private var earlyStops: [pid_t] = []

  /// Whether a timer or another thread could have acted when a thread was stopped for computing too long without
  /// a system call.
  private(set) var hasStarvedOthers: Bool = false

  init(of kernel: SimulatedKernel, watchdog: Watchdog) {
    (self.kernel, self.watchdog) = (kernel, watchdog)
    (calls, reaper) = (CallTable.of(kernel.host), Reaper(kernel: kernel))
    preemptor = Preemptor(kernel: kernel, reaper: reaper, watchdog: watchdog)
    pacer = Pacer(kernel: kernel, preemptor: preemptor)
    mostThreads = watchdog.limits[.threads]
  }

  /// Begins to trace the program's first process, which has just called exec.
  func adoptFirstProcess() throws(ProgramFailure) {
    assert(kernel.table.births == 0, "a program has one first process")
    let thread: TracedThread = kernel.table.addProcess(kernel.table.group, parent: nil)
    if let report = reaper.nextReport(), !report.isStop {
      kernel.table.removeAll()
      throw ProgramFailure(waitStatus: report.status)
    }
    thread.trace(.setOptions, data: PtraceEvent.options)
    _ = try thread.process.copy(of: 0)
    prepareImage(of: thread)
  }

  /// Begins to trace an extra command that was started beside the program, and returns the command's number.
  ///
  /// `output` is the pipe to which the command writes its log.
  func adopt(command identifier: pid_t, writingTo output: Descriptor) throws(ProgramFailure) -> Int
  {
    if let report = reaper.nextReport(of: identifier), !report.isStop {
      throw ProgramFailure(waitStatus: report.status)
    }
    let thread: TracedThread = kernel.table.addProcess(identifier, parent: nil)
    let (number, now) = (kernel.addCommand(writingTo: output), kernel.clock.reading(of: .monotonic))
    (thread.process.traits.command, thread.process.traits.start) = (number, now)
    thread.traits.start = now
    thread.trace(.setOptions, data: PtraceEvent.options)
    prepareImage(of: thread)
    return number
  }

  /// Gives a thread one time slice (a turn): decides its pending system call, and runs it to its next scheduling point.
  ///
  /// Returns false if the simulation's time must first catch up with the program's. A call is decided just before its
  /// thread runs, so what was ready then still is.
  func takeTurn(of thread: TracedThread) -> Bool {
    assert(thread.isRunnable, "the scheduler picks only runnable threads")
    guard kernel.stalls?.holds(thread, in: kernel) != true else { return true }
    if let call = thread.call {
      let treatment: Treatment = calls.decide(call, in: CallContext(thread: thread, kernel: kernel))
      if case .postpone = treatment { return false }
      guard kernel.stalls?.holds(thread, after: treatment, in: kernel) != true else { return true }
      guard carryOut(treatment, for: thread) else { return true }
    }
    if kernel.failure == nil { resume(thread) }
    return true
  }

  /// Applies the supervisor's decision on a thread's trapped system call; returns true if the thread can be resumed,
  /// and false if it blocks.
  private func carryOut(_ treatment: Treatment, for thread: TracedThread) -> Bool {
    let treatment: Treatment = kernel.log?.observing(treatment, of: thread) ?? treatment
    pacer.observe(treatment, of: thread)
    if case .hold(let wait) = treatment {
      thread.hold(until: wait)
      return false
    }
    thread.apply(LimitWatch(call: CallContext(thread: thread, kernel: kernel)).watching(treatment))
    pacer.awaitReturn(of: thread)
    return true
  }

  /// Lets a thread run until it stops where another may be scheduled, is preempted, or ends.
  private func resume(_ thread: TracedThread) {
    assert(kernel.failure == nil, "no thread of a failed program runs")
    assert(earlyReport == nil, "each report is handled in the turn in which it came")
    let isExiting: Bool = thread.isIn(.exit)
    let isAnswered: Bool =
      thread.call != nil && thread.registers.call < 0 && thread.restart == nil
      && thread.sequel == nil
    thread.publishTime(of: kernel, isPolling: isPolling(thread))
    defer { if !isExiting { thread.collectTime(for: kernel, isPolling: isPolling(thread)) } }
    kernel.stalls?.tests?.countStops(1, of: thread, in: kernel)
    kernel.breakpoints?.beginTurn(of: thread)
    if case .change = thread.wait, thread.call?.deadline ?? .never > kernel.clock.now {
      thread.process.lastInput = kernel.clock.reading(of: .monotonic)
    }
    (thread.call, thread.wait, thread.mayHaveSignal) = (nil, .nothing, false)
    watchdog.beginTurn(of: thread.identifier, in: thread.process.identifier)
    watchdog.follow(kernel.clock)
    watchdog.interrupter.noteProgress()
    var outcome: Preemptor.Outcome = preemptor.beginTurn(of: thread)
    if isAnswered, case .goesOn = outcome { outcome = pacer.beginTurn(of: thread) }
    guard goOn(thread, after: outcome) else { return }
    while let report = earlyReport.take() ?? nextReport(whileRunning: thread) {
      guard report.isStop else {
        reaper.handleDeath(report)
        guard report.thread == thread.identifier else { continue }
        return isExiting ? finishExit(of: thread) : reaper.awaitEnd(of: thread.process)
      }
      guard follow(report, of: thread) else { return }
    }
    preconditionFailure("a thread vanished without a status")
  }

  private func isPolling(_ thread: TracedThread) -> Bool {
    thread.call.map { calls.isPolling($0.row) } == true
  }

  private func nextReport(whileRunning thread: TracedThread) -> Reaper.Report? {
    watchdog.interrupter.begin(thread)
    defer { if watchdog.interrupter.end() { thread.awaitsInterruption = true } }
    while let report = reaper.nextReport(of: isAwaitedAlone(thread) ? thread.identifier : nil) {
      if thread.process.debugger?.takes(report, of: thread) != true { return report }
    }
    return nil
  }

  /// Handles a ptrace stop that is reported while a thread runs; returns whether that thread's time slice continues.
  private func follow(_ report: Reaper.Report, of thread: TracedThread) -> Bool {
    assert(report.isStop, "deaths go to the reaper")
    let isEntry: Bool =
      !kernel.table.hasFilter && report.signal == PtraceEvent.callSignal && thread.isEnteringCall
    let event: PtraceEvent? = isEntry ? .seccomp : report.event
    if event != nil, event != .seccomp { kernel.clock.charge(isPolling: false) }
    guard event != .exec else {
      finishExec(of: thread)
      return false
    }
    guard report.thread == thread.identifier else {
      earlyStops.append(report.thread)
      return true
    }
    guard let event else { return deliver(report.signal, to: thread) }
    guard event == .seccomp else {
      adoptChild(of: thread, by: event)
      return false
    }
    guard !thread.awaitsInterruption else {
      thread.postponeCall()
      return goOn(thread, after: .goesOn)
    }
    return trap(thread)
  }

  /// Resumes a stopped thread unless it was preempted; returns whether its time slice continues.
  private func goOn(_ thread: TracedThread, after outcome: Preemptor.Outcome) -> Bool {
    switch outcome {
    case .isPreempted: return false
    case .reports(let report): earlyReport = report
    case .isSuspected:
      watchdog.interrupter.interruptAgainSoon()
      thread.proceed()
    case .goesOn: thread.proceed()
    }
    return true
  }

  /// Resumes a thread after an emulated instruction such as `rdtsc`, or preempts it if it loops on such instructions.
  ///
  /// Returns whether the thread's time slice continues.
  private func goOn(afterStopOf thread: TracedThread) -> Bool {
    watchdog.interrupter.noteProgress()
    return goOn(thread, after: preemptor.noteStop(of: thread))
  }

  /// Whether `waitpid` may name just the running thread, which spares the kernel a look at all tracees.
  ///
  /// The end of a process's main thread, and an exec, are reported only once the other threads are reaped.
  private func isAwaitedAlone(_ thread: TracedThread) -> Bool {
    guard thread.process.hasFilter, !thread.hasCalledExec else { return false }
    return thread.identifier != thread.process.identifier || !kernel.table.hasSiblings(thread)
  }

  /// Handles a thread's stop at a system call; returns whether its time slice continues.
  ///
  /// A call that is no scheduling point is decided at once, and any other when the thread is next scheduled.
  private func trap(_ thread: TracedThread) -> Bool {
    thread.transferRegisters(.getRegisters)
    (thread.restart, thread.process.lastCall) = (nil, thread.registers)
    let row: SystemCall = CallTable.row(of: thread.registers.call)
    row.unrestored?.note(by: CallContext(thread: thread, kernel: kernel))
    guard !calls.isNative(row, for: thread) else { return goOn(thread, after: .goesOn) }
    // A note takes no time and is no scheduling point.
    if let length = kernel.takeLineNote(of: thread) {
      thread.apply(.answer(length))
      return goOn(thread, after: .goesOn)
    }
    let (call, context) = (TracedThread.Call(row: row), CallContext(thread: thread, kernel: kernel))
    thread.call = call
    guard !kernel.stallsAtHook(thread) else { return false }
    thread.process.sleepsInRow = thread.isIn(.nanosleep) ? thread.process.sleepsInRow + 1 : 0
    kernel.log?.begin(row, of: thread)
    // Other calls are trapped only for the log of calls.
    if calls.hasHandler(for: row) { kernel.stalls?.tests?.countCall(of: thread) }
    let beginsTest: Bool = kernel.stalls?.tests?.noteCall(of: thread, in: kernel) == true
    if beginsTest {
      thread.load.noteNewTest()
      watchdog.note(test: kernel.stalls?.tests?.label)
    }
    let isImmediate: Bool = calls.isImmediate(row, in: context) && !beginsTest
    if calls.hasHandler(for: row) {
      kernel.streams.step.calls += 1
      pacer.chargeLoop(of: thread, isImmediate: isImmediate)
    }
    guard isImmediate else {
      // A warm cache skips `setup`, so its calls would make the count depend on the machine.
      if !kernel.isSetup { kernel.host?.capture?.timedCalls += 1 }
      pacer.charge(thread, for: row, isPolling: calls.isPolling(row))
      return false
    }
    watchdog.interrupter.noteProgress()
    // A call is decided just before it runs, so a thread is preempted before that.
    guard case .goesOn = preemptor.noteStop(of: thread), !awaitsFaults(before: row),
      carryOut(calls.decide(call, in: context), for: thread)
    else { return false }
    thread.call = nil
    return goOn(thread, after: .goesOn)
  }

  /// Whether a thread must stop before a system call because the program has reported a failpoint, a place in its code
  /// where the simulator may inject a fault.
  private func awaitsFaults(before row: SystemCall) -> Bool {
    calls.hasHandler(for: row) && !kernel.streams.step.failpoints.isEmpty
  }

  /// Handles a thread's stop at a signal; returns whether its time slice continues.
  ///
  /// The signal may be the program's own, or come from the watchdog, a breakpoint or a trapped instruction.
  private func deliver(_ signal: Int32, to thread: TracedThread) -> Bool {
    switch signal {
    case PtraceEvent.callSignal:
      let wasAwaited: Bool = thread.sequel != nil
      thread.finishCall()
      return goOn(thread, after: wasAwaited ? pacer.measureLoop(of: thread) : .goesOn)
    case SIGSTOP where watchdog.verdict == .spins:
      thread.awaitsInterruption = false
      locateSpin(of: thread)
    case SIGSTOP where thread.awaitsInterruption:
      thread.awaitsInterruption = false
      return goOn(thread, after: preemptor.inspect(thread, after: watchdog.interrupter.usedTime))
    case SIGSEGV where thread.answerQuery(after: signal, by: kernel),
      SIGILL where thread.answerQuery(after: signal, by: kernel):
      return goOn(afterStopOf: thread)
    case SIGTRAP:
      if let outcome = kernel.breakpoints?.hit(by: thread, reaper: reaper) {
        watchdog.interrupter.noteProgress()
        return goOn(thread, after: outcome)
      }
      passOn(signal, to: thread)
    case SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU: thread.proceed()
    default: passOn(signal, to: thread)
    }
    return true
  }

  /// Records the function in which a thread has computed for longer than the user's limit (`spin_limit`), and kills the
  /// program.
  ///
  /// An interpreter gets SIGINT instead, so that it prints its traceback.
  private func locateSpin(of thread: TracedThread) {
    thread.transferRegisters(.getRegisters)
    let location = CodeLocation(of: thread.registers.instruction, in: thread.identifier)
    kernel.streams.isMuted = true
    hasStarvedOthers = preemptor.starvesOthers(thread)
    guard !CodeLocation.isInterpreter(thread.identifier) else {
      return thread.proceed(with: SIGINT)
    }
    kernel.streams.step.spinningPlace = location?.description
    kill(-kernel.table.group, SIGKILL)
  }

  private func adoptChild(of parent: TracedThread, by event: PtraceEvent) {
    let identifier: pid_t = parent.eventMessage
    while !earlyStops.contains(identifier), let report = reaper.nextReport() {
      guard report.isStop else {
        reaper.handleDeath(report)
        if report.thread == identifier { return }
        continue
      }
      earlyStops.append(report.thread)
    }
    earlyStops.removeAll { $0 == identifier }
    let child: TracedThread = kernel.table.addChild(
      identifier, of: parent.process, by: CloneRequest(of: parent))
    child.inheritTraits(from: parent, at: kernel.clock.reading(of: .monotonic))
    if child.process !== parent.process, !kernel.clock.isStopped { parent.load.noteNewProcess() }
    kernel.log?.noteBirth(of: child, to: parent)
    if event != .vfork { kernel.stalls?.noteStart(of: child, in: kernel) }
    parent.sequel = TracedThread.Sequel(original: nil) { [virtual = child.virtualIdentifier] in
      $0 > 0 ? Int(virtual) : $0
    }
    if event == .vfork { (parent.wait, parent.isRunnable) = (.vfork(child: identifier), false) }
    if kernel.table.threads.count > mostThreads { kernel.failure = .exceedsThreads }
  }

  private func finishExit(of thread: TracedThread) {
    kernel.futexes.wakeJoiners(in: thread.process)
    // The first thread may be waiting to exit last.
    kernel.scheduler.noteChange()
  }

  private func finishExec(of thread: TracedThread) {
    kernel.log?.finish(thread, result: 0)
    let heir: TracedThread = kernel.table.replaceThreads(of: thread.process)
    heir.keepTraits(of: thread)
    prepareImage(of: heir, isInExec: true)
    if heir.process.parent != nil { kernel.stalls?.noteStart(of: heir, in: kernel) }
    reaper.release(thread.process)
  }

  private func prepareImage(of thread: TracedThread, isInExec: Bool = false) {
    thread.process.clockAddress = ProgramImage(thread: thread, on: kernel.host)
      .prepare(by: kernel.randomness, readingTime: kernel.readingTime, isInExec: isInExec)
    if let stalls = kernel.stalls, let host = kernel.host {
      let program: ProgramKind = ProgramKind(of: thread, in: host.layout)
      thread.process.traits.isTool = program.isTool
      if !program.isTool { stalls.tests?.noteProgram(named: program.name, in: kernel) }
    }
    kernel.breakpoints?.loadProgram(of: thread)
    kernel.debugger?.noteExec(of: thread, in: kernel, watchedBy: watchdog)
  }
}
#endif
