import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension ReplicationMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<ReplicationMachine> {
    let isSignup = try scenario.clients.workload == SignupWorkload.name
    let signups = isSignup ? try SignupWorkload(scenario.clients) : SignupWorkload()
    let workload =
      isSignup
      ? DatabaseWorkload()
      : try DatabaseWorkload(scenario, comparesAndSets: true, writeLevels: true)
    let cluster = scenario.cluster
    var replica = try ReplicaConfiguration(scenario, serving: workload)
    replica.defects = ReplicationDefects(named: defects)
    let shards = cluster.shards
    guard isSignup ? shards.count == 2 : workload.data != .accounts || shards.count == 1 else {
      throw scenario.system.rolesValue.failure(
        isSignup
          ? "people who sign up need a database and another store"
          : "accounts that are read together must be in one group",
        hint: isSignup ? "server: [3, 1]" : "server: \(shards[0].count)")
    }
    let clients = cluster.members(of: ClusterShape.clientRole)
    return Setup(
      machine: Configuration(
        shards.flatMap(\.nodes), play: replica.groups(shards),
        others: .init(
          cluster.nodes(of: ReplicaConfiguration.coordinatorRole), play: replica.coordination,
          others: .init(
            cluster.nodes(of: ReplicaConfiguration.monitorRole), play: replica.monitoring(shards),
            others: .init(
              isSignup ? [] : clients.nodes,
              play: .init(workload: workload, shards: shards, clients: clients),
              others: .init(workload: signups, shards: shards, clients: clients))))),
      judges: isSignup
        ? [SignupWorkload.judge]
        : workload.judges(promising: replica.promises(to: workload), in: scenario.world))
  }
}

extension StrictValue {
  /// The name of the workload in a section about clients; what else it says is read later.
  fileprivate var workload: String {
    get throws(ScenarioError) {
      try object { (section) throws(ScenarioError) in
        for key in section.keys { _ = section.optional(key) }
        return try section.required("workload").choice(
          of: "workload", among: [DatabaseWorkload.name, SignupWorkload.name])
      }
    }
  }
}
