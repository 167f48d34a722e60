import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing
import Workloads

@testable import Viewstamped

/// The steps of the protocol in scripts.
struct ViewReplicaTests {
  private typealias Group = ScriptedCluster<ViewReplica>

  private func group(configure: (inout ViewConfiguration) -> Void = { _ in }) throws -> Group {
    var configuration = ViewConfiguration(members: .first(3), recovers: true)
    configure(&configuration)
    var group = try Group(configuration, members: [n1, n2, n3])
    try group.settle()
    return group
  }

  private func ask(_ node: NodeID, in group: inout Group) throws {
    let request = ServiceRequest<KeyValueStore>(
      id: RequestID(group.nextRequest()), body: .openSession)
    try group.hand(.request(request), from: client, to: node)
  }

  @Test func requestsThatFindThePipelineFullShareAPrepare() throws {
    var group = try group { $0.maxPreparesInFlight = 1 }
    for _ in 1...3 { try ask(n1, in: &group) }
    #expect(group.messages(from: n1, to: n2).count == 1)
    try group.settle([n1, n2])
    let prepares = group.messages(from: n1, to: n3).map(\.description)
    #expect(prepares == ["Prepare view 0, op 1, commit 0", "Prepare view 0, ops 2...3, commit 1"])
    #expect(group.outgoing.count == 3)
  }

  @Test func aRestartedPrimaryHandsItsLogToTheNextView() throws {
    var group = try group()
    try ask(n1, in: &group)
    try group.settle([n1, n3])
    group.dropAll()
    group.losePower(n1)
    try group.restart(n1)
    try group.settle([n1, n2])
    #expect(group[n2].isLeading && group[n2].commit == 1)
  }

  @Test(arguments: [false, true])
  func stateTransferKeepsTheLogUntilNewStateArrives(isPlanted: Bool) throws {
    var group = try group { $0.defects = isPlanted ? .stateTransferTruncate : [] }
    try ask(n1, in: &group)
    try group.settle()
    try group.hand(.commit(ViewNumber(1), op: 1, commit: 1), from: n2, to: n3)
    #expect(group[n3].log.end == (isPlanted ? 0 : 1))
    #expect(group[n3].state.lastNormal == ViewNumber(isPlanted ? 1 : 0))
  }

  @Test func aReplicaRecoversFromThePrimarysCheckpoint() throws {
    var group = try group { $0.snapshotInterval = 2 }
    for _ in 1...3 {
      try ask(n1, in: &group)
      try group.settle()
    }
    group.wipe(n3)
    try group.restart(n3)
    try group.settle([n2, n3])
    #expect(group[n3].status == .recovering)
    try group.settle()
    #expect(group[n3].status == .backup && group[n3].log.start == 2 && group[n3].log.end == 3)
  }

  @Test func aStartViewChangeFromBeforeALostDiskDoesNotCount() throws {
    var group = try group()
    group.now = group.now + group.configuration.electionTimeout
    try group.fire(.election, at: n2)
    try group.sync(n2)
    let late = try #require(group.messages(from: n2, to: n3).first)
    group.dropAll()
    group.wipe(n2)
    try group.restart(n2)
    try group.settle()
    #expect(group[n2].status == .backup && group[n2].view == .zero)
    try group.hand(late, from: n2, to: n3)
    #expect(group[n3].status == .viewChange && !group[n3].change.hasQuorum)
  }

  @Test func aNonceLearnedFromAnotherReplicaSurvivesARestart() throws {
    var group = try group()
    try group.hand(.startViewChange(.zero, nonces: [0, 1, 0]), from: n1, to: n3)
    try group.hand(.recovery(nonce: 1), from: n2, to: n3)
    try group.sync(n3)
    #expect(group.messages(from: n3, to: n2).count == 1)
    group.losePower(n3)
    try group.restart(n3)
    #expect(group[n3].state.nonces == [0, 1, 0])
  }

  @Test func recoveryNeedsThreeServers() {
    #expect(ViewConfiguration(members: .first(2), recovers: true).complaint != nil)
  }
}
