package import OrreryExhaustion
import ProtocolKit
package import SystemKit

/// The models that come with orrery.
///
/// The three registers have the states of stateright's examples of the same names, whose tests publish their counts.
package enum BundledModels {
  /// Every model, in the order in which lists should show them.
  package static var all: [ClusterModel] { [singleCopy, abd, paxos, twoPhaseCommit] }

  /// A register on one server: 93 states.
  package static let singleCopy: ClusterModel = register(
    "single-copy", summary: "A register without replication; clients write once and read once.",
    on: SingleCopy.self, servers: 1, defect: "writes-behind")

  /// The register of Attiya, Bar-Noy and Dolev on two servers: 544 states.
  package static let abd: ClusterModel = register(
    "abd", summary: "The quorum register of Attiya, Bar-Noy and Dolev, with the same clients.",
    on: QuorumReplica.self, servers: 2, defect: "no-tie-break")

  /// Single-decree Paxos on three servers: 16,668 states.
  package static let paxos: ClusterModel = register(
    "paxos", summary: "Single-decree Paxos as a register, with the same clients.",
    on: PaxosServer.self,
    servers: 3, defect: "ignores-accepted")

  /// Two-phase commit with journals and timeouts, under a loss and a power loss.
  package static let twoPhaseCommit: ClusterModel = ClusterModel(
    "two-phase-commit",
    summary: "Two-phase commit with journals, timeouts and symmetric participants.",
    of: CommitNode.self, servers: 4, bounds: ModelBounds(losses: 1, timeouts: 1, powerLosses: 1),
    symmetry: [.servers(except: CommitNode.coordinator)], defects: ["commits-before-sync"],
    properties: [
      .always("atomicity") { nodes in
        !(nodes.contains { $0.phase == .committed } && nodes.contains { $0.phase == .aborted })
      },
      .eventually("all-decide") { $0.allSatisfy { [.committed, .aborted].contains($0.phase) } },
      .sometimes("all-commit") { $0.count > 1 && $0.allSatisfy { $0.phase == .committed } },
    ]
  ) { $0 }

  /// The transitions of a search, of which each may cost 50 events of the reference loop.
  package static let benchmark: Benchmark = Benchmark(
    "exhaust", summary: "the transitions of a search of Paxos with a loss", bar: .ofReference(0.061)
  ) {
    var model: ClusterModel = paxos
    model.bounds.losses = 1
    guard let verdict = try? model.search(), verdict.isComplete else {
      preconditionFailure("Paxos is linearizable")
    }
    return UInt64(verdict.counts.transitions)
  }

  private static func register<Server: RegisterServer>(
    _ name: String, summary: String, on server: Server.Type, servers: Int, defect: String
  ) -> ClusterModel {
    ClusterModel(
      name, summary: summary, of: RegisterNode<Server>.self, servers: servers, clients: 2,
      bounds: ModelBounds(timeouts: 0, keepsIgnoredMessages: true), history: "register",
      defects: [defect],
      properties: [.sometimes("a-read-ends") { $0.contains(where: \.hasRead) }]
    ) { $0 }
  }
}
