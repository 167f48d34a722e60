import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Zab

/// The phases, and a witness of each known bug.
struct ZabProtocolTests {
  @Test func `a quorum commits without the third server`() throws {
    var cluster = try ZabCluster.established()
    try cluster.propose(at: n3, reaching: [n3])
    #expect(cluster[n3].store.position == 1)
    for _ in 0..<2 { try cluster.fire(.retransmission, at: n3) }
    try cluster.settle([n2, n3])
    #expect([n1, n2, n3].map { cluster[$0].store.position } == [1, 2, 2])
    #expect(cluster.outgoing.count == 2)
  }

  @Test func `a former leader truncates what only it has logged`() throws {
    var cluster = try ZabCluster.established()
    try cluster.propose(at: n3, reaching: [n3])
    try cluster.reelect(among: [n1, n2])
    try cluster.propose(at: n2, reaching: [n1, n2])
    try cluster.reelect(among: [n1, n2, n3])
    #expect(cluster[n3].history.suffix(after: 0).map(\.zxid.description) == ["1:1", "2:1"])
  }

  @Test(arguments: [nil, 2])
  func `a follower catches up by DIFF or SNAP, and keeps it`(snapshotInterval: Int?) throws {
    var cluster = try ZabCluster.established(snapshotInterval: snapshotInterval)
    for _ in 0..<4 { try cluster.propose(at: n3, reaching: [n2, n3]) }
    try cluster.reelect(among: [n1, n2])
    #expect(cluster[n1].store.position == 5)
    cluster.losePower(n1)
    try cluster.restart(n1)
    #expect(cluster[n1].recency == ZabRecency(epoch: ZabEpoch(2), last: zabZxid(1, at: 5)))
    #expect(cluster[n1].store.position == (snapshotInterval == nil ? 0 : 4))
  }

  @Test(
    arguments: [
      ([], nil), (.ackNewLeaderBeforeSync, "zab-synchronized"),
      (.committedLogHole, "zab-synchronized"),
    ] as [(ZabDefects, String?)])
  func `a server catches up and then leads`(defects: ZabDefects, rule: String?) throws {
    var cluster = try ZabCluster.established(defects: defects)
    try cluster.propose(at: n3, reaching: [n2, n3])
    let broken = try zabRuleBroken {
      try cluster.reelect(among: [n1, n2])
      // A restart would repair the committedLog of n1.
      try cluster.timeOut(n1)
      cluster.crash(n2)
      cluster.wipe(n3)
      cluster.dropAll()
      try cluster.restart(n3)
      try cluster.elect(among: [n1, n3])
    }
    #expect(broken == rule)
  }

  @Test(arguments: [([], nil), (.voteOrder, "zab-votes-improve")] as [(ZabDefects, String?)])
  func `a later epoch beats a higher server`(defects: ZabDefects, rule: String?) throws {
    var cluster = try ZabCluster.established(defects: defects)
    try cluster.reelect(among: [n1, n2])
    #expect(try zabRuleBroken { try cluster.reelect(among: [n3, n1]) } == rule)
  }

  @Test(
    arguments: [([], nil), (.epochBeforeHistory, "zab-epoch-history")] as [(ZabDefects, String?)])
  func `a follower keeps only the first record of a DIFF`(defects: ZabDefects, rule: String?)
    throws
  {
    var cluster = try ZabCluster.established(defects: defects)
    try cluster.propose(at: n3, reaching: [n2, n3])
    for node in [n1, n2] { try cluster.timeOut(node) }
    try cluster.settle([n1, n2])
    for node in [n1, n2] { try cluster.fire(.finalizeElection, at: node) }
    var beforeDiff = JournalPosition.start
    while cluster[n1].following?.phase == .discovery {
      try cluster.deliver(from: n1, to: n2)
      for node in [n1, n2] { try cluster.sync(node) }
      beforeDiff = cluster.journalEnd(of: n1)
      try cluster.deliver(from: n2, to: n1)
    }
    try cluster.sync(n1, upTo: JournalPosition(beforeDiff.count + 1))
    cluster.losePower(n1)
    #expect(try zabRuleBroken { try cluster.restart(n1) } == rule)
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func `a connection delivers each packet once and in order`(seed: UInt64) {
    let ports = [1, 2].map { ZabPort(incarnation: 0, number: $0) }
    var ends = [0, 1].map { ZabConnection(port: ports[$0], peer: ports[1 - $0]) }
    var (wire, delivered): ([(to: Int, segment: ZabSegment)], [String]) = ([], [])
    let packets = (1...30).map { ZabPacket.commit(zabZxid(1, at: $0)) }
    for packet in packets { ends[0].send(packet) }
    while let segment = ends[0].nextSegment(atMost: 2) { wire.append((1, segment)) }
    for step in 0..<400 as Range<UInt64> {
      let draw = Randomness(seed: seed).draw(.nodeChoice, step)
      for end in [0, 1] where step % 8 == 7 {
        if let segment = ends[end].tick(longestPause: 3) { wire.append((1 - end, segment)) }
      }
      guard !wire.isEmpty else { continue }
      let (place, fate) = (Int(draw.below(UInt64(wire.count))), draw.purpose(1).below(3))
      let letter = fate == 0 ? wire[place] : wire.remove(at: place)
      if fate != 1 { delivered += ends[letter.to].receive(letter.segment).map(\.description) }
    }
    #expect(delivered == packets.map(\.description))
    #expect(!ends[0].needsTick)
  }

  @Test(arguments: [(64, 999), (65, 16 + 7 + 9)])
  func `retransmissions of a backlog back off, but never stop`(backlog: Int, expected: Int) {
    var end = ZabConnection(port: ZabPort(incarnation: 0, number: 1), peer: nil)
    for _ in 0..<backlog { end.send(.ping) }
    #expect(end.nextSegment(atMost: backlog)?.packets.count == backlog)
    let sizes = (0..<1_000).compactMap { _ in end.tick(longestPause: 100)?.packets.count }
    #expect(sizes == Array(repeating: backlog, count: expected))
  }
}
