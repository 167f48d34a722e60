import Determinism
import ProtocolKit
import Testing

/// Rules that are counted by their names.
@Suite struct RuleKeeperTests {
  private struct Ghost: RuleKeeper {
    enum Name: Int, RuleName {
      case safe, live

      var rule: Rule { Rule("\(self)", "it is so", because: "It was promised.") }
    }

    var counts = RuleCounts<Name>()
  }

  private var ghost = Ghost()

  @Test mutating func `a rule that holds is counted at its place, and makes no sentence`() throws {
    func sentence() -> Sentence {
      Issue.record("a sentence was made")
      return ""
    }
    try ghost.require(.live, that: true, otherwise: "it stands still", detail: sentence())
    #expect(Ghost.rules.map(\.slug) == ["safe", "live"])
    #expect(ghost.exercised == [0, 1])
  }

  @Test mutating func `a rule that is broken is counted, and thrown under its slug`() {
    #expect(throws: InvariantViolation(property: "safe", kind: "it is lost", detail: "entry 3")) {
      try ghost.require(.safe, that: false, otherwise: "it is lost", detail: "entry 3")
    }
    #expect(ghost.exercised == [1, 0])
  }
}
