import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Consensus
@testable import Workloads

/// The rules of the extensions that no scenario expects alone: each fires, and does not without its cause.
struct ExtensionRuleTests {
  private typealias Cluster = ScriptedCluster<RaftMachine>

  private let election = RaftMachine.Timer(rawValue: Raft<KeyValueStore>.Timer.election.rawValue)
  private let heartbeat = RaftMachine.Timer(rawValue: Raft<KeyValueStore>.Timer.heartbeat.rawValue)

  /// Three servers that are past the promise of their start, with no rule waived.
  private func started(
    _ defects: RaftDefects = [], _ configure: (inout RaftFeatures) -> Void = { _ in }
  ) throws -> Cluster {
    var raft = RaftConfiguration(members: .first(3))
    (raft.defects, raft.features.checkQuorum, raft.features.leaseReads) = (defects, true, true)
    configure(&raft.features)
    let client = KeyValueClient<RaftCluster.Message>.Configuration(
      workload: KeyValueWorkload(), servers: raft.members, clients: Membership([n4]))
    let told = RaftMachine.Configuration(
      raft.members.nodes, play: raft, others: .init(client: client, features: raft.features))
    var cluster = try WaiverSwitch.set(to: false) {
      Result { try Cluster(told, members: raft.members.nodes, nodeCount: 4) }
    }.get()
    cluster.now = .seconds(1)
    return cluster
  }

  private func led(
    _ defects: RaftDefects = [], _ configure: (inout RaftFeatures) -> Void = { _ in }
  ) throws -> Cluster {
    var cluster = try started(defects, configure)
    try cluster.fire(election, at: n1)
    try cluster.settle()
    return cluster
  }

  @Test func `a leader without the votes of a quorum is found`() throws {
    let isFound = try expect("election-quorum") { isPlanted in
      var cluster = try started()
      try cluster.fire(election, at: n1)
      try cluster.settle(isPlanted ? [n1] : [n1, n2])
      try cluster.hand(.voteReply(term: RaftTerm(1), isGranted: true), from: n2, to: n1)
    }
    #expect(isFound)
  }

  @Test func `a server that ignores a later term is found`() throws {
    let isFound = try expect("term-adoption") { isPlanted in
      var cluster = try led()
      let refusal = RaftCluster.Message.voteReply(term: RaftTerm(2), isGranted: false)
      if !isPlanted { try cluster.hand(refusal, from: n3, to: n2) }
      let server = cluster[n2]
      try cluster.rules?.observe(step: MachineStep(.message(refusal, from: n3), at: n2))
      try cluster.rules?.observe(server, at: n2, synced: JournalPosition(9))
    }
    #expect(isFound)
  }

  @Test func `a leader that stays without a quorum is found`() throws {
    let isFound = try expect("check-quorum") { isPlanted in
      var cluster = try led(isPlanted ? .deafLeader : [])
      cluster.now = .seconds(2)
      try cluster.fire(heartbeat, at: n1)
    }
    #expect(isFound)
  }

  @Test func `a vote during a lease is found`() throws {
    let isFound = try expect("lease-promise") { isPlanted in
      var cluster = try led(isPlanted ? .termInflation : [])
      try cluster.fire(election, at: n3)
      try cluster.settle([n2, n3])
    }
    #expect(isFound)
  }

  @Test func `a lease read after TimeoutNow is found`() throws {
    let isFound = try expect("lease-forfeit") { isPlanted in
      var cluster = try led(isPlanted ? .leaseKeptOnTransfer : [])
      try cluster.hand(.change(ChangeRequest(transfer: ServerSet([n2]))), from: n4, to: n1)
      let read = RaftCluster.Message.request(
        ServiceRequest(id: RequestID(1), body: .query(KeyValueStore.Query(key: 1))))
      try cluster.rules?.observeSend(of: read, from: n4, to: n1)
      try cluster.hand(read, from: n4, to: n1)
    }
    #expect(isFound)
  }

  @Test func `a scripted change that never commits is found`() throws {
    let isFound = try expect("configuration-progress") { isPlanted in
      let removal = ChangeRequest(remove: ServerSet([n3]))
      let step = ScriptedChange(time: .seconds(isPlanted ? 2 : 1), request: removal)
      var cluster = try led { ($0.preVote, $0.script) = (true, [step]) }
      try cluster.rules?.observeEnd()
    }
    #expect(isFound)
  }
}
