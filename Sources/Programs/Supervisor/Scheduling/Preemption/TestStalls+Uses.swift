#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Keeps a `TestUse` for each test; in doubt, a test depends on the schedule.
extension TestStalls {
  /// The number of stops after which a test is a stress test; they take about half a second.
  ///
  /// Calls that let no other thread run do not count, since a mere import makes thousands and gets no stall for them.
  private static let mostStops: Int = 20_000
  /// The number of single steps after which probes give up looking for a long computation in a test.
  ///
  /// Go's scheduler reads the clock every few thousand instructions, so each probe would take all of its turns.
  private static let mostProbeSteps: Int = 4_000
  /// The calls with which a lone thread meets time, a peer or chance, apart from waits that time out.
  private static let callsOfChance: [Int: TestUse.Touch] = {
    let timers: [Substring] = [
      "nanosleep", "clock_nanosleep", "alarm", "setitimer", "timer_settime", "timerfd_settime",
    ]
    let all: [(Substring, TestUse.Touch)] =
      timers.map { ($0, .timers) } + [("socket", .sockets), ("getrandom", .randomBytes)]
    return Dictionary(
      uniqueKeysWithValues: all.compactMap { name, touch in
        CallNumbers.byName[name].map { ($0, touch) }
      })
  }()

  /// Asks the kernel, since the C library would execute `rdtsc`, which traps here too (`TimeStampTrap`).
  static var realTime: Duration {
    var time: timeval = timeval()
    _ = withUnsafeMutablePointer(to: &time) { RealCall.getTimeOfDay(Int(bitPattern: $0), 0) }
    return .seconds(time.tv_sec) + .microseconds(time.tv_usec)
  }

  /// Counts a trapped call for the present test.
  func countCall(of thread: TracedThread) {
    let last: Int = uses.count - 1
    uses[last].calls += 1
    if let startOfUse { uses[last].realTime = max(.zero, Self.realTime - startOfUse) }
    guard let runner else { return }
    let touch: TestUse.Touch? = Self.callsOfChance[thread.registers.call]
    if thread.process === runner.process, thread.process.code.first?.rivals != nil {
      // Go's threads are its runtime's, which sleeps and polls for itself; any of them may run the test.
      if let touch, touch != .timers { note(touch) }
    } else if thread === runner {
      if let touch { note(touch) }
    } else if !uses[last].touches.contains(.rivals),
      sequence(first: thread.process, next: \.parent).contains(where: { $0 === runner.process })
    {
      note(.rivals)
    }
  }

  /// Whether the present test has used up its stops, and so runs on without stalls and breakpoints.
  var isOverBudget: Bool { stops > Self.mostStops && isInTest }

  /// Counts stops of a thread against the present test's budget, and reports the running tests once that is used up.
  func countStops(_ count: Int, of thread: TracedThread, in kernel: SimulatedKernel) {
    guard stops <= Self.mostStops, !thread.process.traits.isTool, isInTest else { return }
    stops += count
    if stops > Self.mostStops { kernel.streams.step.stressTests += running.map(\.name) }
  }

  /// Lets a probe measure a turn of a thread, and returns its steps; none if the test has had too many in vain.
  ///
  /// A thread that is known to compute is always measured, or its loop would wait far longer for its deadline.
  func probe(by stepper: Stepper, in kernel: SimulatedKernel) -> Int {
    let probe: ComputeProbe = stepper.thread.load.probe
    guard probeSteps < Self.mostProbeSteps || probe.isComputing || !isInTest else { return 0 }
    let steps: Int = probe.run(stepper)
    probeSteps += steps
    countStops(steps, of: stepper.thread, in: kernel)
    return steps
  }

  /// Counts the steps between two calls of a `WorkLoop`; returns true if the test has had too many that found no long
  /// computation.
  func givesUpLoop(after steps: Int, of thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    countStops(steps, of: thread, in: kernel)
    guard steps < Self.mostProbeSteps, isInTest else { return false }
    probeSteps += steps
    return probeSteps >= Self.mostProbeSteps
  }

  func beginUse(of name: String, by thread: TracedThread, isStart: Bool) {
    uses.append(TestUse(name: name, isStart: isStart))
    if startOfUse != nil { startOfUse = Self.realTime }
    (stops, probeSteps) = (0, 0)
    // Goroutines take turns without any system call, so only `GoRivals` can rule them out.
    if let code = thread.process.code.first, code.table.isGo, code.rivals == nil { note(.rivals) }
  }

  func note(_ touch: TestUse.Touch) { uses[uses.count - 1].touches.insert(touch) }

  /// Notes that the present test has read a file of the user's.
  func note(file path: String) { uses[uses.count - 1].files.insert(path) }
}
#endif
