public import LogBroker
public import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

/// The log with its readers, the scheduler with its executors, and the producers; built from facades alone.
typealias BatchHost = Roles3<
  Embedded<LogLink<ReplicatedLog, BatchCluster.Message>>, BatchCluster,
  Embedded<LogLink<EventProducer, BatchCluster.Message>>
>

extension BatchHost.Configuration {
  /// Reads the sections `log` and `batch`; partition 0 takes the output, and the others the events.
  init(_ scenario: Scenario, defects: [String]) throws(ScenarioError) {
    let sections = try scenario.sections(["log", "batch"])
    let log = try ReplicatedLog.Configuration(
      sections[0], defects: defects, partitions: 3, transactional: 0..<1)
    let complaint = log.lossySetting.map {
      ConfigurationComplaint(
        "log", text: "must keep every acknowledged record: each job reads the whole input",
        hint: "leave out \($0)")
    }
    try sections[0].refuse(complaint, in: "log")
    let inputs = 1..<log.partitionCount
    let batch = try BatchCluster.Configuration(
      sections[1], defects: defects, log: log, inputs: inputs, output: 0)
    let producers = EventProducer.Configuration(
      of: log, workload: try EventWorkload(scenario.clients), topics: [inputs], isKeyed: false,
      until: scenario.changesEnd)
    self.init(log.nodes, play: log, and: batch.nodes, play: batch, others: producers)
  }
}

extension BatchCluster.Message: LogHostMessage {
  @usableFromInline
  package static var populations: (readers: ClientPopulation, writers: ClientPopulation) {
    (ClientPopulation(1, of: 2), ClientPopulation(0, of: 2))
  }

  @usableFromInline
  package static func log(_ message: ReplicatedLog.Message) -> Self { Self(message) }
}

extension BatchCluster.Message.Observation: LogCarrier {
  @usableFromInline
  package static func log(_ deed: ReplicatedLog.Message.Observation) -> Self { Self(deed) }
}

/// Shows the audit all that happens in the cluster.
struct BatchHostRules: CompositeRules {
  typealias Machine = BatchHost

  private var audit: BatchCluster.Audit

  static var rules: [Rule] { BatchCluster.Audit.rules }
  static var watchesMachines: Bool { false }

  static func anyPartWatches(_ interest: RuleInterest) -> Bool { interest == .steps }

  var exercised: [Int] { audit.exercised }
  var caveats: Caveats { audit.caveats }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    audit = BatchCluster.Audit(of: configuration.rest.first)
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {}

  mutating func observe(step: MachineStep<Machine.Message>) throws(InvariantViolation) {
    try audit.observe(step: step)
  }

  mutating func observeSend(of message: Machine.Message, from sender: NodeID, to recipient: NodeID)
    throws(InvariantViolation)
  {
    if message.log == nil { try audit.handle(.send(message, from: sender, to: recipient)) }
  }

  mutating func observe(_ deed: Machine.Message.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    try audit.handle(.observation(deed, by: node))
  }

  mutating func forward(event: RuleEvent<Machine.Message>) throws(InvariantViolation) {
    switch event {
    case .step, .send, .observation: try observe(event: event)
    case .fault(let notice): audit.handle(notice)
    case .end: try audit.handle(.end)
    case .journal, .files, .clocks: return
    }
  }
}
