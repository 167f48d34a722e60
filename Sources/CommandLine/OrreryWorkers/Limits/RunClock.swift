import OrreryPlatform

/// A stopwatch for the time that a process and its descendants spend on a run, whether computing or blocked.
///
/// It stands still while they wait for a processor or are stopped, so a busy machine does not make a run late.
/// It never runs faster than real time, however many processors they use.
struct RunClock {
  /// How many times the processes are sampled within the run's time limit.
  ///
  /// A sample reads the state of every thread of a cluster, so samples are rare enough that most runs end before the
  /// first one.
  private static let samplesPerLimit: Double = 20
  /// The most seconds between two samples of the timed processes' activity, which bounds by how much a run can
  /// overshoot a long time limit.
  private static let longestInterval: TimeInterval = 1
  /// The fraction of a run's waits for the disk that counts towards its time limit.
  ///
  /// A slow disk is not the run's fault, but an endless wait must end too.
  private static let shareOfDisk: Double = 0.1

  private let limit: TimeInterval
  private var sampledAt: TimeInterval
  private var processorSeconds: TimeInterval?
  private(set) var seconds: TimeInterval = 0

  init(limit: TimeInterval, at now: TimeInterval) {
    (self.limit, sampledAt) = (limit, now)
  }

  /// Advances this stopwatch to the real time `now`, in seconds, and returns whether the run has exceeded its time
  /// limit.
  ///
  /// `read` samples the CPU time and state of the timed processes. Where it returns nil, as on a system without such
  /// data, all real time counts.
  mutating func isOver(at now: TimeInterval, reading read: () -> ProcessActivity?) -> Bool {
    let interval: TimeInterval = min(limit / Self.samplesPerLimit, Self.longestInterval)
    guard now - sampledAt >= interval else { return seconds > limit }
    // A much longer gap means that this process has stood still as well.
    let elapsed: TimeInterval = min(now - sampledAt, 2 * Self.longestInterval)
    sampledAt = now
    guard let activity = read() else {
      seconds += elapsed
      return seconds > limit
    }
    let computed: TimeInterval =
      activity.processorSeconds - (processorSeconds ?? activity.processorSeconds)
    processorSeconds = activity.processorSeconds
    let share: Double =
      switch activity.state {
      case .asleep: 1
      case .waitingForDisk: Self.shareOfDisk
      case .runnable, .stopped: 0
      }
    seconds += min(elapsed, max(computed, elapsed * share))
    return seconds > limit
  }
}
