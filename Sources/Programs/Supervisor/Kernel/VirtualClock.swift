#if os(Linux)
import Determinism
import OrreryPlatform

/// The virtual clock of a supervised program.
///
/// It shows the simulation's time, plus what the program's system calls have cost since the simulation last resumed it.
final class VirtualClock {
  /// The clocks that a program can read.
  enum Kind {
    case monotonic, wall, processor

    /// Maps a Linux clock ID to its kind; negative IDs measure the processor time of a thread or process.
    init(identifier: Int32) {
      self =
        switch identifier {
        case CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM, CLOCK_TAI: .wall
        case CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID, ..<0: .processor
        default: .monotonic
        }
    }
  }

  /// Counts of the moments at which none of the program's threads was runnable.
  ///
  /// `all` counts each one, and `idle` only those at which no thread was preempted or about to wake.
  struct Pauses {
    var all: Int = 0
    var idle: Int = 0
  }

  /// What the wall clock shows when a run starts, in nanoseconds since 1970.
  let epoch: RawInstant
  /// What the monotonic clock shows when a run starts.
  private let uptime: Nanoseconds
  /// The uptime without variations; it is not zero, which some runtimes take for "unset".
  static let usualUptime: Nanoseconds = .seconds(1_000)
  /// The virtual time that every trapped call takes, so that a loop which waits for the clock comes to an end.
  private static let callCost: Nanoseconds = Nanoseconds(200)
  /// The nanoseconds that a reading takes if the vDSO answers it.
  ///
  /// All that it answers in a row take less than one trapped call, so this clock need not learn of them.
  static let readingTime: RawDuration = 5
  /// The nanoseconds that every reading takes in a test, where two timestamps with work between them must differ.
  ///
  /// That is over a microsecond even after both were rounded to floating-point seconds since 1970.
  static let readingTimeInTests: RawDuration = 1_250
  /// How many polls (clock readings or yields) take no time after the clock is stopped.
  ///
  /// A program that makes more must be waiting for the clock to advance.
  private static let pollsWhileStopped: Int = 50_000
  /// How many non-blocking polls in a row may find nothing before the next one is made to wait for input or
  /// `dozingTime`.
  private static let mostEmptyPolls: Int = 20
  /// How long a busy-polling thread is put to sleep; longer saves more calls, but makes its timers later.
  static let dozingTime: Nanoseconds = .milliseconds(5)
  /// How far a computing program's clock may get ahead of the whole simulation's clock before the program has to wait
  /// for it.
  ///
  /// A larger lead saves events of the simulation, but the program sees its input later by up to as much.
  private static let computingLead: Nanoseconds = .milliseconds(1)
  /// How far past the simulation's time a sleep may end for the clock to jump there at once, without a simulation
  /// event.
  private static let sleepingLead: Nanoseconds = .microseconds(200)
  /// How far a program's clock may be ahead of the whole simulation's clock when the program sends a message.
  ///
  /// That is less than any default network latency, so no message arrives before its sender's clock says that it was
  /// sent.
  private static let sendingLead: Nanoseconds = .microseconds(50)

  /// The program's current time, which is never behind that of the simulation.
  private(set) var now: ProgramInstant = .start
  /// Whether calls take no virtual time, as a test runner can ask; waits still take their time.
  var isStopped: Bool = false { didSet { freePolls = isStopped ? Self.pollsWhileStopped : 0 } }
  /// How many more polls (clock readings or yields) take no time while the clock is stopped.
  ///
  /// The number is limited because a loop that waits for the clock must end even then.
  private var freePolls: Int = 0
  private let randomness: ProgramRandomness
  /// The time of the whole simulation when it last resumed this program, whose own clock may have run ahead since.
  private var world: ProgramInstant = .start
  private var wallOffset: Nanoseconds = .zero
  private var processorTime: Nanoseconds = .zero
  private(set) var pauses: Pauses = Pauses()
  /// A count of the events which show the watchdog that the program is not frozen: its pauses, its output and its
  /// trapped clock readings.
  private(set) var signsOfLife: Int = 0
  /// How many polls in a row have found nothing, without waiting.
  private var emptyPolls: Int = 0
  /// The descriptors that the program has tried since its polls began to find nothing ready.
  private var emptyFiles: Set<Int32> = []

  init(randomness: ProgramRandomness, epoch: RawInstant, uptimeShift: Nanoseconds = .zero) {
    (self.randomness, self.epoch, uptime) = (randomness, epoch, Self.usualUptime + uptimeShift)
  }

  var isFarAhead: Bool { now - world > Self.computingLead }
  var maySend: Bool { now - world <= Self.sendingLead }

  /// Advances the clock to the simulation's time `world`, unless it is already ahead.
  ///
  /// At that time the node's wall clock shows `wallClock` nanoseconds after the `epoch`.
  func catchUp(with world: ProgramInstant, wallClock: RawInstant) {
    self.world = world
    now = max(now, world)
    wallOffset = Nanoseconds(wallClock - world.raw)
  }

  /// Advances the clock by the cost of one trapped call; returns false, and charges nothing, if the clock is stopped.
  @discardableResult
  func charge(isPolling: Bool) -> Bool {
    assert(freePolls == 0 || isStopped, "calls are free only while the clock is stopped")
    if isPolling { signsOfLife += 1 }
    guard freePolls == 0 else {
      freePolls -= isPolling ? 1 : 0
      return false
    }
    spend(Self.callCost)
    return true
  }

  /// Advances the clock and the processor time while a thread is running.
  func spend(_ time: Nanoseconds) {
    assert(time >= .zero, "virtual time never runs backwards")
    now = now + time
    processorTime = processorTime + time
  }

  /// Counts the time for which a busy thread is preempted as processor time, without advancing the clock.
  func noteComputing(for slice: Nanoseconds) {
    assert(slice > .zero, "a time slice takes time")
    processorTime = processorTime + slice
  }

  /// Returns a seeded random duration between half and one and a half times `cost`.
  ///
  /// With a fixed cost, a loop that waits for a tick between two of its readings could miss every tick.
  func varying(_ cost: Nanoseconds) -> Nanoseconds {
    assert(cost > .zero, "only a debt is varied")
    let extra: UInt64 = randomness.draw(.callCost).below(UInt64(cost.count))
    return cost / 2 + Nanoseconds(Int64(extra))
  }

  /// Notes that no thread can run until a deadline, and moves the clock straight there if it is near; returns whether
  /// it did.
  ///
  /// That saves scheduling a wake-up in the simulation's event queue.
  func pause(until deadline: ProgramInstant, isComputing: Bool) -> Bool {
    pauses.all += 1
    signsOfLife += 1
    guard deadline <= world + (isComputing ? Self.computingLead : Self.sleepingLead) else {
      if !isComputing { pauses.idle += 1 }
      return false
    }
    now = max(now, deadline)
    return true
  }

  func noteOutput() { signsOfLife += 1 }

  /// Notes that a poll, read or write has found something to do.
  func noteProgress() { emptyPolls = 0 }

  /// Counts a poll that has found nothing ready, and returns how long the polling thread is to wait, or nil for no
  /// limit.
  ///
  /// That is the poll's own `timeout`, except that a thread which polls in a tight loop is made to sleep briefly. The
  /// first try of a descriptor is never made to sleep: a program that tries each of its connections once is not busy.
  func noteEmptyPoll(timeout: Nanoseconds?, of file: Int32?) -> Nanoseconds? {
    if emptyPolls == 0 { emptyFiles.removeAll(keepingCapacity: true) }
    emptyPolls = timeout == .zero ? emptyPolls + 1 : 0
    if let file, emptyFiles.insert(file).inserted { return timeout }
    return emptyPolls > Self.mostEmptyPolls ? Self.dozingTime : timeout
  }

  /// The processor's time-stamp counter.
  ///
  /// It ignores a varied uptime: Go mixes it into its hash seeds, and those are a variation of their own.
  var timeStamp: RawInstant { (now + Self.usualUptime).raw }

  /// What a program reads from one of its clocks now, in nanoseconds.
  func reading(of kind: Kind) -> RawInstant {
    switch kind {
    case .monotonic: (now + uptime).raw
    case .wall: epoch + now.raw + wallOffset.count
    case .processor: processorTime.count
    }
  }

  /// The instant that lies a span ahead; nil for a span so long that it means "never".
  func deadline(after span: Nanoseconds) -> ProgramInstant? {
    span < .endless ? now + max(.zero, span) : nil
  }
}
#endif
