#if os(Linux)
import Determinism

/// Counts a thread's system calls since it last really waited, and works out the virtual time to charge for them.
///
/// Computing takes no virtual time, so the clock would stand still for a thread that never waits. Counts cannot tell
/// such a thread from one with a long but finite job, so the costs start late and grow slowly unless there is other
/// evidence, such as constant polling of the clock. The costs add up, and the thread is delayed by their sum.
struct ThreadLoad {
  /// The most virtual time that one call of a busy thread costs, on average.
  static let highestCost: Nanoseconds = .milliseconds(10)
  /// How many system calls a thread can make without waiting before it is charged for being busy.
  ///
  /// Each further call costs a nanosecond more than the last.
  private static let freeCalls: Int64 = 10_000
  /// The most virtual time that one call costs a thread that keeps reading or writing, as in a recovery or a bulk load.
  private static let highestCostWithData: Nanoseconds = .microseconds(20)
  /// The shortest futex wait that counts as a rest, which resets the thread's counts, even while other threads are
  /// busy.
  ///
  /// It is longer than a time slice under an interpreter's global lock.
  private static let leastRest: Nanoseconds = .milliseconds(20)
  /// The factor by which the cost of calls grows more slowly for a thread that keeps sending data to other nodes, and
  /// so probably serves clients.
  private static let discountForSending: Int64 = 16
  /// How many system calls the start of a process counts as.
  ///
  /// Without it, a shell's loop would seem idle while its children do the work.
  private static let callsPerProcess: Int = 30
  /// How many polls (yields or clock readings) a thread can make without output or rest before it counts as
  /// busy-waiting.
  private static let freePolls: Int64 = 2_000
  /// The least virtual time that each poll of a busy-waiting thread costs, so that a second's wait takes 10,000 polls
  /// at most.
  private static let pollCost: Nanoseconds = .microseconds(100)
  /// How many clock readings a thread can make before the supervisor measures whether it does real work between them.
  private static let freeReadings: Int64 = 1_000
  /// How much more virtual time each further clock reading costs than the last, for a thread that computes between
  /// them.
  private static let readingCostGrowth: Nanoseconds = Nanoseconds(100)
  /// The most virtual time that one clock reading costs, which stands for the work on one record of a backlog.
  private static let highestReadingCost: Nanoseconds = .microseconds(300)
  /// The extra virtual time charged to a thread that computes heavily between its clock readings, as a multiple of what
  /// those readings normally cost.
  private static let heavyFactor: Int64 = 5
  /// How many system calls a thread can make without a read or write before it stops counting as moving data.
  ///
  /// From then on, the virtual time charged for each call may exceed the low cap for threads that move data.
  private static let mostCallsWithoutData: Int64 = 64
  /// How many reads, writes, yields and clock calls in a row a thread can make before the clock readings that the vDSO
  /// answers also count towards the virtual time charged to it.
  private static let leastSteadyCalls: Int64 = 500
  /// How much a futex wait that is too short to reset the thread's counts of system calls subtracts from them.
  private static let callsForgivenPerWait: Int64 = 100
  /// How much a futex wait that is too short to show that the thread is idle subtracts from each of its counts of
  /// polls, of clock readings and of calls without a read or write.
  private static let pollsForgivenPerWait: Int64 = 8
  /// The least accumulated cost for which a thread is delayed; a smaller one is not worth a switch of threads.
  private static let leastPayment: Nanoseconds = .microseconds(50)

  /// The detector of whether the thread does real work between its clock readings, or only waits for the clock.
  var probe: ComputeProbe = ComputeProbe()
  var speedCheck: SpeedCheck = SpeedCheck()
  var loop: WorkLoop = WorkLoop()
  /// Whether the thread's latest system call reads or writes data; writing log output does not count.
  var movesData: Bool = false
  /// Whether the thread has ever had a failed call that counts towards the detection of retry loops in `RetryStreak`.
  var hasFailed: Bool = false
  /// The descriptor of the last connection that the thread found broken.
  var brokenConnection: Int?
  /// The virtual time charged to the thread for being busy since it last waited, or since the supervisor last tried to
  /// preempt its goroutine.
  ///
  /// It decides when the supervisor (its `Pacer`) tries again.
  var unseenTime: Nanoseconds = .zero
  /// How many times in a row the supervisor has single-stepped this Go thread to preempt it, without reaching a
  /// goroutine's code.
  var vainSearches: Int = 0
  private var calls: Int64 = 0
  private var callsSinceSend: Int64 = 0
  private var callsSinceData: Int64 = 0
  private var polls: Int64 = 0
  /// How many times the thread has read the clock since it last read or wrote data.
  private var readings: Int64 = 0
  /// How many system calls and clock readings the thread has made since its last call that was not a read, write, yield
  /// or clock reading, or since it last really waited.
  ///
  /// A loop that consumes a backlog makes no other calls, unlike a runtime that is starting up.
  private var steady: (calls: Int64, readings: Int64) = (0, 0)
  private var waitStart: ProgramInstant = .start
  private var debt: Nanoseconds = .zero
  private var pauses: VirtualClock.Pauses = VirtualClock.Pauses()

  /// Whether the clock readings that the vDSO answers without a trap count towards the virtual time charged to this
  /// thread.
  ///
  /// The vDSO answers only a limited number of readings before one traps. If this is true, that allowance is left to
  /// run out, instead of being renewed at each system call.
  var countsFastReadings: Bool { isWithoutData || steady.calls > Self.leastSteadyCalls }

  /// Whether each of the thread's clock readings must stop in the supervisor, instead of being answered in the vDSO.
  var trapsEachReading: Bool { probe.isActive || speedCheck.isActive }

  private var isWithoutData: Bool { callsSinceData > Self.mostCallsWithoutData }

  /// Counts a system call, and adds its cost to the virtual time that the thread owes.
  ///
  /// `count` is how many clock readings or polls the call stands for.
  mutating func noteCall(readings count: Int64 = 0, isTransfer: Bool = false) {
    if movesData { (readings, callsSinceData) = (0, 0) }
    movesData = isTransfer
    steady = isTransfer || count > 0 ? (steady.calls + 1, steady.readings + count) : (0, 0)
    calls += 1
    callsSinceSend += 1
    callsSinceData += 1
    let chargedCalls: Int64 = max(callsSinceSend, calls / Self.discountForSending) - Self.freeCalls
    var cost: Nanoseconds = Nanoseconds(chargedCalls)
    if !isWithoutData { cost = min(cost, Self.highestCostWithData) }
    if count > 0 { cost = max(cost, notePoll(readings: count)) }
    owe(cost)
  }

  private mutating func notePoll(readings count: Int64) -> Nanoseconds {
    polls += 1
    readings += count
    let least: Nanoseconds = polls > Self.freePolls ? Self.pollCost : .zero
    guard max(readings, steady.readings) > Self.freeReadings else { return least }
    probe.note(readings: count, inRow: max(readings, steady.readings) - Self.freeReadings)
    let cost = { (total: Int64) -> Nanoseconds in
      min(Self.readingCostGrowth * (total - Self.freeReadings), Self.highestReadingCost) * count
    }
    // For a batch of readings this may exceed the most that a call costs.
    if probe.isHeavy { debt = debt + cost(max(readings, steady.readings)) * Self.heavyFactor }
    return probe.isComputing ? max(least, cost(readings)) : least
  }

  mutating func noteNewProcess() { for _ in 0..<Self.callsPerProcess { noteCall() } }

  /// Notes a send; one to the thread's own node is no sign that it serves clients.
  mutating func noteSend(isLocal: Bool = false) {
    polls = 0
    if !isLocal { callsSinceSend = 0 }
  }

  /// Forgets how busy a runner has been: a suite of short tests is no loop, and each test should meet the same time.
  mutating func noteNewTest() {
    (calls, callsSinceSend, callsSinceData, polls, readings, steady) = (0, 0, 0, 0, 0, (0, 0))
    loop.end()
  }

  mutating func noteLogging() { (movesData, polls) = (false, 0) }

  mutating func owe(_ cost: Nanoseconds) { debt = debt + min(max(cost, .zero), Self.highestCost) }

  /// Returns the accumulated virtual time by which the busy thread is to be delayed, and clears it; nil while it is too
  /// small to be worth a switch of threads.
  mutating func takeDebt() -> Nanoseconds? {
    assert(debt >= .zero, "a thread is never owed time")
    guard debt >= Self.leastPayment else { return nil }
    defer { debt = .zero }
    return debt
  }

  mutating func beginWait(after pauses: VirtualClock.Pauses, at now: ProgramInstant) {
    self.pauses = pauses
    waitStart = now
  }

  /// Notes the end of a wait, and resets the thread's counts of system calls if the wait shows that it is not busy.
  ///
  /// A wait does not show that if other threads could run throughout: two threads that wake each other stay busy. Busy
  /// threads also alternate at an interpreter's global lock, so a short futex wait lowers the counts only a little
  /// while another thread is busy.
  mutating func endWait(after later: VirtualClock.Pauses, at now: ProgramInstant, isAtFutex: Bool) {
    guard later.all != pauses.all else { return }
    let isRest: Bool = later.idle != pauses.idle || !isAtFutex || now - waitStart >= Self.leastRest
    if isRest {
      steady = (0, 0)
      loop.end()
    }
    let forgive = { (count: Int64, amount: Int64) -> Int64 in isRest ? 0 : max(0, count - amount) }
    calls = forgive(calls, Self.callsForgivenPerWait)
    callsSinceSend = forgive(callsSinceSend, Self.callsForgivenPerWait)
    polls = forgive(polls, Self.pollsForgivenPerWait)
    readings = forgive(readings, Self.pollsForgivenPerWait)
    callsSinceData = forgive(callsSinceData, Self.pollsForgivenPerWait)
  }
}
#endif
