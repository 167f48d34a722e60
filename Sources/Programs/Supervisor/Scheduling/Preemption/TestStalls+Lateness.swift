#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Makes a test late even if it has only one thread: after a timed wait, and between two readings of the clock.
extension TestStalls {
  /// Shorter waits are the polls of runtimes, such as those of Go's monitor thread, and no timers of a test.
  private static let shortestTimer: Nanoseconds = .microseconds(500)
  /// The number of factors, from a half on and each twice the last, by which a wait's length gives its lateness.
  ///
  /// A test's margins tend to be in proportion to its waits.
  private static let latenessFactors: UInt64 = 4
  /// The number of a test's first readings of the clock that can be stalled, since each has to be trapped for that.
  private static let watchedReadings: Int = 64
  /// The most calls of one test that a slow machine delays, and the most time that they take together.
  private static let (mostSlowCalls, mostSlowTime): (Int, Nanoseconds) = (256, .milliseconds(32))
  /// How many calls take as long on a slow machine as the computing between two readings of the clock.
  private static let callsPerReading: Int64 = 8
  /// How long before a full second a test begins, if the clock is to pass one.
  private static let tickMargin: Nanoseconds = .milliseconds(2)
  /// The number of tests for which the clock passes a full second; after those, the nth has a chance of this in n.
  ///
  /// Each sets the clock forward by a second, and a suite's tokens and caches must not expire.
  private static let certainTicks: UInt64 = 64
  /// The most readings of the wall clock before it passes the second, in turn: the runner itself makes the first few.
  private static let readingsBeforeTick: [UInt64] = [
    2, 4, 1, 3, 5, 2, 4, 6, 1, 3, 8, 7, 2, 4, 10, 12,
  ]
  private static let clockCalls: [String] = ["clock_gettime", "gettimeofday", "time"]

  private var isSlow: Bool {
    conditions.readingCost != nil && window.slowCalls < Self.mostSlowCalls
      && window.slowTime < Self.mostSlowTime
  }

  /// Whether every reading of the clock has to be trapped.
  var watchesReadings: Bool {
    guard !isOverBudget else { return false }
    return isSlow || window.tick != nil
      || window.load.has(.reading) && window.readings < Self.watchedReadings
  }

  /// Decides whether a thread is late for the call at which it stands; returns true if it has to wait.
  func delays(_ thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    guard let call = thread.call, call.result == nil else { return false }
    guard !call.hasWaited else { return delays(thread, after: call, in: kernel) }
    let isReading: Bool = watchesReadings && Self.clockCalls.contains(call.row.name)
    if isSlow, let cost = conditions.readingCost.map({ isReading ? $0 : $0 / Self.callsPerReading })
    {
      (window.slowCalls, window.slowTime) = (window.slowCalls + 1, window.slowTime + cost)
      kernel.clock.spend(kernel.clock.varying(cost))
    }
    guard isReading else { return false }
    let isOfWall: Bool =
      call.row.name != Self.clockCalls[0]
      || VirtualClock.Kind(identifier: Int32(truncatingIfNeeded: thread.registers[0])) == .wall
    return isOfWall && passesSecond(in: kernel) || delaysReading(of: thread, in: kernel)
  }

  private func delays(
    _ thread: TracedThread, after call: TracedThread.Call, in kernel: SimulatedKernel
  ) -> Bool {
    let now: ProgramInstant = kernel.clock.now
    guard call.deadline ?? .never <= now, !call.isDozing, call.timeout >= Self.shortestTimer else {
      return false
    }
    renewIfDue(in: kernel)
    window.timeouts += 1
    note(.timers)
    let draw: Draw = stalls.draw(for: Actor(thread), at: .timeout)
    let relative: Nanoseconds = (call.timeout / 2).doubled(
      times: draw.purpose(1).below(Self.latenessFactors))
    let length: Nanoseconds =
      draw.purpose(2).below(2) == 0 ? min(relative, window.load.slice) : window.load.slice
    let wanted: Nanoseconds? =
      window.load.picks(.timeout, by: draw.purpose(3)) ? window.load.afford(length, at: now) : nil
    // If one thread of Go is late, another runs its timers.
    let isGo: Bool = thread.process.code.first?.table.isGo == true
    let isWhole: Bool = isGo || kernel.table.threads.count == 1 || draw.purpose(4).below(2) == 0
    let place: String = "after a timed wait in `\(call.row.name)`"
    guard
      let granted = stalls.grant(
        wanted, as: draw.bits, to: Actor(thread), isOfNode: isWhole, at: place, in: kernel)
    else { return false }
    if isWhole { kernel.heldUntil = now + granted } else { thread.stall(until: now + granted) }
    return true
  }

  private func delaysReading(of thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    guard window.load.has(.reading), window.readings < Self.watchedReadings else { return false }
    window.readings += 1
    let (draw, now): (Draw, ProgramInstant) = (
      stalls.draw(for: Actor(thread), at: .reading), kernel.clock.now
    )
    let wanted: Nanoseconds? =
      window.load.picks(.reading, by: draw.purpose(1))
      ? window.load.afford(window.load.sliceOfReading, at: now) : nil
    guard
      let length = stalls.grant(
        wanted, as: draw.bits, to: Actor(thread), isOfNode: true,
        at: "between two readings of the clock", in: kernel)
    else { return false }
    kernel.heldUntil = now + length
    return true
  }

  /// Sets the wall clock forward to just before a full second, in some runs, when a thread announces a test.
  ///
  /// No other test, child process or server may be running, since it would see the clock jump.
  func prepareTick(of thread: TracedThread, in kernel: SimulatedKernel) {
    guard let host = kernel.host, host.plan.names.count == 1, let round = conditions.load.tickRound
    else { return }
    // One write may announce several tests.
    guard kernel.heldUntil <= kernel.clock.now else { return }
    let ancestry: [TracedProcess] = Array(sequence(first: thread.process, next: \.parent))
    guard
      kernel.table.processes.allSatisfy({ other in
        other.hasEnded || ancestry.contains { $0 === other }
      })
    else { return }
    let draw: Draw = stalls.draw(for: Actor(thread), at: .tick)
    let wanted: Nanoseconds? = draw.below(ticks + 1) < Self.certainTicks ? Self.tickMargin : nil
    ticks += 1
    guard
      stalls.grant(
        wanted, as: draw.bits, to: Actor(thread), isOfNode: true, isTick: true,
        at: "while the clock moved on to the next second", in: kernel) != nil
    else { return }
    let second: RawDuration = Nanoseconds.seconds(1).count
    host.wallStep += second - (kernel.clock.reading(of: .wall) + Self.tickMargin.count) % second
    let readings: UInt64 = Self.readingsBeforeTick[
      Int(round % UInt64(Self.readingsBeforeTick.count))]
    window.tick = (kernel.clock.now + Self.tickMargin, readings)
    // The program learns of the step only when the simulation resumes it, so the hold must outlast this call's cost.
    kernel.heldUntil = kernel.clock.now + Self.tickMargin / 2
  }

  /// Counts a reading of the wall clock; returns true if the program is held until the full second before it.
  private func passesSecond(in kernel: SimulatedKernel) -> Bool {
    guard let (time, readings) = window.tick.take(), kernel.clock.now < time else { return false }
    if readings > 0 { window.tick = (time, readings - 1) } else { kernel.heldUntil = time }
    return readings == 0
  }
}
#endif
