import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing
import Workloads

@testable import MultiPaxos

private typealias Servers = ScriptedCluster<PaxosServer>

extension ScriptedCluster<PaxosServer> {
  fileprivate init(_ configure: (inout PaxosConfiguration) -> Void = { _ in }) throws {
    var paxos = PaxosConfiguration(members: .first(3))
    configure(&paxos)
    try self.init(paxos, members: paxos.members.nodes)
  }

  /// Fires a timer and settles a group; messages to the other servers are lost.
  fileprivate mutating func fire(_ timer: PaxosServer.Timer, at node: NodeID, among group: [NodeID])
    throws
  {
    if timer == .election { now = now + .milliseconds(300) }
    try fire(timer, at: node)
    try settle(group)
    dropAll()
  }

  /// Sends a read to a leader, whose accepts reach only a group.
  fileprivate mutating func read(at leader: NodeID, among group: [NodeID]) throws {
    let request = ServiceRequest<KeyValueStore>(
      id: RequestID(nextRequest()), body: .query(KeyValueStore.Query(key: 0)))
    try hand(.request(request), from: client, to: leader)
    try settle(group)
    dropAll()
  }
}

/// Leader change, recovery and state transfer in scripts.
struct MultiPaxosTests {
  private let all: [NodeID] = [n1, n2, n3]

  @Test func `a new leader fills a gap with a no-op and keeps the vote behind it`() throws {
    var servers = try Servers()
    try servers.fire(.election, at: n1, among: all)
    try servers.read(at: n1, among: [n1])
    try servers.read(at: n1, among: [n1, n2])
    try servers.fire(.election, at: n3, among: [n2, n3])
    #expect(servers[n3].log.map { $0 == .noop } == [true, false])
  }

  @Test func `phase 1 must cover the gaps of the candidate`() throws {
    let isFound = try expect("safe-value") { isPlanted in
      var servers = try Servers { $0.defects = isPlanted ? .gapNoopUnsafe : [] }
      try servers.fire(.election, at: n1, among: all)
      try servers.read(at: n1, among: [n1, n2])
      try servers.read(at: n1, among: [n1, n3])
      try servers.fire(.election, at: n3, among: [n2, n3])
    }
    #expect(isFound)
  }

  @Test func `accepting a ballot must raise the promise`() throws {
    let isFound = try expect("promise-kept") { isPlanted in
      var servers = try Servers { $0.defects = isPlanted ? .acceptNoPromiseBump : [] }
      try servers.fire(.election, at: n1, among: [n1, n2])
      try servers.fire(.election, at: n3, among: [n2, n3])
      try servers.read(at: n3, among: [n1, n3])
      let stale = PaxosMessage.Accept(
        ballot: Ballot(round: 1, proposer: n2), first: 1, proposals: [.noop], chosen: 0)
      try servers.hand(.accept(stale), from: n2, to: n1)
      try servers.sync(n1)
    }
    #expect(isFound)
  }

  @Test(arguments: [false, true])
  func `a delayed accept loses a chosen value unless a vote raises the promise`(isPlanted: Bool)
    throws
  {
    var servers = try Servers { $0.defects = isPlanted ? .acceptNoPromiseBump : [] }
    servers.rules = nil
    try servers.fire(.election, at: n1, among: all)
    try servers.hand(.request(.init(id: RequestID(99), body: .openSession)), from: client, to: n1)
    let delayed = try #require(servers.messages(from: n1, to: n2).first)
    servers.dropAll()
    servers.losePower(n1)
    try servers.restart(n1)
    try servers.fire(.election, at: n3, among: [n1, n3])
    try servers.read(at: n3, among: [n2, n3])
    try servers.hand(delayed, from: n1, to: n2)
    try servers.fire(.election, at: n1, among: [n1, n2])
    #expect((servers[n1].log[0] != servers[n3].log[0]) == isPlanted)
  }

  @Test func `replay refuses a decision behind a gap`() throws {
    var server = try Servers()[n1]
    let results = [1, 3].map { server.replay(.decision(.noop, slot: $0)) }
    #expect(results == [true, false])
  }

  @Test func `a lagging replica installs a snapshot and recovers from it`() throws {
    var servers = try Servers { $0.snapshotInterval = 2 }
    try servers.fire(.election, at: n1, among: all)
    for _ in 1...3 { try servers.read(at: n1, among: [n1, n2]) }
    try servers.fire(.heartbeat, at: n1, among: all)
    servers.losePower(n3)
    try servers.restart(n3)
    let server = servers[n3]
    #expect(server.compacted == 3 && server.promised == Ballot(round: 1, proposer: n1))
  }

  @Test func `a full window queues the newest requests and sheds the oldest`() throws {
    var servers = try Servers { $0.window = 2 }
    try servers.fire(.election, at: n1, among: all)
    for _ in 1...5 { try servers.read(at: n1, among: [n1]) }
    try servers.fire(.heartbeat, at: n1, among: all)
    let answered = servers.takeOutgoing().compactMap { $0.message.asReply?.id.number }
    #expect(answered.map { $0 - answered[0] } == [0, 1, 3, 4])
  }
}
