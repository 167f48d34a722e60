import Determinism
import OrreryBase
package import ProtocolKit

/// What a test command has shown in the one run that `orrery test` makes without the simulation.
///
/// It holds facts only. They are compared with the simulated runs when a campaign is reviewed, since a resumed or
/// merged campaign has further runs.
package struct ControlRun: Codable, Sendable {
  /// All that has failed, whether or not it fails in simulated runs too.
  package var findings: [Finding] = []
  /// The tests that have passed although a simulated run has failed them, by the names that they have there.
  package var passedTests: [TestName] = []
  /// The tests that have passed, and that no simulated run has named, such as doc tests; nil if there are none.
  package var ownTests: [TestName]?
  /// How often the command has been repeated after the first run; nil for never.
  package var repetitions: Int?
  /// Whether the command has run its tests and succeeded.
  package var hasPassed: Bool = false
  /// Whether the command has come to its end.
  package var hasEnded: Bool = false
  /// What it has left unchecked for reasons that are Orrery's, as clauses.
  package var gaps: [String] = []
  /// The refusals that say only that a check was off, which has been on here.
  package var coveredRefusals: [String] = []

  package init() {}

  /// The same for two such runs, of which a failure outweighs a pass.
  func merged(with other: ControlRun?) -> ControlRun {
    guard var both = other else { return self }
    let known: [String] = both.findings.map(\.signature)
    both.findings += findings.filter { !known.contains($0.signature) }
    both.findings.sort { $0.kind < $1.kind }
    both.passedTests = (both.passedTests + passedTests).sorted().withoutRepeats
    both.ownTests = (both.ownTests ?? ownTests).map {
      ($0 + (ownTests ?? [])).sorted().withoutRepeats
    }
    both.repetitions = both.repetitions?.saturatingSum(with: repetitions ?? 0) ?? repetitions
    both.hasPassed = (both.hasPassed || hasPassed) && both.findings.isEmpty
    if hasEnded || !both.hasEnded {
      both.gaps = gaps + (hasEnded == both.hasEnded ? both.gaps : [])
    }
    both.gaps = both.gaps.sorted().withoutRepeats
    both.hasEnded = both.hasEnded || hasEnded
    both.coveredRefusals = (both.coveredRefusals + coveredRefusals).sorted().withoutRepeats
    return both
  }
}

extension Finding {
  /// Creates a finding of the control run, with the signature that the same failure has in a simulated run.
  package init(ofControlRun subject: FindingSubject, in scenario: String) {
    self.init(
      scenario: scenario, property: Self.testProperty,
      kind: subject.kind(of: subject.symptom ?? ""),
      detail: subject.detail + ", in the control run", seed: 0, breach: nil, subject: subject)
    isOfControlRun = true
  }

  /// The seed that shows it; nil for a finding of the control run, or of laps.
  package var knownSeed: UInt64? { isOfControlRun || isOfLaps ? nil : seed }
}

extension TestTally {
  /// Creates the tally of a test that no simulated run has named, such as a doc test.
  package init(ofUnseen name: TestName) {
    var result: TestResult = TestResult(name.name, in: name.group, status: .passed)
    result.unnamedCount = 0
    self.init(result, seed: 0, ordinal: 0)
  }
}
