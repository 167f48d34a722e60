import Determinism
import LogBroker
import ProtocolKit

/// What the jobs compute.
enum JobKind: String, Hashable, Sendable, CaseIterable {
  case pageViews = "page-views"
  case sortMergeJoin = "sort-merge-join"
  case broadcastJoin = "broadcast-join"
  case histogram
  case shortestPaths = "shortest-paths"
}

/// The options of the scheduler and the executors.
struct BatchOptions: ValidatedConfiguration {
  /// What becomes of the output of a stage that is neither the first nor the last.
  enum Intermediate: String, Hashable, Sendable, CaseIterable {
    /// It stays in its executor's memory, and is recomputed if that is lost.
    case lineage
    /// It is written to the block store.
    case materialized
  }

  var job: JobKind = .pageViews
  var jobInterval: Nanoseconds = .milliseconds(200)
  /// How many events a job may read for each `jobInterval` until the next one; zero for any number.
  var eventsPerInterval: Int = 500
  var window: Nanoseconds = .milliseconds(500)
  var shufflePartitions: Int = 2
  var intermediate: Intermediate = .lineage
  var checkpointInterval: Int = 2
  var sortsBeforeRepartition: Bool = false
  var replication: Int = 2
  var slots: Int = 2
  var speculates: Bool = false
  var speculationMultiplier: Int = 2
  var heartbeatInterval: Nanoseconds = .milliseconds(25)
  var executorTimeout: Nanoseconds = .milliseconds(150)
  var fetchTimeout: Nanoseconds = .milliseconds(150)
  var taskShortest: Nanoseconds = .milliseconds(2)
  var taskLongest: Nanoseconds = .milliseconds(10)
  /// The percentage of attempts that take `stragglerDelay` longer.
  var stragglers: Int = 0
  var stragglerDelay: Nanoseconds = .milliseconds(100)
  /// The percentage of attempts that fail.
  var taskFailures: Int = 0

  var windowMilliseconds: Int64 { window.count / 1_000_000 }

  var complaint: ConfigurationComplaint? {
    if window.count % 1_000_000 != 0 {
      return ConfigurationComplaint(
        "window", text: "must be whole milliseconds, as event times are", hint: "round it")
    }
    guard executorTimeout < heartbeatInterval * 2 else { return nil }
    return ConfigurationComplaint(
      "executor_timeout", text: "must be at least twice heartbeat_interval",
      hint: "raise it, or lower heartbeat_interval")
  }
}

/// What the scheduler and the executors are told.
struct BatchConfiguration: Sendable {
  let log: ReplicatedLog.Configuration
  let inputs: Range<Int>
  let output: Int
  let scheduler: NodeID
  let executors: Membership
  /// When the faults heal; only the rules read it.
  let healsAt: LocalTime
  /// The first job that starts at or after this time is the last.
  let lastStart: LocalTime
  var options: BatchOptions = BatchOptions()
  var defects: BatchDefects = []

  /// When the job after one is due.
  ///
  /// Every job reads the whole input. At a fixed interval a run's cost would grow with the square of its length.
  func start(after job: JobRecord) -> LocalTime {
    let events = Int(job.ends.reduce(0, +))
    let intervals = options.eventsPerInterval > 0 ? max(1, events / options.eventsPerInterval) : 1
    guard intervals <= (lastStart - job.startedAt).count / options.jobInterval.count else {
      return lastStart
    }
    return job.startedAt + Nanoseconds(options.jobInterval.count * Int64(intervals))
  }
}
