import Determinism
import ProtocolKit

/// How one test of a test program fared in the runs of a scenario; it does not depend on their order.
package struct TestTally: Codable, Hashable, Sendable {
  /// The first run in which it failed.
  package struct Failure: Codable, Hashable, Sendable {
    package let message: String
    package let seed: UInt64
    let ordinal: UInt64
  }

  package let group: String
  package let name: String
  package private(set) var passed: Int
  package private(set) var failed: Int
  package private(set) var failure: Failure?

  init(_ result: TestResult, seed: UInt64, ordinal: UInt64) {
    (group, name) = (result.group, result.name)
    (passed, failed) = (result.status == .passed ? 1 : 0, result.status == .failed ? 1 : 0)
    failure = failed > 0 ? Failure(message: result.message, seed: seed, ordinal: ordinal) : nil
  }

  /// Whether a finding is a failure of this test.
  package func isSubject(of finding: Finding) -> Bool {
    guard let test = finding.subject?.test else { return false }
    if let reported = test.reportName { return (reported.group, reported.name) == (group, name) }
    guard let innermostGroup = group.split(separator: ".").last else {
      return test.fullName == name
    }
    // The tally comes from a JUnit report and the finding's run has left none, or is from an earlier release.
    // A log then has the report's name for the test alone, or together with its file or class.
    let parts: [Substring] = test.name.split { " .:/()".contains($0) }
    let hasName: Bool = [" ", ".", "::"].contains { " \(test.name) ".contains("\($0)\(name) ") }
    return test.fullName == name || hasName && parts.contains(innermostGroup)
  }

  /// One tally for each test, in the order of their names.
  static func merged(_ tallies: [TestTally]) -> [TestTally] {
    tallies.sorted { ($0.group, $0.name) < ($1.group, $1.name) }.reduce(into: []) { all, tally in
      guard var both = all.last, (both.group, both.name) == (tally.group, tally.name) else {
        return all.append(tally)
      }
      both.passed = both.passed.saturatingSum(with: tally.passed)
      both.failed = both.failed.saturatingSum(with: tally.failed)
      both.failure = [both.failure, tally.failure].compactMap(\.self).min {
        $0.ordinal < $1.ordinal
      }
      all[all.count - 1] = both
    }
  }
}
