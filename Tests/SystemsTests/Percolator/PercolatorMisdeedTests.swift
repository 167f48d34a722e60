import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Percolator
@testable import Workloads

/// The rules that no known bug breaks first, shown what no correct node does.
struct PercolatorMisdeedTests {
  private typealias Rules = PercolatorMachine.Rules

  /// The rule that is broken next, once a transfer has locked its keys.
  private func rule(brokenBy deed: (inout Rules, Timestamp) throws -> Void) throws -> String? {
    var script = try PercolatorScript()
    try script.ask()
    try script.workUpToDecision()
    var rules = try #require(script.nodes.rules)
    let start = try #require(script.transaction()?.start)
    do { try deed(&rules, start) } catch let violation as InvariantViolation {
      return violation.property
    }
    return nil
  }

  @Test func `a shard comes back without its locks`() throws {
    let broken = try rule { rules, _ in try rules.observe(.recovered(Columns(defects: [])), by: n2)
    }
    #expect(broken == "recovers-what-it-wrote")
  }

  @Test func `a safe point is confirmed or used too early`() throws {
    let confirmed = try rule { try $0.observeSend(of: .closed($1), from: n2, to: n1) }
    let used = try rule { try $0.observeSend(of: .collect($1), from: n1, to: n2) }
    #expect(confirmed == "safe-point-is-safe" && used == "safe-point-is-safe")
  }

  @Test func `a shard calls a transaction too old without a safe point`() throws {
    let broken = try rule {
      try $0.observeSend(of: .transaction($1, Key(0), .tooOld), from: n2, to: n4)
    }
    #expect(broken == "abort-has-cause")
  }

  @Test(arguments: [false, true])
  func `a coordinator does not commit after its rollback`(isRolledBack: Bool) throws {
    let broken = try rule { rules, start in
      let commit = Fate.committed(at: Timestamp(start.number + 1))
      for fate in isRolledBack ? [.rolledBack, commit] : [commit] {
        try rules.observeSend(of: .transaction(start, Key(0), .end(fate)), from: n4, to: n2)
      }
    }
    #expect(broken == (isRolledBack ? "one-fate" : nil))
  }

  @Test(arguments: [false, true])
  func `what is older than the heal is collected`(isCollected: Bool) throws {
    var script = try PercolatorScript()
    try script.ask()
    try script.nodes.settle()
    script.nodes.rules?.observeHeal()
    if isCollected { try script.forgetEverything() }
    script.nodes.now = .seconds(600)
    try script.nodes.sync(n2)
    var broken: String?
    do { try script.nodes.rules?.observeEnd() } catch { broken = error.property }
    #expect(broken == (isCollected ? nil : "garbage-is-collected"))
  }
}
