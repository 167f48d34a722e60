import ProtocolKit

/// The finding of a failed test in a results file of a release up to 0.5.0, which stored only its sentences.
///
/// Those sentences are a frozen file format. This is the only code that reads facts out of a finding's words.
struct ReleasedTestFinding {
  /// The role, the test and its error; the stored detail is the only clause.
  let subject: FindingSubject
  /// Whether the test's name contains the words that precede an error, at which those releases cut the name.
  let hasWrongFormerSignature: Bool

  /// Reads the stored sentences; nil if they are not about a failed test.
  init?(property: String, kind: String, detail: String) {
    guard property == "test-passes",
      let opening = kind.firstRange(of: " " + FailedTest.namePrefix)
    else { return nil }
    let rest: Substring = kind[opening.upperBound...]
    let separators: [Range<String.Index>] = rest.ranges(of: FailedTest.errorPrefix)
    // The detail has the whole name too, and no separator after it.
    let separator: Range<String.Index>? = separators.first {
      !detail.contains(FailedTest.namePrefix + rest[..<$0.upperBound])
    }
    var test: FailedTest = FailedTest(String(rest[..<(separator?.lowerBound ?? rest.endIndex)]))
    test.error = separator.map { String(rest[$0.upperBound...]) }
    var subject: FindingSubject = FindingSubject(
      role: String(kind[..<opening.lowerBound]), clauses: [detail])
    subject.symptom = test.symptom
    subject.test = test
    self.subject = subject
    hasWrongFormerSignature = separator != separators.first
  }
}
