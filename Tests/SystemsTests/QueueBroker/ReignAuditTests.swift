import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import QueueBroker

/// When the copies of a mirrored queue have forked.
struct ReignAuditTests {
  private let first: Reign = Reign(number: 1, master: n1)
  private let second: Reign = Reign(number: 2, master: n2)

  /// `n1` leads, and `n3` has fsynced five of its commands.
  private func audit(of nodes: [NodeID] = [n1, n2, n3]) -> ReignAudit {
    var audit = ReignAudit(of: Membership(nodes))
    audit.begin(first, after: Reign(number: 0, master: n1), at: 0)
    audit.copy(5, of: first, on: n3)
    return audit
  }

  @Test(arguments: [(4, true), (5, false), (6, false)] as [(UInt64, Bool)])
  func `a master forks the queue if it lacks what a majority has`(end: UInt64, forks: Bool) {
    var audit = audit()
    audit.begin(second, after: first, at: end)
    #expect(audit.hasForked == forks)
  }

  @Test func `an old master forks it by replicating after its successor began`() {
    var audit = audit()
    audit.begin(second, after: first, at: 5)
    audit.copy(6, of: first, on: n3)
    #expect(audit.hasForked)
  }

  @Test func `what only a minority has may be dropped`() {
    var audit = audit(of: [n1, n2, n3, n4, n5])
    audit.begin(second, after: first, at: 0)
    #expect(!audit.hasForked)
  }

  @Test func `a reign without commands of its own hides no fork`() {
    var audit = audit()
    audit.begin(second, after: first, at: 5)
    audit.begin(Reign(number: 3, master: n1), after: second, at: 9)
    #expect(!audit.hasForked)
    audit.copy(7, of: first, on: n3)
    #expect(audit.hasForked)
  }
}
