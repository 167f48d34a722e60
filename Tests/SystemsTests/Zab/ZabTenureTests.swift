import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Zab

/// A change of role needs its cause, and a cause its change of role.
struct ZabTenureTests {
  /// The rule that is broken if an event leaves a server of an established ensemble in a role.
  private func broken(
    at node: NodeID, after milliseconds: Int64, becoming role: ZabRole,
    change: (inout ZabRules) throws -> Void = { _ in }
  ) throws -> String? {
    var rules = try #require(try ZabCluster.established().rules)
    let outcome = ZabRules.Outcome(role: role, round: 1, leader: n3, committed: zabZxid(1, at: 1))
    let now = LocalTime(nanoseconds: milliseconds * 1_000_000)
    return try zabRuleBroken {
      try change(&rules)
      try rules.judgeTenure(of: node, after: outcome, at: now)
    }
  }

  @Test(arguments: [n1, n3])
  func `a role ends only after the timeout`(node: NodeID) throws {
    #expect(try broken(at: node, after: 149, becoming: .looking) == "zab-tenure")
    #expect(try broken(at: node, after: 151, becoming: .looking) == nil)
  }

  @Test(arguments: [n1, n3])
  func `a role does not outlast the timeout`(node: NodeID) throws {
    func stay(for milliseconds: Int64) throws -> String? {
      try broken(at: node, after: milliseconds, becoming: node == n3 ? .leader : .follower) {
        $0.tenures[node]?.lateTimers = 1
        let timer: ZabServer.Timer = node == n3 ? .heartbeat : .retransmission
        $0.observe(step: MachineStep(.timer(RawTimer(rawValue: timer.rawValue)), at: node))
      }
    }
    #expect(try stay(for: 149) == nil)
    #expect(try stay(for: 151) == "zab-timeouts")
  }

  @Test func `a leader commits what two followers acknowledge`() throws {
    func acknowledge(by followers: [NodeID]) throws -> String? {
      try broken(at: n3, after: 0, becoming: .leader) { rules in
        for node in followers {
          try rules.observe(.took(.ack(zabZxid(1, at: 2)), from: node, at: nil), by: n3)
        }
      }
    }
    #expect(try acknowledge(by: [n1]) == nil)
    #expect(try acknowledge(by: [n1, n2]) == "zab-service")
  }

  @Test func `an election needs a quorum`() throws {
    let rule = try broken(at: n1, after: 0, becoming: .follower) {
      $0.tenures[n1] = ZabTenure(role: .looking, since: LocalTime(nanoseconds: 0), round: 1)
    }
    #expect(rule == "zab-election")
  }

  @Test func `a leader steps down only when its last follower is silent`() throws {
    var cluster = try ZabCluster.established()
    for _ in 0..<5 {
      cluster.now = cluster.now + cluster.configuration.heartbeat
      try cluster.fire(.heartbeat, at: n3)
      try cluster.settle([n2, n3])
    }
    #expect(cluster[n3].isLeading && cluster[n3].connections.keys == [n2])
    cluster.now = cluster.now + .milliseconds(151)
    try cluster.fire(.heartbeat, at: n3)
    #expect(cluster[n3].role == .looking)
  }
}
