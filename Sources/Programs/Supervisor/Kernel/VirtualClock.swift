#if os(Linux)
import Determinism
import OrreryPlatform

/// The time of a supervised program: that of its node, plus what its calls have cost since.
final class VirtualClock {
  /// The clocks that a program can read.
  enum Kind {
    case monotonic, wall, processor

    /// The clock with an ID of Linux; negative ones measure the processor time of a thread or process.
    init(identifier: Int32) {
      self =
        switch identifier {
        case CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM, CLOCK_TAI: .wall
        case CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID, ..<0: .processor
        default: .monotonic
        }
    }
  }

  /// How often no thread could run, and how often none was preempted then either.
  struct Pauses {
    var all: Int = 0
    var idle: Int = 0
  }

  /// What the wall clock shows when a run starts.
  let epoch: Int64
  /// What the monotonic clock shows then; some runtimes take zero for "unset".
  private static let uptime: Int64 = 1_000_000_000_000
  private static let callCost: Int64 = 200
  private static let pollsWhileStopped: Int = 50_000
  /// After so many empty polls in a row, the next one waits for input or for `dozingTime`.
  private static let mostEmptyPolls: Int = 20
  static let dozingTime: Int64 = 5_000_000
  /// How far a program may compute ahead of the world, and how far it may sleep ahead of it.
  private static let computingLead: Int64 = 1_000_000
  private static let sleepingLead: Int64 = 200_000
  /// How far it may be ahead when it writes a message: less than any default latency, so that no message
  /// arrives before the time at which its sender's clock says that it was sent.
  private static let sendingLead: Int64 = 50_000

  private(set) var now: Int64 = 0
  /// Whether calls cost nothing; waits still take their time.
  var isStopped: Bool = false { didSet { freePolls = isStopped ? Self.pollsWhileStopped : 0 } }
  /// A loop that waits for the clock must end even while that is stopped.
  private var freePolls: Int = 0
  private let randomness: ProgramRandomness
  private var world: Int64 = 0
  private var wallOffset: Int64 = 0
  private var processorTime: Int64 = 0
  private(set) var pauses: Pauses = Pauses()
  /// Counts what shows that the program is not frozen: its pauses, its output and its trapped readings.
  private(set) var signsOfLife: Int = 0
  /// How many polls in a row have found nothing, without waiting.
  private var emptyPolls: Int = 0
  /// The descriptors that those have tried.
  private var emptyFiles: Set<Int32> = []

  init(randomness: ProgramRandomness, epoch: Int64) {
    (self.randomness, self.epoch) = (randomness, epoch)
  }

  var isFarAhead: Bool { now - world > Self.computingLead }
  var maySend: Bool { now - world <= Self.sendingLead }

  func catchUp(with world: Int64, wallClock: Int64) {
    (self.world, now, wallOffset) = (world, max(now, world), wallClock - world)
  }

  /// Charges what every call costs; false if the clock is stopped.
  @discardableResult
  func charge(isPolling: Bool) -> Bool {
    if isPolling { signsOfLife += 1 }
    guard freePolls == 0 else {
      freePolls -= isPolling ? 1 : 0
      return false
    }
    spend(Self.callCost)
    return true
  }

  /// Lets time pass within a turn.
  func spend(_ time: Int64) {
    now += time
    processorTime += time
  }

  /// Counts a time slice as processor time.
  func noteComputing(for slice: Int64) { processorTime += slice }

  /// With a fixed cost, a loop that waits for a tick between two of its readings could miss every tick.
  func varying(_ cost: Int64) -> Int64 {
    cost / 2 + Int64(randomness.draw(.callCost).below(UInt64(cost)))
  }

  /// Notes that no thread can run until a deadline; goes there at once if it is near, which spares the world an event.
  func pause(until deadline: Int64, isComputing: Bool) -> Bool {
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

  /// Counts a poll that has found nothing; returns how long it waits, nil for ever.
  ///
  /// The first try of a descriptor never waits: a program that tries each of its connections once is not busy.
  func noteEmptyPoll(timeout: Int64?, of file: Int32?) -> Int64? {
    if emptyPolls == 0 { emptyFiles.removeAll(keepingCapacity: true) }
    emptyPolls = timeout == 0 ? emptyPolls + 1 : 0
    if let file, emptyFiles.insert(file).inserted { return timeout }
    return emptyPolls > Self.mostEmptyPolls ? Self.dozingTime : timeout
  }

  /// Nanoseconds on one of the clocks.
  func reading(of kind: Kind) -> Int64 {
    switch kind {
    case .monotonic: Self.uptime + now
    case .wall: epoch + now + wallOffset
    case .processor: processorTime
    }
  }

  /// The instant that lies a span ahead; nil for a span so long that it means "never".
  func deadline(after span: Int64) -> Int64? { span < 1 << 60 ? now + max(0, span) : nil }
}
#endif
