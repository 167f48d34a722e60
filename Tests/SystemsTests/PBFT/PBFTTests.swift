import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing
import Workloads

@testable import PBFT

/// Four replicas with all their keys, and one client.
protocol PBFTFixtures {}

extension PBFTFixtures {
  var members: Membership { .first(4) }
  var client: NodeID { NodeID(4) }
  var keys: [SigningKey] { members.nodes.map { SigningKey(owner: $0) } }

  func request(_ number: UInt64) -> ServiceRequest<KeyValueStore> {
    ServiceRequest(
      id: RequestID(number),
      body: .command(.none, sequence: 0, .write(key: 0, value: Int64(number))))
  }

  func batch(_ number: UInt64) -> RequestBatch {
    RequestBatch([Proposal(request(number), from: client)])
  }

  func certificate(
    _ batch: RequestBatch, phase: Vote.Phase = .prepare, view: Int = 0, signers: [Int] = [0, 1, 2]
  ) -> Certificate {
    let vote = Vote(phase: phase, view: view, sequence: 1, digest: batch.digest)
    return Certificate(vote: vote, batch: batch, signatures: signers.map { keys[$0].sign(vote) })
  }

  func checkpoint(_ sequence: Int) -> Checkpoint {
    Checkpoint(
      sequence: sequence, snapshot: ReplicatedStore(maxSessions: 1).snapshot,
      requests: ExecutedRequests())
  }

  func change(to view: Int, by signer: Int, with prepared: [Certificate] = [])
    -> Signed<ViewChange>
  {
    keys[signer].sign(ViewChange(view: view, checkpoint: checkpoint(0), prepared: prepared))
  }
}

@Suite struct PBFTReplicaTests: PBFTFixtures {
  private func cluster(interval: Int = 16) throws -> ScriptedCluster<Replica> {
    var configuration = PBFTConfiguration(members: members)
    configuration.checkpointInterval = interval
    return try ScriptedCluster(configuration, members: members.nodes)
  }

  @Test(arguments: 4...31) func twoQuorumsShareACorrectReplica(count: Int) {
    let configuration = PBFTConfiguration(members: .first(count))
    #expect(2 * configuration.quorum - count > configuration.tolerated)
    #expect(configuration.quorum <= count - configuration.tolerated)
  }

  @Test func aCertificateCountsSignersNotSignatures() {
    #expect(certificate(batch(1)).proves(.prepare, quorum: 3))
    #expect(!certificate(batch(1), signers: [0, 0, 1]).proves(.prepare, quorum: 3))
    #expect(!certificate(batch(1)).proves(.commit, quorum: 3))
  }

  @Test func aNewViewMustOrderTheCertificateOfTheHighestView() {
    let changes = [
      change(to: 2, by: 0, with: [certificate(batch(1))]),
      change(to: 2, by: 1, with: [certificate(batch(2), view: 1)]), change(to: 2, by: 2),
    ]
    let verdicts = [batch(1), batch(2), .null].map {
      NewView(view: 2, changes: changes, prePrepares: [keys[2].prePrepare($0, at: 1, in: 2)])
        .isValid(in: PBFTConfiguration(members: members))
    }
    #expect(verdicts == [false, true, false])
  }

  @Test func aReplayedRequestIsExecutedOnce() throws {
    var cluster = try cluster()
    for _ in 0..<2 {
      try cluster.hand(.request(request(1)), from: client, to: NodeID(0))
      try cluster.settle()
    }
    #expect(members.nodes.map { cluster[$0].store.position } == [1, 1, 1, 1])
  }

  @Test func aBatchSurvivesABlackoutAndAViewChange() throws {
    var cluster = try cluster()
    try cluster.hand(.request(request(1)), from: client, to: NodeID(0))
    try cluster.settle()
    for node in members.nodes { cluster.losePower(node) }
    let backups = members.others(than: NodeID(0))
    for node in backups { try cluster.restart(node) }
    for node in backups.prefix(2) { try cluster.fire(.view, at: node) }
    try cluster.settle(backups)
    #expect(cluster[NodeID(1)].isLeading)
    #expect(backups.map { cluster[$0].store.store.values[0] } == [1, 1, 1])
  }

  @Test func aReplicaBehindTheCheckpointGetsTheState() throws {
    var cluster = try cluster(interval: 1)
    try cluster.hand(.request(request(1)), from: client, to: NodeID(0))
    try cluster.settle(members.others(than: NodeID(3)))
    cluster.dropAll()
    try cluster.fire(.status, at: NodeID(3))
    try cluster.settle()
    #expect(cluster[NodeID(3)].stable.sequence == 1)
    #expect(cluster[NodeID(3)].store.store.values[0] == 1)
  }
}

@Suite struct PBFTRuleTests: PBFTFixtures {
  private let node: NodeID = NodeID(1)

  /// The rule that some steps break, at once or at the end of the run.
  private func broken(liars: Int = 0, by steps: (inout PBFTRules) throws -> Void) -> String? {
    var configuration = PBFTConfiguration(members: members)
    configuration.lyingReplicas = liars
    let clients = VotingClient.Configuration(
      client: .init(workload: KeyValueWorkload(), servers: members, clients: Membership([client])),
      replyQuorum: 2)
    var rules = PBFTRules(
      configuration: .init(members.nodes, play: configuration, others: clients), nodeCount: 5)
    do {
      try steps(&rules)
      try rules.observeEnd()
      return nil
    } catch {
      return (error as? InvariantViolation)?.property
    }
  }

  @Test func twoPreparesForOneSequenceNumber() {
    let rule = broken { rules in
      try rules.judge(durable: .accepted(certificate(batch(1))), at: node)
      try rules.judge(durable: .accepted(certificate(batch(2))), at: node)
    }
    #expect(rule == "pbft-one-vote")
  }

  @Test func aPrePrepareOfABackup() {
    let record = PBFTRecord.accepted(certificate(batch(1), signers: [2]))
    #expect(broken { try $0.judge(durable: record, at: node) } == "pbft-pre-prepare")
  }

  @Test func aTimeoutWithNothingToWaitFor() {
    let timer = RawTimer(rawValue: Replica.Timer.view.rawValue)
    let step = MachineStep<PBFTMessage>(
      .timer(timer), at: node, now: LocalTime(nanoseconds: 1 << 40))
    let rule = broken { try $0.observe(step: step) }
    #expect(rule == "pbft-timeout")
  }

  @Test func twinsAndWipesCountTowardsTheTolerance() {
    var configuration = PBFTConfiguration(members: members)
    configuration.leaderTwins = 1
    var faulty = FaultyReplicas(configuration)
    #expect(faulty.correct.count == 4 && faulty.witnesses == 2 && faulty.caveats.waivers.isEmpty)
    faulty.insert(node)
    #expect(faulty.witnesses == 1 && faulty.caveats.waivers.count == 2)
    configuration.twins = members.nodes
    faulty = FaultyReplicas(configuration)
    #expect(faulty.correct.count == 4 && faulty.caveats.waivers.count == 6)
  }

  @Test func aVoteThatIsNotOnDisk() {
    let vote = keys[1].sign(certificate(batch(1)).vote)
    #expect(broken { try $0.judge(.vote(vote), from: node, to: NodeID(0)) } == "pbft-durable")
  }

  @Test func stepsWithoutTheirQuorums() {
    let (prepared, committed) = (certificate(batch(1)), certificate(batch(1), phase: .commit))
    #expect(
      broken { try $0.judge(durable: .prepared(prepared), at: node) } == "pbft-prepared-quorum")
    #expect(broken { try $0.judge(execution: committed, by: node) } == "pbft-committed-quorum")
    #expect(broken { try $0.judge(durable: .stable(checkpoint(4)), at: node) } == "pbft-checkpoint")
  }

  @Test(arguments: [1, 2] as [UInt64]) func twoExecutionsAtOneSequenceNumber(second: UInt64) {
    let rule = broken { rules in
      try rules.observe(.executed(certificate(batch(1), phase: .commit)), by: NodeID(0))
      try rules.observe(.executed(certificate(batch(second), phase: .commit)), by: node)
      rules.doubt = nil
    }
    #expect(rule == (second == 1 ? nil : "pbft-agreement"))
  }

  @Test func aNewViewWithoutItsQuorumOrItsCertificate() {
    func enter(after signers: [Int], ordering chosen: RequestBatch) -> String? {
      broken { rules in
        rules.justifiedView = 1
        let changes = signers.map { change(to: 1, by: $0, with: [certificate(batch(1))]) }
        for change in changes { try rules.judge(durable: .viewChange(change), at: change.signer) }
        let newView = NewView(
          view: 1, changes: changes, prePrepares: [keys[1].prePrepare(chosen, at: 1, in: 1)])
        try rules.judge(durable: .newView(keys[1].sign(newView)), at: node)
      }
    }
    #expect(enter(after: [0, 1, 2], ordering: batch(1)) == nil)
    #expect(enter(after: [0, 1], ordering: batch(1)) == "pbft-new-view-quorum")
    #expect(enter(after: [0, 1, 2], ordering: .null) == "pbft-new-view")
  }

  @Test func aRequestAtTwoPositions() {
    let read = ServiceRequest<KeyValueStore>(id: RequestID(1), body: .query(.init(key: 0)))
    let rule = broken { rules in
      rules.observeSend(of: .request(read), from: client, to: node)
      for position in 1...2 {
        try rules.observe(.delivered(Proposal(read, from: client), position: position), by: node)
      }
    }
    #expect(rule == "pbft-at-most-once")
  }

  @Test(arguments: [false, true]) func aLiarsPositionIsNoSecondExecution(isLiarFirst: Bool) {
    let read = ServiceRequest<KeyValueStore>(id: RequestID(1), body: .query(.init(key: 0)))
    let deliveries = [(replica: node, position: 1), (replica: NodeID(0), position: 2)]
    let rule = broken(liars: 1) { rules in
      rules.observeSend(of: .request(read), from: client, to: node)
      for (replica, position) in isLiarFirst ? deliveries.reversed() : deliveries {
        try rules.observe(.delivered(Proposal(read, from: client), position: position), by: replica)
      }
    }
    #expect(rule == nil)
  }

  @Test(arguments: [false, true]) func aResultNeedsACorrectSender(isSent: Bool) {
    let reply = ServiceReply<KeyValueStore>(id: RequestID(1), body: .notLeader(hint: nil))
    let rule = broken { rules in
      if isSent { try rules.judge(.reply(reply), from: node, to: client) }
      try rules.observe(.accepted(reply, from: NodeSet(node)), by: client)
    }
    #expect(rule == (isSent ? nil : "pbft-client-result"))
  }

  @Test func aViewChangeWithoutCauseOrCertificate() {
    let record = PBFTRecord.viewChange(change(to: 1, by: 1))
    #expect(broken { try $0.judge(durable: record, at: node) } == "pbft-view-change-cause")
    let rule = broken { rules in
      rules.justifiedView = 1
      try rules.judge(durable: .prepared(certificate(batch(1))), at: node)
      try rules.judge(durable: record, at: node)
    }
    #expect(rule == "pbft-view-change")
  }
}
