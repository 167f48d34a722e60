import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

extension System {
  /// Accounts on several participants, and a coordinator that commits changes to them atomically.
  public static let twoPhaseCommit = System(
    "two-phase-commit", of: CommitMachine.self,
    summary:
      "Accounts on several participants, with transactions that commit everywhere or nowhere.",
    roles: [
      Role(CommitConfiguration.coordinatorRole, size: 1...7),
      Role(CommitConfiguration.participantRole, size: 1...16, groups: 1...8).holdingData,
      Role(CommitConfiguration.queueRole, size: 0...1),
      Role(CommitConfiguration.consumerRole, size: 0...4),
    ],
    workloads: [DatabaseWorkload.name], defects: CommitDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration),
    marks: CommitConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    let queue = scenario.cluster.nodes(of: CommitConfiguration.queueRole).first
    // No account pays for what is added to a counter, so there is no order.
    let workload = try DatabaseWorkload(
      scenario, data: queue == nil ? [.accounts, .counter] : [.accounts])
    var configuration = try CommitConfiguration(scenario, serving: workload)
    configuration.defects = CommitDefects(named: defects)
    return Setup(
      machine: .init(configuration, workload: workload, clients: scenario.clientMembers),
      judges: workload.judges(promising: Guarantee.allCases, in: scenario.world))
  }
}
