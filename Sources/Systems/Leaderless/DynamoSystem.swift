import ProtocolKit
public import SystemKit
import Text
import Workloads

/// A server of a leaderless database, or a client of it.
typealias DynamoMachine = Roles<DynamoServer, DatabaseClient<DynamoMessage>>

extension System {
  /// A database without leaders: quorums, repair, stand-ins, siblings.
  public static let dynamo = System(
    "dynamo", of: DynamoMachine.self,
    summary:
      "Leaderless replication with quorums, repair, hinted handoff and siblings, after Dynamo.",
    workloads: [DatabaseWorkload.name], defects: DynamoDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration),
    marks: DynamoConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try DynamoMachine.setup(scenario, defects: defects)
  }
}
