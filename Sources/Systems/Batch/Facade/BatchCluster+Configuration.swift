public import Determinism
public import LogBroker
public import ProtocolKit
public import Scenarios
import Simulation
public import SystemKit
public import Text

/// What a system declares when it embeds the scheduler and the executors.
extension BatchCluster {
  /// The roles of its servers.
  public static let roles: [System.Role] = [
    System.Role("scheduler", size: 1...1), System.Role("executor", size: 1...8).holdingData,
  ]

  /// Its known bugs.
  public static let defects: [String] = BatchDefects.slugs

  /// The marks that its nodes can reach, beside those of the log's clients.
  public static let marks: [String] = [
    "job-started", "job-committed", "job-reopened", "job-published", "output-prepared",
    "output-committing", "task-finished", "task-failed", "task-speculated", "task-recomputed",
    "fetch-failed", "stage-rolled-back", "checkpoint-written", "executor-lost",
    "block-re-replicated",
  ]

  /// The scheduler's transactional IDs; it aborts any other user's transactions among them.
  public static let transactionalIDs: Range<UInt64> = Publisher.firstID..<1 << 32

  /// What a scenario says about the jobs, the scheduler and the executors.
  public struct Configuration: Sendable {
    let shared: BatchConfiguration

    /// Reads the roles and the options, which are a section of `Scenario.sections` in a host.
    ///
    /// Only `EventProducer`s write the inputs. The log must lose nothing, and have `output` as transactional.
    /// The last job is the first that starts at or after `scenario.changesEnd`.
    public init(
      _ scenario: Scenario, defects: [String], log: ReplicatedLog.Configuration, inputs: Range<Int>,
      output: Int
    ) throws(ScenarioError) {
      precondition((1...64).contains(inputs.count), "a job has 1 to 64 input partitions")
      precondition(!inputs.contains(output), "a job does not read its own output")
      var shared = BatchConfiguration(
        log: log, inputs: inputs, output: output,
        scheduler: scenario.cluster.nodes(of: "scheduler")[0],
        executors: scenario.cluster.members(of: "executor"),
        healsAt: LocalTime(nanoseconds: 0) + scenario.world.chaos, lastStart: scenario.changesEnd)
      shared.options.replication = min(shared.options.replication, shared.executors.count)
      try scenario.system.read(BatchOptions.all, into: &shared.options)
      if shared.options.replication > shared.executors.count {
        try scenario.refuse(
          ConfigurationComplaint(
            "replication", text: "must not exceed the \(shared.executors.count) executors",
            hint: "lower it, or add executors"))
      }
      shared.defects = BatchDefects(named: defects)
      self.shared = shared
    }

    /// The scheduler and the executors.
    public var nodes: [NodeID] { [shared.scheduler] + shared.executors.nodes }

    /// The option `job`, as a scenario writes it.
    public var job: String { shared.options.job.rawValue }

    /// The size of the tumbling windows of `page-views`, which start at its multiples.
    public var window: Nanoseconds { shared.options.window }
  }
}
