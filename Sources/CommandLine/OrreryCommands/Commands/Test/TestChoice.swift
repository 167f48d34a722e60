import Determinism
import Exploration
import ProtocolKit
import Terminal
import Text

/// The test that a replay is about: the one that `--test` names, or else the expected one, or the first that failed.
struct TestChoice {
  /// For an unknown name this many similar ones are offered, which fit on a few lines.
  private static let mostNearNames: Int = 5

  /// The value of `--test`.
  let name: String?
  /// The finding whose story is to be told; nil if the chosen test has none.
  let finding: Finding?
  /// The outcome of the named test; nil if the run has no test of that name.
  let result: TestResult?
  private let outcome: Outcome

  init(_ name: String?, expecting signature: String?, in outcome: Outcome) {
    (self.name, self.outcome) = (name, outcome)
    let findings: [Finding] = outcome.findings
    guard let name else {
      finding =
        findings.first { $0.signature == signature } ?? findings.first { !$0.isToldBySubtest }
        ?? findings.first
      result = nil
      return
    }
    let results: [TestResult] = outcome.testResults.filter { !$0.name.isEmpty }
    let result: TestResult? =
      results.first { $0.id.dotted == name } ?? results.first { $0.logName?.dotted == name }
    let spellings: [String] = [name] + (result.map { [$0.id.dotted] } ?? [])
    self.result = result
    finding =
      findings.first { $0.subject?.test?.fullName == name }
      ?? findings.first { $0.testNames.contains(where: spellings.contains) }
  }

  /// What became of the named test, if it has no finding; nil if it has one, or if no test is named.
  var remark: String? {
    guard let name, finding == nil else { return nil }
    guard let result else { return absence(of: name) }
    let course: String =
      switch result.status {
      case .passed: "passed"
      case .failed: "failed"
      case .skipped: "was skipped"
      case .passedOnRetry: "failed, and passed on a retry"
      case .unfinished: "began and did not end"
      case .undecided: "is undecided"
      }
    return "\(name) \(course) in this run" + (result.message.isEmpty ? "" : ": \(result.message)")
  }

  /// Says that the run has no test of a name, what may be the reason, and which names are near.
  private func absence(of name: String) -> String {
    let unnamed: Int = outcome.testResults.filter(\.name.isEmpty).total { _ in true }
    let isCutShort: Bool =
      outcome.verdict == .unknown
      || outcome.findings.contains { $0.subject?.test?.status ?? .unfinished == .unfinished }
    let near: [String] = TextLayout.first(Self.mostNearNames, of: names(near: name))
    let clauses: [String?] = [
      "this run has no test named \(name)",
      near.isEmpty ? nil : "near names: \(near.joined(separator: ", "))",
      unnamed > 0
        ? "the runner counted \(TextLayout.counted(unnamed, noun: "test")) without naming them, "
          + "which a verbose mode or a JUnit report does"
        : nil,
      isCutShort ? "the run may have ended before it reached the test" : nil,
    ]
    return clauses.compactMap(\.self).joined(separator: "; ")
  }

  /// The names of the run's tests that contain a name or a misspelling of it, the failed tests first.
  private func names(near name: String) -> [String] {
    let wanted: String = name.lowercased()
    let ending: String = Self.lastPart(of: name)
    let named: [TestResult] = outcome.testResults.filter { !$0.name.isEmpty }
    let all: [TestResult] = named.filter(\.status.isFailure) + named.filter { !$0.status.isFailure }
    return all.map(\.id.dotted).filter { candidate in
      candidate.lowercased().has(wanted) || Suggestion.isTypo(name, of: candidate)
        || Suggestion.isTypo(ending, of: Self.lastPart(of: candidate))
    }
  }

  /// A test's name without its file, class or parent.
  private static func lastPart(of name: String) -> String {
    String(name.split { ".:/".contains($0) }.last ?? "")
  }
}

extension Finding {
  /// Whether this is the failure of a test of Go that fails with its subtest, whose finding says more.
  var isToldBySubtest: Bool { subject?.test?.hasFailedSubtest == true }

  /// The names that the failed test, or the tests which a hang has interrupted, have in the run's results.
  fileprivate var testNames: [String] {
    let own: [TestName?] = [subject?.test?.reportName, subject?.test?.logName]
    return (own.compactMap(\.self) + (subject?.interruptedTests ?? [])).map(\.dotted)
  }
}
