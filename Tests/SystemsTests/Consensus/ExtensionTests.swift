import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Consensus
@testable import Workloads

struct ExtensionTests {
  private let a: NodeID = NodeID(0)
  private let b: NodeID = NodeID(1)
  private let c: NodeID = NodeID(2)
  private let d: NodeID = NodeID(3)

  /// A cluster that `a` leads.
  private func led(servers: Int = 3, _ configure: (inout RaftFeatures) -> Void = { _ in }) throws
    -> RaftCluster
  {
    var cluster = try RaftCluster(servers: servers) {
      ($0.features.preVote, $0.features.checkQuorum) = (true, true)
      configure(&$0.features)
    }
    try cluster.fire(.election, at: a)
    try cluster.settle()
    return cluster
  }

  private func script(_ requests: ChangeRequest...) -> [ScriptedChange] {
    requests.map { ScriptedChange(time: .zero, request: $0) }
  }

  @Test func `a message fits into 64 bytes, beyond which it is copied instead of borrowed`() {
    #expect(MemoryLayout<RaftCluster.Message>.size <= 64)
  }

  /// A nemesis tells kinds of message apart by the first case that they show.
  @Test func `each message of an extension is a kind of its own`() {
    let request = RequestVote(term: .zero, lastIndex: .zero, lastTerm: .zero)
    let messages: [RaftCluster.Message] = [
      .requestVote(request), .preVote(request), .preVoteReply(term: .zero, isGranted: true),
      .timeoutNow(term: .zero, addressee: 0), .readIndex(read: 0),
      .readIndexReply(read: 0, index: .zero), .chunkWanted(term: .zero, chunk: 0, snapshot: .zero),
      .wiped(generation: 0), .change(ChangeRequest()),
    ]
    let kinds = messages.map { message in
      var writer = ByteWriter()
      message.visitFields(&writer)
      return writer.bytes[0]
    }
    #expect(Set(kinds).count == messages.count)
  }

  @Test func `a server that is cut off keeps its term`() throws {
    var cluster = try led()
    for _ in 1...3 {
      try cluster.fire(.election, at: c)
      try cluster.settle([c])
      cluster.dropAll()
    }
    #expect(cluster[a].isLeading && cluster[c].term == cluster[a].term)
  }

  @Test func `servers that have just started may be bound by a lease, and elect nobody`() throws {
    #expect(try led { $0.leaseReads = true }[a].term == .zero)
  }

  @Test func `a follower answers a read once the leader has confirmed its index`() throws {
    var cluster = try led { $0.followerReads = true }
    let read = try cluster.read(at: b)
    #expect(cluster.answer(to: read) == nil)
    try cluster.settle()
    #expect(cluster.answer(to: read)?.contains("leader") == false)
  }

  @Test func `a leader that removes itself hands over`() throws {
    let cluster = try led { $0.script = script(ChangeRequest(remove: ServerSet([a]))) }
    #expect(!cluster[a].isLeading && (cluster[b].isLeading || cluster[c].isLeading))
    #expect(cluster[b].seats?.voters == ServerSet([b, c]))
  }

  @Test func `two voters change by joint consensus, and a restart finds the result`() throws {
    var cluster = try led(servers: 4) {
      $0.initialVoters = 3
      $0.script = script(
        ChangeRequest(add: ServerSet([d])),
        ChangeRequest(promote: ServerSet([d]), remove: ServerSet([c])))
    }
    cluster.losePower(d)
    try cluster.restart(d)
    #expect((2...4).map { cluster[d].log[LogIndex($0)].seats?.isJoint } == [false, true, false])
    #expect(cluster[d].seats?.voters == ServerSet([a, b, d]))
  }

  /// `a` needs the vote of `d`, whose log is ahead, and `c` needs that of `a`, whose log is ahead too.
  @Test func `a learner stands for election when its log blocks every voter`() throws {
    var cluster = try led(servers: 4) {
      ($0.checkQuorum, $0.initialVoters) = (false, 3)
      $0.script = script(ChangeRequest(add: ServerSet([d])))
    }
    try cluster.hand(.change(ChangeRequest(promote: ServerSet([d]))), from: client, to: a)
    cluster.crash(a)
    cluster.dropAll()
    cluster.now = .seconds(1)
    try cluster.fire(.election, at: b)
    try cluster.deliver(from: b, to: c)
    try cluster.deliver(from: c, to: b)
    try cluster.sync(b)
    try cluster.vote(c, for: b)
    try cluster.settle([b, d])
    cluster.crash(b)
    cluster.dropAll()
    try cluster.restart(a)
    #expect(cluster[a].isVoter(d) && !cluster[d].mayCampaign)
    #expect([a, c, d].map(cluster.terms(of:)) == [[1, 1, 1], [1, 1], [1, 1, 2]])
    cluster.now = .seconds(2)
    for node in [a, c, d, a, c, d] {
      try cluster.fire(.election, at: node)
      try cluster.settle()
    }
    #expect(cluster[a].isLeading || cluster[c].isLeading)
    #expect(cluster[c].seats?.learners == ServerSet([d]))
  }

  @Test(arguments: [false, true])
  func `a new leader changes nothing before its no-op commits`(isPlanted: Bool) throws {
    var cluster = try RaftCluster(servers: 4) {
      ($0.features.preVote, $0.defects) = (true, isPlanted ? .memberNoTermCommit : [])
      $0.features.script = script(ChangeRequest(remove: ServerSet([d])))
    }
    try cluster.fire(.election, at: a)
    for isAsking in [\RaftCluster.Message.isPreVote, \.isVoteRequest] {
      for voter in [b, c] {
        try cluster.deliver(from: a, to: voter) { $0[keyPath: isAsking] }
        try cluster.sync(voter)
        try cluster.deliver(from: voter, to: a)
      }
      try cluster.sync(a)
    }
    #expect(cluster[a].isLeading && cluster[a].isVoter(d) != isPlanted)
    try cluster.settle()
    #expect(!cluster[a].isVoter(d))
  }

  @Test func `a wiped server votes again as a new member`() throws {
    var cluster = try led { $0.replacesWiped = true }
    cluster.wipe(c)
    try cluster.restart(c)
    #expect(!cluster[c].mayCampaign)
    try cluster.fire(.heartbeat, at: a)
    try cluster.settle()
    cluster.losePower(c)
    try cluster.restart(c)
    #expect(cluster[c].mayCampaign && cluster[a].generation(of: c) == cluster[c].generation)
    #expect(cluster[c].generation > 0)
  }

  @Test func `impossible extensions are refused`() {
    func complaint(_ configure: (inout RaftFeatures) -> Void) -> String? {
      var configuration = RaftConfiguration(members: .first(3))
      configure(&configuration.features)
      return configuration.complaint?.option
    }
    #expect(complaint { $0.leaseReads = true } == "lease_reads")
    #expect(complaint { $0.initialVoters = 2 } == "pre_vote")
    #expect(complaint { ($0.preVote, $0.initialVoters) = (true, 4) } == "voters")
  }
}
