#if os(Linux)
/// What a thread has done since it last rested, and the virtual time that it owes for that.
///
/// Computing is free, so time would stand still for a thread that never waits. Counts cannot tell such a thread from
/// one with a long but finite job, so the costs start late and grow slowly unless there is a further sign.
struct ThreadLoad {
  /// The most that one call costs, on average.
  static let highestCost: Int64 = 10_000_000
  /// After so many calls, each costs a nanosecond more than the last.
  private static let freeCalls: Int64 = 10_000
  /// A thread that sends data is probably serving somebody, so its costs grow this many times more slowly.
  private static let discountForSending: Int64 = 16
  private static let callsPerProcess: Int = 30
  private static let (freePolls, pollCost): (Int64, Int64) = (2_000, 100_000)
  private static let (freeReadings, highestReadingCost): (Int64, Int64) = (1_000, 300_000)
  /// A smaller debt is not worth a switch of threads.
  private static let leastPayment: Int64 = 50_000

  /// Whether the thread computes between its readings of the clock.
  var probe: ComputeProbe = ComputeProbe()
  /// Whether its latest call reads or writes anything but a log.
  var movesData: Bool = false
  /// Whether it has had a part in the `RetryStreak`.
  var hasFailed: Bool = false
  /// The time that it has been charged since it last waited, or was shown to Go's monitor.
  var unseenTime: Int64 = 0
  private var calls: Int64 = 0
  private var callsSinceSend: Int64 = 0
  private var callsSinceData: Int64 = 0
  private var polls: Int64 = 0
  /// Of the clock, since it last moved data.
  private var readings: Int64 = 0
  private var debt: Int64 = 0
  private var pauses: VirtualClock.Pauses = VirtualClock.Pauses()

  /// Whether readings in the vDSO must trap in the end, although other calls come between them.
  var countsFastReadings: Bool { callsSinceData > 64 }

  /// Counts a call; a poll stands for one reading of the clock or more.
  mutating func noteCall(readings count: Int64 = 0) {
    if movesData { (readings, callsSinceData, movesData) = (0, 0, false) }
    calls += 1
    callsSinceSend += 1
    callsSinceData += 1
    var cost: Int64 = max(callsSinceSend, calls / Self.discountForSending) - Self.freeCalls
    if count > 0 { cost = max(cost, notePoll(readings: count)) }
    owe(cost)
  }

  private mutating func notePoll(readings count: Int64) -> Int64 {
    polls += 1
    readings += count
    let least: Int64 = polls > Self.freePolls ? Self.pollCost : 0
    guard readings > Self.freeReadings else { return least }
    probe.note(readings: count)
    let cost: Int64 = count * min(100 * (readings - Self.freeReadings), Self.highestReadingCost)
    // The weight may take a batch of readings beyond the most that a call costs.
    debt += max(0, probe.weight - 1) * cost
    return probe.weight == 0 ? least : max(least, cost)
  }

  mutating func noteNewProcess() { for _ in 0..<Self.callsPerProcess { noteCall() } }

  mutating func noteSend() { (callsSinceSend, polls) = (0, 0) }

  mutating func noteLogging() { (movesData, polls) = (false, 0) }

  mutating func owe(_ cost: Int64) { debt += min(max(cost, 0), Self.highestCost) }

  /// Nil while it owes little.
  mutating func takeDebt() -> Int64? {
    guard debt >= Self.leastPayment else { return nil }
    defer { debt = 0 }
    return debt
  }

  mutating func beginWait(after pauses: VirtualClock.Pauses) { self.pauses = pauses }

  /// A wait is a rest only if nothing could run meanwhile: two threads that wake each other stay busy.
  ///
  /// Busy threads also take turns at an interpreter's lock, so a futex forgives little while another thread is busy.
  mutating func endWait(after later: VirtualClock.Pauses, isAtFutex: Bool) {
    guard later.all != pauses.all else { return }
    let isRest: Bool = later.idle != pauses.idle || !isAtFutex
    let forgive = { (count: Int64, amount: Int64) -> Int64 in isRest ? 0 : max(0, count - amount) }
    (calls, callsSinceSend) = (forgive(calls, 100), forgive(callsSinceSend, 100))
    (polls, readings) = (forgive(polls, 8), forgive(readings, 8))
    callsSinceData = forgive(callsSinceData, 8)
  }
}
#endif
