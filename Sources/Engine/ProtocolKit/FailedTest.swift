/// A test of an external test program that has failed, with what its runner said about the failure.
package struct FailedTest: Codable, Hashable, Sendable {
  /// What makes the failure of an ordinary test, which assumes healthy servers, a finding in a run with faults.
  package enum Verdict: String, Codable, Hashable, Sendable {
    /// The test failed after a fault, and no error explains that.
    case wrongAnswer = "wrong_answer"
    /// The test passed, but its writes differ from those without faults, as when one was applied twice.
    case wrongWrite = "wrong_write"
    /// The test failed against healthy servers, since a program has not recovered from a fault.
    case afterHeal = "after_heal"
  }

  /// The words that precede the test's name in a finding.
  package static let namePrefix: String = "failed the test "
  /// The words that separate the test's name from its error in the `kind` of a finding.
  package static let errorPrefix: String = " with the error "
  /// The words that end the `kind` of a finding whose test failed after the heal.
  package static let afterHeal: String = " after the heal"
  /// The `error` of a test that began and did not end, if its runner has reported no other.
  package static let unfinishedError: String = "\"did not end\""

  /// The test's name as its runner prints it.
  package let name: String
  /// The package, file or enclosing group of the test, if the runner prints one apart from the name.
  package var suite: String?
  /// The test's number among the tests with the same name and suite, counted from 1.
  package var occurrence: Int = 1
  /// The suite or number that tells this test from others with its name; nil if the run has no others.
  package var qualifier: String?
  /// The type and first words of the error, without the values and line numbers that differ between seeds.
  package var error: String?
  /// The whole message of the failed assertion, with its file and line.
  package var message: String?
  /// The class of the exception, as its runner's hook has reported it; nil without a hook.
  package var errorClass: String?
  /// The innermost line of the user's code in the failure's report.
  package var place: SourceLine?
  /// `setup` or `teardown`, if a fixture failed and not the test itself.
  package var fixturePhase: String?
  /// Whether one of its subtests failed, which in Go fails this test too.
  package var hasFailedSubtest: Bool = false
  /// The test's case in the JUnit report of the same run; nil without such a case.
  package var reportName: TestName?
  /// Whether the test failed, passed on a retry, or began and did not end.
  package var status: TestResult.Status = .failed
  /// Nil unless the test is an ordinary one, and a fault or the heal came before its failure.
  package var verdict: Verdict?
  /// True if an earlier test of the run has failed under a fault, and may have left data behind; otherwise nil.
  package var followsInterruption: Bool?
  /// The number of tests that this stands for, if a run has more failures than get a finding of their own.
  package var furtherTests: Int?
  /// The features that Orrery refused while it ran; nil if its program met none, or if it is unknown when it ran.
  package var refusals: [String]?

  package init(_ name: String) { self.name = name }

  /// The name with its qualifier, which no other test of the run has.
  package var fullName: String { qualifier.map { "\(name) (\($0))" } ?? name }

  /// The name that the test has in the results of a run without a JUnit report.
  ///
  /// Unlike `fullName`, it stays the same if a run ends before it has reached the test's namesakes.
  package var logName: TestName {
    TestName(occurrence > 1 ? "\(name) (\(occurrence))" : name, in: suite ?? "")
  }

  /// Whether a result of the same run is that of this test.
  package func isSubject(of result: TestResult) -> Bool { result.id == reportName ?? logName }

  /// The failure as a predicate that is the same for every seed; signatures are computed from it.
  package var symptom: String {
    symptomWithoutError + (error.map { Self.errorPrefix + $0 + fixtureWords } ?? "") + healWords
  }

  /// The words with which the symptom and the detail of any failure of this test begin.
  package var symptomWithoutError: String { Self.namePrefix + fullName }

  /// The failure in this run as a predicate, with the assertion's values.
  package var detail: String { symptomWithoutError + circumstances }

  /// The part of `detail` after the name: how the test ended, the fixture that failed, and the message.
  package var circumstances: String {
    let course: String =
      status == .unfinished
      ? ", which began and did not end"
      : status == .passedOnRetry ? ", which passed on a retry" : ""
    return fixtureWords + healWords + course + (message.map { ": \($0)" } ?? "")
  }

  /// How the test ended, as a predicate such as `failed, and passed on a retry`.
  package var course: String {
    guard status != .unfinished else { return "began and did not end" }
    return "failed" + (fixturePhase.map { " in the \($0) of a fixture" } ?? "") + healWords
      + (status == .passedOnRetry ? ", and passed on a retry" : "")
  }

  private var healWords: String { verdict == .afterHeal ? Self.afterHeal : "" }
  /// The words that follow the error if a fixture has failed.
  package var fixtureWords: String { fixturePhase.map { " in a fixture's \($0)" } ?? "" }
}
