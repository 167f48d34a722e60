import Batch
import Determinism
import LogBroker
import ProtocolKit
import Replication
import Streams
import Testing

/// The members in `Tests/Released/moved-members.txt` are named here as released code names them.
@Suite struct ReleasedMemberTests {
  private struct Idle: StateMachine {
    typealias Message = ReplicatedLog.Message
    init(id: NodeID, configuration: Void, recovery: Recovery) {}
    func start(_ effects: inout Effects<Message>) {}
    func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>) {}
  }

  private func call<First, Rest>(_ rules: inout RoleRules<First, Rest>, at node: NodeID) throws {
    rules.observeCrash(of: node, journalEnd: .start)
    rules.observeWipe(of: node)
    rules.observeDeath(of: node)
    rules.observeHeal()
    try rules.observeEnd()
  }

  /// Never called: compiling it is the check.
  private func name<Host: EmbeddingHost>(
    _ embedded: inout EmbeddedRules<Host>, _ joint: inout JointRules<Idle, NoInvariants<Idle>>,
    _ groups: inout GroupRules<Idle>, _ group: Groups<Idle>, files: FilesOnDisk, at node: NodeID
  ) throws {
    try embedded.observeFiles(files, at: node)
    try groups.observe(group, at: node, synced: .start)
    try joint.observeEnd()
    _ = { (log: inout ReplicatedLog, effects: inout Effects<ReplicatedLog.Message>) in
      try log.forward(.start, &effects)
    }
    _ = { (job: inout StreamJob, effects: inout Effects<StreamJob.Message>) in
      try job.forward(.start, &effects)
    }
    _ = { (batch: inout BatchCluster, effects: inout Effects<BatchCluster.Message>) in
      try batch.forward(.start, &effects)
    }
    _ = { (database: inout ReplicatedDatabase.Rules, log: inout ReplicatedLog.Rules) in
      try database.forward(.end)
      log.forward(.heal)
    }
    _ = { (message: ReplicatedLog.Message, digest: inout Digest) in
      message.absorb(into: &digest)
      message.visitFields(&digest)
    }
  }

  @Test func `a composite answers to the hooks that it had as members`() throws {
    typealias Rules = RoleRules<Idle, Idle>
    var rules = Rules(configuration: .init([], play: (), others: ()), nodeCount: 1)
    try call(&rules, at: NodeID(0))
    #expect(!Rules.watchesClocks)
  }
}
