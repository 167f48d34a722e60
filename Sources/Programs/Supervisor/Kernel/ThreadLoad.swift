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
  /// The most for a thread that keeps reading or writing, as in a recovery or a bulk load.
  private static let highestCostWithData: Int64 = 20_000
  /// A wait at a futex of this length is longer than a turn at an interpreter's lock.
  private static let leastRest: Int64 = 20_000_000
  /// A thread that sends data is probably serving somebody, so its costs grow this many times more slowly.
  private static let discountForSending: Int64 = 16
  private static let callsPerProcess: Int = 30
  private static let (freePolls, pollCost): (Int64, Int64) = (2_000, 100_000)
  private static let (freeReadings, highestReadingCost): (Int64, Int64) = (1_000, 300_000)
  private static let heavyFactor: Int64 = 5
  /// A smaller debt is not worth a switch of threads.
  private static let leastPayment: Int64 = 50_000

  /// Whether the thread computes between its readings of the clock.
  var probe: ComputeProbe = ComputeProbe()
  var speedCheck: SpeedCheck = SpeedCheck()
  /// Whether its latest call reads or writes anything but a log.
  var movesData: Bool = false
  /// Whether it has had a part in the `RetryStreak`.
  var hasFailed: Bool = false
  /// The descriptor of the last connection that it found broken.
  var brokenConnection: Int?
  /// The time that it has been charged since it last waited, or was shown to Go's monitor.
  var unseenTime: Int64 = 0
  /// How often in a row it ran no goroutine then.
  var vainSearches: Int = 0
  private var calls: Int64 = 0
  private var callsSinceSend: Int64 = 0
  private var callsSinceData: Int64 = 0
  private var polls: Int64 = 0
  /// Of the clock, since it last moved data.
  private var readings: Int64 = 0
  /// Since its last call that neither moved data nor polled; a consumer's loop has none, unlike a runtime's start.
  private var steady: (calls: Int64, readings: Int64) = (0, 0)
  private var waitStart: Int64 = 0
  private var debt: Int64 = 0
  private var pauses: VirtualClock.Pauses = VirtualClock.Pauses()

  /// Whether readings in the vDSO must trap in the end, although other calls come between them.
  var countsFastReadings: Bool { isWithoutData || steady.calls > 500 }

  /// Whether no reading may be answered in the vDSO.
  var trapsEachReading: Bool { probe.isActive || speedCheck.isActive }

  private var isWithoutData: Bool { callsSinceData > 64 }

  /// Counts a call; a poll stands for one reading of the clock or more.
  mutating func noteCall(readings count: Int64 = 0, isTransfer: Bool = false) {
    if movesData { (readings, callsSinceData) = (0, 0) }
    movesData = isTransfer
    steady = isTransfer || count > 0 ? (steady.calls + 1, steady.readings + count) : (0, 0)
    calls += 1
    callsSinceSend += 1
    callsSinceData += 1
    var cost: Int64 = max(callsSinceSend, calls / Self.discountForSending) - Self.freeCalls
    if !isWithoutData { cost = min(cost, Self.highestCostWithData) }
    if count > 0 { cost = max(cost, notePoll(readings: count)) }
    owe(cost)
  }

  private mutating func notePoll(readings count: Int64) -> Int64 {
    polls += 1
    readings += count
    let least: Int64 = polls > Self.freePolls ? Self.pollCost : 0
    guard max(readings, steady.readings) > Self.freeReadings else { return least }
    probe.note(readings: count)
    let cost = { (total: Int64) -> Int64 in
      count * min(100 * (total - Self.freeReadings), Self.highestReadingCost)
    }
    // For a batch of readings this may exceed the most that a call costs.
    if probe.isHeavy { debt += Self.heavyFactor * cost(max(readings, steady.readings)) }
    return probe.isComputing ? max(least, cost(readings)) : least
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

  mutating func beginWait(after pauses: VirtualClock.Pauses, at now: Int64) {
    self.pauses = pauses
    waitStart = now
  }

  /// A wait is a rest only if nothing could run meanwhile: two threads that wake each other stay busy.
  ///
  /// Busy threads also take turns at an interpreter's lock, so a futex forgives little while another thread is busy.
  mutating func endWait(after later: VirtualClock.Pauses, at now: Int64, isAtFutex: Bool) {
    guard later.all != pauses.all else { return }
    let isRest: Bool = later.idle != pauses.idle || !isAtFutex || now - waitStart >= Self.leastRest
    if isRest { steady = (0, 0) }
    let forgive = { (count: Int64, amount: Int64) -> Int64 in isRest ? 0 : max(0, count - amount) }
    (calls, callsSinceSend) = (forgive(calls, 100), forgive(callsSinceSend, 100))
    (polls, readings) = (forgive(polls, 8), forgive(readings, 8))
    callsSinceData = forgive(callsSinceData, 8)
  }
}
#endif
