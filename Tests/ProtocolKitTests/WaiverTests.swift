import Determinism
import ProtocolKit
import Testing

/// Known bugs declare the rules that they waive, and `require` obeys.
@Suite struct WaiverTests {
  private enum Name: Int, RuleName {
    case early, late

    var rule: Rule { Rule("\(self)", "it is so", because: "It was promised.") }
  }

  private enum Other: Int, RuleName {
    case first, second

    var rule: Rule { Name.early.rule }
  }

  private struct Bugs: DefectSet {
    let rawValue: UInt8
    static let (hasty, sloppy) = (Bugs(rawValue: 1), Bugs(rawValue: 2))
    static var catalogue: [(slug: String, defect: Bugs)] { [("hasty", hasty), ("sloppy", sloppy)] }
    static var waivers: [DefectWaiver<Bugs>] {
      [DefectWaiver(hasty, waives: [Name.early, Other.second])]
    }
  }

  private struct Ghost: RuleKeeper {
    var counts: RuleCounts<Name>

    mutating func broken(_ name: Name) -> Bool {
      (try? require(name, that: false, otherwise: "it is not", detail: "here")) == nil
    }
  }

  @Test func `a waived rule does not throw, is not exercised, and is a caveat`() {
    var ghost = Ghost(counts: RuleCounts(waivedBy: Bugs.hasty))
    #expect([ghost.broken(.early), ghost.broken(.late)] == [false, true])
    #expect(ghost.exercised == [0, 1])
    #expect(
      ghost.counts.caveats.waivers.map { "\($0.rule) \($0.setting)" } == ["early system.defects"])
  }

  @Test func `another bug waives nothing, and nor does one whose waivers are off`() {
    let strict = WaiverSwitch.set(to: false) { RuleCounts<Name>(waivedBy: Bugs.hasty) }
    for counts in [RuleCounts(waivedBy: Bugs.sloppy), strict] {
      var ghost = Ghost(counts: counts)
      #expect([ghost.broken(.early), ghost.broken(.late)] == [true, true])
      #expect(ghost.counts.caveats.waivers.isEmpty)
    }
  }
}
