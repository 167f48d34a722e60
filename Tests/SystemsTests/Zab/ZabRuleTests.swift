import Consensus
import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Zab

/// The rules that no known bug breaks fire too.
struct ZabRuleTests {
  /// The rule that a step breaks after 1:2 was committed without `n1`.
  private func broken(by step: (inout ZabRules, ZabCluster) throws -> Void) throws -> String? {
    var cluster = try ZabCluster.established()
    try cluster.propose(at: n3, reaching: [n2, n3])
    var rules = try #require(cluster.rules)
    return try zabRuleBroken { try step(&rules, cluster) }
  }

  private func brokenBySending(_ packet: ZabPacket) throws -> String? {
    let port = ZabPort(incarnation: 9, number: 1)
    let segment = ZabSegment(
      source: port, destination: nil, first: 0, packets: [packet], received: 0)
    return try broken { rules, _ in try rules.judge(.segment(segment), from: n1, to: n3) }
  }

  @Test func `acknowledgements must be true`() throws {
    let recency = ZabRecency(epoch: ZabEpoch(1), last: zabZxid(1, at: 1))
    #expect(try brokenBySending(.ackEpoch(ZabEpoch(1), recency, isFresh: false)) == nil)
    #expect(
      try brokenBySending(.ackEpoch(ZabEpoch(1), recency, isFresh: true)) == "zab-epoch-promise")
    #expect(
      try brokenBySending(.ackEpoch(ZabEpoch(2), recency, isFresh: true)) == "zab-epoch-promise")
    #expect(try brokenBySending(.ack(zabZxid(1, at: 1))) == nil)
    #expect(try brokenBySending(.ack(zabZxid(1, at: 2))) == "zab-durability")
  }

  @Test func `a leader needs its quorums and the committed history`() throws {
    let epoch = ZabEpoch(2)
    #expect(
      try broken { rules, _ in try rules.judge(.discovered(epoch), by: n2) } == "zab-one-leader")
    #expect(
      try broken { rules, _ in try rules.judge(.established(epoch), by: n2) } == "zab-established")
    let rule = try broken { rules, _ in
      rules.acceptances[epoch] = [(n2, n1)]
      rules.ghosts[n1].durable.accepted = epoch
      try rules.judge(.discovered(epoch), by: n1)
    }
    #expect(rule == "zab-leader-completeness")
  }

  @Test func `a committed transaction stays`() throws {
    let cut = ZabMessage.Observation.wrote(.truncation(zabZxid(1, at: 1)), at: JournalPosition(9))
    #expect(try broken { rules, _ in try rules.judge(cut, by: n1) } == nil)
    #expect(try broken { rules, _ in try rules.judge(cut, by: n2) } == "zab-truncation")
  }

  @Test func `a transaction is logged directly after its predecessor`() throws {
    func log(at node: NodeID) throws -> String? {
      try broken { rules, cluster in
        try rules.judge(
          .wrote(.transaction(cluster[n3].history[2]), at: JournalPosition(9)), by: node)
      }
    }
    #expect(try log(at: n1) == nil)
    #expect(try log(at: n2) == "zab-primary-order")
  }

  @Test func `the epochs of a log agree, and a later one ends the proposals`() throws {
    func write(_ records: ZabRecord...) throws -> String? {
      try broken { rules, _ in
        for record in records { try rules.judge(.wrote(record, at: JournalPosition(9)), by: n3) }
      }
    }
    let (later, next) = (ZabEpoch(2), ZabTransaction(zxid: zabZxid(1, at: 3), proposal: .noop))
    #expect(try write(.transaction(next), .acceptedEpoch(later), .currentEpoch(later)) == nil)
    #expect(try write(.currentEpoch(later)) == "zab-epoch-promise")
    #expect(try write(.currentEpoch(.zero)) == "zab-epoch-promise")
    #expect(try write(.acceptedEpoch(later), .transaction(next)) == "zab-epoch-promise")
  }

  @Test func `a server recovers what it wrote`() throws {
    let rule = try broken { rules, cluster in
      let empty = try ZabServer(id: n1, configuration: cluster.configuration, recovery: .firstStart)
      rules.observeCrash(of: n1, journalEnd: cluster.journalEnd(of: n1))
      try rules.observe(empty, at: n1, synced: .start)
    }
    #expect(rule == "zab-recovery")
  }
}
