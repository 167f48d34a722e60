import ProtocolKit
public import SystemKit
import Text

/// Bookies, their metadata, and clients that write or read.
typealias LedgerCluster = Roles<Bookie, Roles<MetadataStore, Roles<LedgerAuthor, LedgerReader>>>

/// The cluster with the rules that span its roles.
typealias LedgerMachine = Ruled<LedgerCluster, LedgerRules>

extension System {
  /// One log in ledgers, each with an author of its own.
  public static let ledgers = System(
    "ledgers", of: LedgerMachine.self,
    summary:
      "A log of ledgers whose authors replicate them and whose successors close them, after BookKeeper.",
    roles: [
      Role(LedgerMachine.bookieRole, size: 1...16), Role(LedgerMachine.metadataRole, size: 1...1),
    ],
    workloads: [LedgerWorkload.name], defects: LedgerDefects.slugs,
    judges: [LedgerWorkload.intactLog], marks: LedgerWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try LedgerMachine.setup(scenario, defects: defects)
  }
}
