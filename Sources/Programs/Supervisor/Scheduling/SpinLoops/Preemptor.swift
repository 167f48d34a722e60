#if os(Linux)
import Determinism

/// Takes the processor from a thread that would keep it for ever, so that its node's clock and other threads go on.
///
/// Real time only decides when a thread is looked at. A `SpinLoop` would never end, whenever it is seen, and its
/// thread stops at a seeded instruction of it; so the run does not depend on that moment, unless the program uses a
/// count of the laps. Any other computation is preempted only after the spin limit, wherever it then is.
struct Preemptor {
  /// What it remembers about one thread.
  struct Memory {
    /// When its time slice ends, if it is preempted.
    fileprivate(set) var deadline: Int64?
    /// The virtual time for which it has been preempted since it last waited.
    fileprivate var spent: Int64 = 0
    /// Where it stands in a loop, if it was preempted in one.
    fileprivate var spin: (loop: SpinLoop, place: Int)?
    /// Until when it need not reach the spin limit again to be preempted.
    fileprivate var slicedUntil: Int64 = .min
    /// Of this turn: when it began, the stops that did not end it, and how often one loop was seen in a row.
    fileprivate var start: Int64 = 0
    fileprivate var stops: Int = 0
    fileprivate var sightings: (last: SpinSearch.Sighting, count: Int)?

    mutating func noteWait() { (deadline, spent) = (nil, 0) }
  }

  /// What has become of a thread that was looked at.
  enum Outcome {
    case goesOn
    /// It goes on, and is to be looked at again soon.
    case isSuspected
    case isPreempted
    case reports(Reaper.Report)
  }

  /// A slice lasts as long as all before it, within these bounds: short spins end soon, and long ones cost little.
  private static let slices: ClosedRange<Int64> = 50_000...10_000_000
  /// A scan of memory for a sentinel looks like a spin that counts, but not for long.
  private static let sightingsOfCounting: Int = 4
  /// A turn ends after so many stops, or so much virtual time; sooner if it follows a slice without a wait.
  private static let (mostStops, mostStopsAgain): (Int, Int) = (50_000, 100)
  /// An interpreter's loop goes on after short waits for its lock or its compiler.
  private static let probation: Int64 = 50_000_000
  private static let longestTurn: Int64 = 100_000_000

  let kernel: SimulatedKernel
  let reaper: Reaper
  let watchdog: Watchdog

  private var limits: ProgramLimits { watchdog.limits }

  /// Whether a thread keeps something else from happening.
  ///
  /// A Maelstrom node has no reason to compute beyond the spin limit, so it is left to the watchdog then.
  func starvesOthers(_ thread: TracedThread) -> Bool {
    (kernel.host != nil || thread.preemption.spent <= limits.spin)
      && kernel.table.mayAct(besides: thread)
  }

  /// Begins a turn; a thread that still runs the loop in which it was preempted is preempted again.
  func beginTurn(of thread: TracedThread) -> Outcome {
    let memory: Memory = thread.preemption
    thread.preemption = Memory(
      spent: memory.spent, slicedUntil: memory.slicedUntil, start: kernel.clock.now)
    guard let (loop, place) = memory.spin, starvesOthers(thread) else { return .goesOn }
    return stepping(thread) { stepper in
      stepper.follow(loop, from: place, steps: loop.lap.count)
        ? preempt(by: stepper, in: loop, from: place) : .goesOn
    }
  }

  /// Looks at a thread that has used some processor time since its last stop.
  func inspect(_ thread: TracedThread, after time: Int64) -> Outcome {
    guard starvesOthers(thread) else { return .goesOn }
    guard time < limits.spin, kernel.clock.now > thread.preemption.slicedUntil else {
      thread.preemption.slicedUntil = kernel.clock.now + Self.probation
      return preempt(thread, for: Self.slices.upperBound, saying: "wherever it computed")
    }
    // A vain search takes about a lap, so it costs a tenth of what the thread has computed, and half at most.
    let longestLap: Int = min(max(Int(time / max(125_000, 2 * watchdog.stepCost)), 128), 20_000)
    return stepping(thread) { stepper in
      let earlier = thread.preemption.sightings.take()
      guard let sighting = SpinSearch.run(stepper, longestLap: longestLap) else { return .goesOn }
      let isSame: Bool =
        earlier?.last.loop.lap == sighting.loop.lap
        && earlier?.last.steadyRegisters == sighting.steadyRegisters
      let count: Int = isSame ? (earlier?.count ?? 0) + 1 : 1
      guard sighting.loop.isCounting, count < Self.sightingsOfCounting else {
        return preempt(by: stepper, in: sighting.loop, from: sighting.place)
      }
      thread.preemption.sightings = (sighting, count)
      return .isSuspected
    }
  }

  /// Counts a stop that takes no turn, such as `stat` or `rdtsc`; a loop of those ends after a fixed number.
  func noteStop(of thread: TracedThread) -> Outcome {
    thread.preemption.stops += 1
    let memory: Memory = thread.preemption
    guard
      memory.stops > (memory.spent > 0 ? Self.mostStopsAgain : Self.mostStops)
        || kernel.clock.now - memory.start > Self.longestTurn,
      kernel.host != nil || starvesOthers(thread)
    else { return .goesOn }
    return preempt(thread, for: nextSlice(of: thread), saying: "in a loop of calls")
  }

  /// Single-steps a thread, at no cost to its limits.
  func stepping(_ thread: TracedThread, work: (Stepper) -> Outcome) -> Outcome {
    var outcome: Outcome = .goesOn
    let unexpected: Reaper.Report? = Stepper.stepping(thread, by: reaper) { stepper in
      watchdog.excusing(stepper) { outcome = work(stepper) }
    }
    return unexpected.map(Outcome.reports) ?? outcome
  }

  /// The instruction is drawn anew for each slice, since the loop may hold a lock that another thread needs.
  private func preempt(by stepper: Stepper, in loop: SpinLoop, from place: Int) -> Outcome {
    let length: Int = loop.lap.count
    let target = Int(kernel.randomness.draw(.preemption).below(UInt64(length)))
    guard stepper.follow(loop, from: place, steps: (target - place + length) % length) else {
      return .goesOn
    }
    stepper.thread.preemption.spin = (loop, target)
    let words: String = loop.isCounting ? "in a spin that counts" : "in a spin"
    return preempt(stepper.thread, for: nextSlice(of: stepper.thread), saying: words)
  }

  private func nextSlice(of thread: TracedThread) -> Int64 {
    min(max(thread.preemption.spent, Self.slices.lowerBound), Self.slices.upperBound)
  }

  private func preempt(_ thread: TracedThread, for slice: Int64, saying words: String) -> Outcome {
    if thread.preemption.spent == 0 { kernel.log?.notePreemption(of: thread, saying: words) }
    thread.preemption.spent += slice
    (thread.preemption.deadline, thread.isRunnable) = (kernel.clock.now + slice, false)
    kernel.clock.noteComputing(for: slice)
    return .isPreempted
  }
}

extension TracedThread {
  /// Whether Linux would call it running: it waits for nothing but the processor.
  var isRunning: Bool { isRunnable || preemption.deadline != nil }

  /// Keeps it from running, as if other work had its processor.
  func stall(until deadline: Int64) { (preemption.deadline, isRunnable) = (deadline, false) }
}
#endif
