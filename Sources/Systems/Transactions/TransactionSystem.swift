import ProtocolKit
import Scenarios
import Simulation
import StorageEngines
public import SystemKit
import Text

extension System {
  /// One transactional store with interactive clients, under seven kinds of concurrency control.
  public static let transactions: System = System(
    "transactions", of: Ruled<TransactionCluster, TransactionRules>.self,
    summary:
      "One store with interactive transactions: read committed, MVCC, SSI, 2PL, serial, OCC.",
    roles: [Role(ClusterShape.serverRole, size: 1...1), Role("replica", size: 0...3)],
    workloads: TransactionWorkload.Kind.allCases.map(\.rawValue), defects: TransactionDefects.slugs,
    judges: TransactionJudges.declarations,
    marks: [
      "commit-logged", "commit-retried", "transaction-retried", "lock-waited", "deadlock-detected",
      "write-conflict", "serialization-failure", "validation-failure", "snapshot-too-old",
      "idle-timeout", "versions-vacuumed", "base-backup-restored",
    ] + StorageEngine.marks
  ) { (scenario, defects) throws(ScenarioError) in
    var options = StoreOptions()
    try scenario.system.read(StoreOptions.all, into: &options)
    let workload = try TransactionWorkload(scenario)
    try scenario.refuse(options.complaint(about: workload))
    options.defects = TransactionDefects(named: defects)
    let store = StoreConfiguration(
      options: options, primary: scenario.serverMembers.nodes[0],
      replicas: scenario.cluster.nodes(of: "replica"), initialRows: workload.initialRows)
    let clients = TransactionClient.Configuration(
      workload: workload, store: store, clients: scenario.clientMembers)
    let judges = TransactionJudges(
      workload: workload, concurrency: options.concurrency, hasReplicas: !store.replicas.isEmpty)
    return Setup(
      machine: .init([store.primary] + store.replicas, play: store, others: clients),
      judges: judges.all)
  }
}
