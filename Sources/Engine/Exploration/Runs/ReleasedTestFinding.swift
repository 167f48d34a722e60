package import ProtocolKit

/// The finding of a failed test as earlier releases stored it, in sentences.
///
/// Those sentences are a file format. This is the only code that reads facts out of a finding's words.
package struct ReleasedTestFinding {
  /// The errors that releases up to 0.6.0 gave to different failures, each with the start of today's errors for them.
  private static let coarseErrors: [(released: String, start: String)] = [
    ("\"Fatal error\"", "\"Fatal error "), ("\"Caught error\"", "\"Caught error "),
    ("Expected \"true\"", "\"Value of "), ("Expected \"false\"", "\"Value of "),
  ]
  /// The words that follow a test's message in a finding's detail, besides the time.
  private static let sequels: [String] = [
    ", and exited with code ", ", and died of signal ", ", at event ",
  ]
  /// All that those releases stored about a test of CTest that ended with any exit code but 0.
  private static let verdictOfCTest: String = "Failed"

  package let role: String
  /// The test, whose `name` includes any qualifier.
  package let test: FailedTest
  private let detail: String

  /// Reads the stored sentences; nil if they are not about a failed test.
  package init?(property: String, kind: String, detail: String) {
    guard property == Finding.testProperty,
      let opening = kind.firstRange(of: " " + FailedTest.namePrefix)
    else { return nil }
    var rest: Substring = kind[opening.upperBound...]
    let isAfterHeal: Bool = rest.hasSuffix(FailedTest.afterHeal)
    if isAfterHeal { rest.removeLast(FailedTest.afterHeal.count) }
    // The detail has the whole name too, and no separator after it.
    let separator: Range<String.Index>? = rest.ranges(of: FailedTest.errorPrefix).first {
      !detail.contains(FailedTest.namePrefix + rest[..<$0.upperBound])
    }
    var test: FailedTest = FailedTest(String(rest[..<(separator?.lowerBound ?? rest.endIndex)]))
    test.verdict = isAfterHeal ? .afterHeal : nil
    if let name = detail.firstRange(of: test.symptomWithoutError) {
      Self.read(circumstances: detail[name.upperBound...], into: &test)
    }
    test.error = separator.map { separator in
      let words: Substring = rest[separator.upperBound...]
      return String(
        words.dropLast(words.hasSuffix(test.fixtureWords) ? test.fixtureWords.count : 0))
    }
    (role, self.test, self.detail) = (String(kind[..<opening.lowerBound]), test, detail)
  }

  /// The facts of the finding; the stored detail is the only clause.
  var subject: FindingSubject {
    var subject: FindingSubject = FindingSubject(role: role, clauses: [detail])
    subject.symptom = test.symptom
    subject.test = test
    return subject
  }

  /// Whether a stored error is none, or one that stood for the error of a test and for others.
  static func isCoarse(_ error: String?, for test: FailedTest) -> Bool {
    guard let error else { return true }
    return error == FailedTest.unfinishedError && test.status == .unfinished
      || coarseErrors.contains { $0.released == error && test.error?.hasPrefix($0.start) == true }
  }

  /// Whether a stored kind, which is all that a capsule has, stands for the failure of a test.
  ///
  /// Releases up to 0.5.0 did not qualify the names of namesakes.
  static func isKind(_ kind: String, of subject: FindingSubject) -> Bool {
    guard let test = subject.test else { return false }
    let errors: [String?] =
      [test.error]
      + ([nil, FailedTest.unfinishedError] + coarseErrors.map(\.released)).filter {
        isCoarse($0, for: test)
      }
    return [test.qualifier, nil].contains { qualifier in
      errors.contains { error in
        var stored: FailedTest = test
        (stored.qualifier, stored.error) = (qualifier, error)
        return subject.kind(of: stored.symptom) == kind
      }
    }
  }

  /// Reads what follows the test's name in the detail, by finding the `circumstances` that it begins with.
  private static func read(circumstances text: Substring, into test: inout FailedTest) {
    var candidate: FailedTest = test
    var length: Int = 0
    for phase in [nil, "setup", "teardown"] {
      for status: TestResult.Status in [.failed, .unfinished, .passedOnRetry] {
        (candidate.fixturePhase, candidate.status) = (phase, status)
        let words: String = candidate.circumstances
        if text.hasPrefix(words), words.count > length { (test, length) = (candidate, words.count) }
      }
    }
    guard text.dropFirst(length).hasPrefix(": ") else { return }
    let rest: Substring = text.dropFirst(length + ": ".count)
    let times: [Range<String.Index>] = rest.ranges(of: ", at ").filter {
      rest[$0.upperBound...].first?.isNumber == true
    }
    let ends: [Range<String.Index>] = times + sequels.compactMap { rest.firstRange(of: $0) }
    let message: String = String(rest[..<(ends.map(\.lowerBound).min() ?? rest.endIndex)])
    test.message = message == verdictOfCTest ? nil : message
  }
}

extension Finding {
  /// The stored finding of a failed test with today's error and signature, if an earlier release gave it others.
  ///
  /// `errorIn` derives an error from a runner's message.
  func migrated(in scenario: String, errorIn: (String) -> String?) -> Finding {
    guard var subject, let stored = subject.test, let error = stored.message.flatMap(errorIn)
    else { return self }
    var test: FailedTest = stored
    test.error = error
    guard error != stored.error, ReleasedTestFinding.isCoarse(stored.error, for: test) else {
      return self
    }
    (subject.test, subject.symptom) = (test, test.symptom)
    var finding: Finding = Finding(
      scenario: scenario, property: property, kind: subject.kind(of: test.symptom), detail: detail,
      seed: seed, breach: breach, subject: subject)
    (finding.replayObstacle, finding.isFurther) = (replayObstacle, isFurther)
    return finding
  }
}
