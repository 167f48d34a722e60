#if os(Linux)
import Determinism

/// Counts what a thread has done since it last rested, and works out the virtual time that it owes for being busy.
///
/// Computing is free, so time would stand still for a thread that never waits. Counts cannot tell such a thread from
/// one with a long but finite job, so the costs start late and grow slowly unless there is a further sign.
struct ThreadLoad {
  /// The most virtual time that one call of a busy thread costs, on average.
  static let highestCost: Nanoseconds = .milliseconds(10)
  /// A thread makes this many calls without rest for free; each further one costs a nanosecond more than the last.
  private static let freeCalls: Int64 = 10_000
  /// The most that one call costs a thread that keeps reading or writing, as in a recovery or a bulk load.
  private static let highestCostWithData: Nanoseconds = .microseconds(20)
  /// A wait at a futex counts as a rest from this length on, which is longer than a turn at an interpreter's lock.
  private static let leastRest: Nanoseconds = .milliseconds(20)
  /// For a thread that keeps sending data, and so probably serves somebody, the cost of calls grows this many times
  /// more slowly.
  private static let discountForSending: Int64 = 16
  /// Starting a process counts as this many calls, or a shell's loop would seem idle while its children do the work.
  private static let callsPerProcess: Int = 30
  /// After this many yields or readings of the clock without output or rest, a thread is taken to be busy-waiting.
  private static let freePolls: Int64 = 2_000
  /// The least that each poll of a busy-waiting thread costs, so that a second's wait takes 10,000 polls at most.
  private static let pollCost: Nanoseconds = .microseconds(100)
  /// After this many readings of the clock, the `ComputeProbe` looks whether the thread computes between them.
  private static let freeReadings: Int64 = 1_000
  /// By how much each further reading of a computing thread costs more than the last.
  private static let readingCostGrowth: Nanoseconds = Nanoseconds(100)
  /// The most that one reading costs, which stands for the work on one record of a backlog.
  private static let highestReadingCost: Nanoseconds = .microseconds(300)
  /// A thread that computes heavily between its readings owes this many times their cost on top.
  private static let heavyFactor: Int64 = 5
  /// After this many calls without a read or write, `highestCostWithData` no longer protects a thread.
  private static let mostCallsWithoutData: Int64 = 64
  /// After this many reads, writes and polls in a row, the thread's readings in the vDSO are counted too.
  private static let leastSteadyCalls: Int64 = 500
  /// What a short wait at a futex, which is no rest, takes off the counts of calls.
  private static let callsForgivenPerWait: Int64 = 100
  /// What a short wait at a futex takes off the counts of polls, readings and calls without data.
  private static let pollsForgivenPerWait: Int64 = 8
  /// A thread is stalled only once it owes this much time, since a smaller debt is not worth a switch of threads.
  private static let leastPayment: Nanoseconds = .microseconds(50)

  /// Measures whether the thread computes between its readings of the clock.
  var probe: ComputeProbe = ComputeProbe()
  var speedCheck: SpeedCheck = SpeedCheck()
  /// Whether the thread's latest call reads or writes anything but a log.
  var movesData: Bool = false
  /// Whether the thread has ever had a failure that counts towards the program's `RetryStreak`.
  var hasFailed: Bool = false
  /// The descriptor of the last connection that the thread found broken.
  var brokenConnection: Int?
  /// The time that the thread has been charged since it last waited, or since the `Pacer` last tried to stall its
  /// goroutine.
  var unseenTime: Nanoseconds = .zero
  /// How often in a row the `Pacer` has single-stepped the thread without reaching a goroutine.
  var vainSearches: Int = 0
  private var calls: Int64 = 0
  private var callsSinceSend: Int64 = 0
  private var callsSinceData: Int64 = 0
  private var polls: Int64 = 0
  /// How often the thread has read the clock since it last read or wrote data.
  private var readings: Int64 = 0
  /// The calls and clock readings since the thread's last call that was neither a read, a write nor a poll.
  ///
  /// A consumer's loop makes no other calls, unlike a runtime that starts.
  private var steady: (calls: Int64, readings: Int64) = (0, 0)
  private var waitStart: ProgramInstant = .start
  private var debt: Nanoseconds = .zero
  private var pauses: VirtualClock.Pauses = VirtualClock.Pauses()

  /// Whether the vDSO's allowance of untrapped clock readings is left to run out, instead of being renewed at each
  /// call.
  var countsFastReadings: Bool { isWithoutData || steady.calls > Self.leastSteadyCalls }

  /// Whether every reading of the clock must trap, so that none is answered in the vDSO.
  var trapsEachReading: Bool { probe.isActive || speedCheck.isActive }

  private var isWithoutData: Bool { callsSinceData > Self.mostCallsWithoutData }

  /// Counts a call and adds its cost to the thread's debt; `count` is how many readings of the clock or polls it stands
  /// for.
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
    probe.note(readings: count)
    let cost = { (total: Int64) -> Nanoseconds in
      min(Self.readingCostGrowth * (total - Self.freeReadings), Self.highestReadingCost) * count
    }
    // For a batch of readings this may exceed the most that a call costs.
    if probe.isHeavy { debt = debt + cost(max(readings, steady.readings)) * Self.heavyFactor }
    return probe.isComputing ? max(least, cost(readings)) : least
  }

  mutating func noteNewProcess() { for _ in 0..<Self.callsPerProcess { noteCall() } }

  mutating func noteSend() { (callsSinceSend, polls) = (0, 0) }

  mutating func noteLogging() { (movesData, polls) = (false, 0) }

  mutating func owe(_ cost: Nanoseconds) { debt = debt + min(max(cost, .zero), Self.highestCost) }

  /// Returns the virtual time that the thread owes and clears it; nil while that is too little to stall for.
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

  /// Notes the end of a wait, which resets the thread's counts if it was a rest.
  ///
  /// It was none if other threads could run throughout: two threads that wake each other stay busy. Busy threads also
  /// take turns at an interpreter's lock, so a short futex wait forgives little while another thread is busy.
  mutating func endWait(after later: VirtualClock.Pauses, at now: ProgramInstant, isAtFutex: Bool) {
    guard later.all != pauses.all else { return }
    let isRest: Bool = later.idle != pauses.idle || !isAtFutex || now - waitStart >= Self.leastRest
    if isRest { steady = (0, 0) }
    let forgive = { (count: Int64, amount: Int64) -> Int64 in isRest ? 0 : max(0, count - amount) }
    calls = forgive(calls, Self.callsForgivenPerWait)
    callsSinceSend = forgive(callsSinceSend, Self.callsForgivenPerWait)
    polls = forgive(polls, Self.pollsForgivenPerWait)
    readings = forgive(readings, Self.pollsForgivenPerWait)
    callsSinceData = forgive(callsSinceData, Self.pollsForgivenPerWait)
  }
}
#endif
