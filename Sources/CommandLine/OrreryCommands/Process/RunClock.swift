import OrreryPlatform

/// The time that some processes have spent on a run, computing or blocked.
///
/// It stands still while they wait for a processor or are stopped, so a busy machine does not make a run late.
/// It never runs faster than real time, however many processors they use.
struct RunClock {
  /// Reading all threads of a cluster is not free, and most runs end before the first look.
  private static let looksPerLimit: Double = 20
  private static let longestInterval: TimeInterval = 1
  /// Waiting for a disk is mostly the machine's doing, but a run that does so for ever must end too.
  private static let shareOfDisk: Double = 0.1

  private let limit: TimeInterval
  private var lookedAt: TimeInterval
  private var processorSeconds: TimeInterval?
  private(set) var seconds: TimeInterval = 0

  init(limit: TimeInterval, at now: TimeInterval) {
    (self.limit, lookedAt) = (limit, now)
  }

  /// Whether the run has had its time; where the system tells no activity, all real time counts.
  mutating func isOver(at now: TimeInterval, reading read: () -> ProcessActivity?) -> Bool {
    let interval: TimeInterval = min(limit / Self.looksPerLimit, Self.longestInterval)
    guard now - lookedAt >= interval else { return seconds > limit }
    // A much longer gap means that this process has stood still as well.
    let elapsed: TimeInterval = min(now - lookedAt, 2 * Self.longestInterval)
    lookedAt = now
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
