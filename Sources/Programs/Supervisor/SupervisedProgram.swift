#if os(Linux)
import Determinism
import OrreryPlatform

/// A program under ptrace and seccomp, of which one thread runs at a time, from one trapped system call to the next.
///
/// A thread whose call would block is kept at its seccomp stop, so the program is quiescent exactly when no thread is
/// runnable. Virtual time passes only by the cost charged for system calls, and between two calls of `run`.
final class SupervisedProgram: ExternalProgram {
  /// How long a program pauses at a failpoint, a named place in its code at which a fault can be injected.
  ///
  /// A fault that is aimed there is injected within a few nanoseconds.
  private static let failpointTime: Nanoseconds = Nanoseconds(10)

  let kernel: SimulatedKernel
  let tracer: Tracer
  private let watchdog: Watchdog
  private var isDead: Bool = false

  init(
    _ launch: Launch, seed: UInt64, switching: UInt64, on host: Host? = nil
  ) throws(ProgramFailure) {
    kernel = try SimulatedKernel(launch, seed: seed, switching: switching, on: host)
    watchdog = Watchdog(group: kernel.table.group, node: launch.node, limits: launch.limits)
    tracer = Tracer(of: kernel, watchdog: watchdog)
    try tracer.adoptFirstProcess()
  }

  deinit { kill() }

  var unendedLine: String { kernel.streams.unendedLine }

  private var isComputing: Bool { kernel.table.threads.contains { $0.isRunning } }

  func feed(_ line: String) { kernel.streams.feed(line) }

  func run(at now: RawInstant, wallClock: RawInstant) -> ProgramStep {
    guard !isDead else { return ProgramStep() }
    kernel.clock.catchUp(with: ProgramInstant(now), wallClock: wallClock)
    if kernel.streams.flushInput() { kernel.scheduler.noteChange() }
    if let handOver = kernel.instruments.handOver, handOver.isDue {
      handOver.release(kernel)
      return ProgramStep()
    }
    kernel.debugger?.willRun(kernel, watchedBy: watchdog)
    let began: ContinuousClock.Instant = .now
    let wake: ProgramInstant? = TimeStampTrap.sharing(runThreads)
    watchdog.pause()
    if kernel.failure == nil,
      kernel.memory.isExceeded(
        by: kernel.table.processes, at: ProgramInstant(now), after: .now - began)
    {
      if kernel.memory.isEstimate {
        kernel.host?.branch?.giveUp(because: "a node is close to its memory_mib")
      }
      kernel.failure = .exceedsMemory
    }
    kernel.streams.step.hasSurvivors =
      kernel.failure != nil && kernel.table.threads.contains { $0.process.traits.command == nil }
    if kernel.failure != nil || watchdog.verdict != nil { kill() }
    let verdict: ProgramFailure? = watchdog.verdict
    let failure: ProgramFailure? =
      verdict == .spins && tracer.hasStarvedOthers ? .starvesOthers : verdict ?? kernel.failure
    var step: ProgramStep = kernel.streams.takeStep(at: kernel.clock.now.raw, failure: failure)
    if step.failure == nil { step.wake = wake?.raw }
    if verdict != nil, let thread = watchdog.blamedThread {
      step.spinningPlace = step.spinningPlace.map { "\($0), in \(thread)" } ?? thread
    }
    kernel.log?.flush(with: step)
    return step
  }

  /// Runs threads until none is runnable or the program's clock is too far ahead of the simulation's.
  ///
  /// Returns when the program has to run next, or nil if it has no such deadline.
  private func runThreads() -> ProgramInstant? {
    let (clock, scheduler) = (kernel.clock, kernel.scheduler)
    while kernel.failure == nil {
      if !kernel.streams.step.failpoints.isEmpty || kernel.streams.step.hasBegunTests
        || !kernel.streams.step.testStages.isEmpty
      {
        kernel.heldUntil = max(kernel.heldUntil, clock.now + Self.failpointTime)
        return kernel.heldUntil
      }
      guard clock.now >= kernel.heldUntil else { return kernel.heldUntil }
      guard !clock.isFarAhead else { return clock.now }
      // A timer may end a wait, so the timers come first.
      let timer: ProgramInstant = kernel.ringTimers()
      let deadline: ProgramInstant = min(timer, scheduler.wakeThreads(at: clock.now))
      if let thread = scheduler.nextThread() {
        guard tracer.takeTurn(of: thread) else { return clock.now }
      } else if kernel.streams.flushInput() {
        scheduler.noteChange()
      } else if case let isBusy = isComputing, !clock.pause(until: deadline, isComputing: isBusy) {
        kernel.streams.step.isIdle = !isBusy && clock.now >= kernel.stalls?.lastEnd ?? .distantPast
        kernel.noteDeadlocks()
        return deadline == .never ? nil : deadline
      }
    }
    return nil
  }

  /// Switches supervision to another real process group, that of the processes which were forked from a snapshot.
  func move(toGroup group: pid_t) {
    kernel.table.group = group
    watchdog.move(toGroup: group)
  }

  func kill() {
    guard !isDead else { return }
    isDead = true
    watchdog.dismiss()
    if kernel.failure == nil { kernel.log?.noteKill() }
    Reaper(kernel: kernel).killAll()
    kernel.log?.flush()
  }
}
#endif
