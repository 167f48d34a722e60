import Determinism
import LogBroker
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

/// The log with its readers, the coordinator, workers and producers.
typealias StreamCluster = Roles4<
  Embedded<LogLink<ReplicatedLog, JobMessage>>, Coordinator, Worker,
  Embedded<LogLink<EventProducer, JobMessage>>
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
struct StreamClusterRules: CompositeRules {
  typealias Machine = StreamCluster

  private var job: JobRules

  static var rules: [Rule] { JobRules.rules }
  static var watchesMachines: Bool { false }

  static func anyPartWatches(_ interest: RuleInterest) -> Bool { interest == .steps }

  var exercised: [Int] { job.exercised }
  var caveats: Caveats { job.caveats + job.anomalies }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    job = JobRules(configuration.shared)
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {}

  mutating func observe(step: MachineStep<JobMessage>) throws(InvariantViolation) {
    guard job.isJudging else { return }
    job.now = step.instant
    job.observe(step)
  }

  mutating func observeSend(of message: JobMessage, from sender: NodeID, to recipient: NodeID)
    throws(InvariantViolation)
  {
    if job.isJudging { try job.observeSend(of: message, from: sender) }
  }

  mutating func observe(_ deed: JobMessage.Observation, by node: NodeID) throws(InvariantViolation)
  {
    if case .log(let deed) = deed { job.elections.observe(deed, by: node) }
    if job.isJudging { try job.observe(deed, by: node) }
  }

  mutating func forward(event: RuleEvent<JobMessage>) throws(InvariantViolation) {
    switch event {
    case .step, .send, .observation: try observe(event: event)
    case .fault(let notice): if job.isJudging { job.handle(notice) }
    case .end: if job.isJudging { try job.observeEnd() }
    case .journal, .files, .clocks: return
    }
  }
}
