import ProtocolKit
public import SystemKit
import Text
import Workloads

/// Coordinators, those who share a journal, participants, those who do so, consumers and clients.
typealias CommitCluster = Roles<
  Coordinator,
  Roles<
    Shared<Coordinator>,
    Roles<
      Participant,
      Roles<Shared<Participant>, Roles<Consumer, DatabaseClient<CommitMessage>>>
    >
  >
>

/// The cluster with the rules that span its roles.
typealias CommitMachine = Ruled<CommitCluster, CommitInvariants>

extension System {
  /// Accounts on several participants, and a coordinator that commits changes to them atomically.
  public static let twoPhaseCommit = System(
    "two-phase-commit", of: CommitMachine.self,
    summary:
      "Accounts on several participants, with transactions that commit everywhere or nowhere.",
    roles: [
      Role(CommitConfiguration.coordinatorRole, size: 1...7),
      Role(CommitConfiguration.participantRole, size: 1...16, groups: 1...8),
      Role(CommitConfiguration.queueRole, size: 0...1),
      Role(CommitConfiguration.consumerRole, size: 0...4),
    ],
    workloads: [DatabaseWorkload.name], defects: CommitDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration),
    marks: CommitConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try CommitMachine.setup(scenario, defects: defects)
  }
}
