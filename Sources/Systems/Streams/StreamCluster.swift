import Determinism
import LogBroker
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

/// The log with its readers, the coordinator, workers and producers.
typealias StreamCluster = Roles4<
  Embedded<LogLink<ReplicatedLog>>, Coordinator, Worker, Embedded<LogLink<EventProducer>>
>

extension StreamCluster.Configuration {
  init(_ scenario: Scenario, defects: [String]) throws(ScenarioError) {
    let shared = try StreamConfiguration(scenario, defects: defects)
    let count = shared.job.partitions
    let producers = EventProducer.Configuration(
      of: shared.log, workload: try EventWorkload(scenario.clients),
      topics: stride(from: 0, to: shared.job.inputCount, by: count).map { $0..<$0 + count },
      isKeyed: shared.job.operator == .tableTable, until: scenario.changesEnd)
    self.init(
      shared.log.nodes, play: shared.log, and: [shared.coordinator], play: shared,
      and: shared.workers, play: shared, others: producers)
  }

  var shared: StreamConfiguration { rest.first }
}

/// Shows a job's rules what all roles do.
struct StreamClusterRules: Invariants {
  typealias Machine = StreamCluster

  private var job: JobRules

  static var rules: [Rule] { JobRules.rules }
  static var watchesClocks: Bool { true }

  var exercised: [Int] { job.exercised }
  var caveats: Caveats { job.caveats + job.anomalies }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    job = JobRules(configuration.shared)
  }

  // Inlined, or the whole node is copied after every event.
  @inline(__always)
  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if node == job.configuration.coordinator { try job.observeSync(through: synced) }
  }

  mutating func observeClocks(after node: NodeID, clocks: some ClockReadings) {
    job.now = clocks.instant
  }

  mutating func observeSend(of message: JobMessage, from sender: NodeID, to recipient: NodeID) {
    job.observeSend(of: message, from: sender)
  }

  mutating func observe(_ deed: JobMessage.Observation, by node: NodeID) throws(InvariantViolation)
  {
    try job.observe(deed, by: node)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    job.observeCrash(of: node, journalEnd: journalEnd)
  }

  mutating func observeDeath(of node: NodeID) { job.progress.dead.append(node) }

  mutating func observeHeal() { job.observeHeal() }

  mutating func observeEnd() throws(InvariantViolation) { try job.observeEnd() }
}
