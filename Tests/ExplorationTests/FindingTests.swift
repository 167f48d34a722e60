import ProtocolKit
import Testing

@testable import Exploration

@Suite struct FindingTests {
  private func finding(
    scenario: String = "a", property: String = "p", kind: String = "k", detail: String = "d",
    seed: UInt64 = 1
  ) -> Finding {
    Finding(scenario: scenario, property: property, kind: kind, detail: detail, seed: seed)
  }

  @Test func `seeds and details do not change a signature`() {
    #expect(finding().signature == finding(detail: "other", seed: 99).signature)
  }

  @Test func `scenario, property and kind each change a signature`() {
    let signatures = [
      finding(), finding(scenario: "b"), finding(property: "q"), finding(kind: "l"),
    ].map(\.signature)
    for (position, signature) in signatures.enumerated() {
      #expect(!signatures[..<position].contains(signature))
    }
  }

  private func finding(of test: FailedTest) -> Finding {
    var subject = FindingSubject(role: "client", clauses: ["n1 \(test.detail)"])
    subject.test = test
    return Finding(
      scenario: "a", property: "test-passes", kind: subject.kind(of: test.symptom),
      detail: subject.detail, seed: 1, breach: nil, subject: subject)
  }

  private func finding(ofTest name: String, error: String? = nil) -> Finding {
    var test = FailedTest(name)
    test.error = error
    return finding(of: test)
  }

  @Test func `a failed test without its error stands for each failure of that test alone`() {
    let (old, new) = (finding(ofTest: "a"), finding(ofTest: "a", error: "KeyError"))
    #expect(new.signature != old.signature && new.isNamed(by: old.signature, in: "a"))
    #expect(new.shows(old.property, by: old.kind) && !old.shows(old.property, by: new.kind))
    for name in ["ab", "a b", "a with the error 413"] {
      for other in [finding(ofTest: name), finding(ofTest: name, error: "KeyError")] {
        #expect(!other.shows(old.property, by: old.kind))
        #expect(![old, new].contains { other.isNamed(by: $0.signature, in: "a") })
      }
    }
  }

  @Test(arguments: [
    (FailedTest.unfinishedError, "\"panic lost\"", true),
    ("Expected \"true\"", "\"Value of x\"", true),
    ("\"Fatal error\"", "\"Fatal error gone\"", true), ("Expected \"true\"", "KeyError", false),
    ("KeyError", "KeyError", true), ("KeyError", "OSError", false),
  ])
  func `the kind in a released capsule stands for its error alone`(
    stored: String, error: String, isSame: Bool
  ) {
    var test = FailedTest("a")
    (test.error, test.qualifier, test.status) = (error, "shop", .unfinished)
    let kind = finding(ofTest: "a", error: stored).kind
    #expect(finding(of: test).shows("test-passes", by: kind) == isSame)
  }

  @Test(arguments: [nil, FailedTest.unfinishedError, "AssertionError at assert x"])
  func `a stored test gets the error of its message, unless it has a better one`(stored: String?) {
    var test = FailedTest("a")
    (test.error, test.message, test.status) = (stored, "lost 7", .unfinished)
    let migrated = finding(of: test).migrated(in: "a") { String($0.prefix(4)) }
    if stored?.hasPrefix("Assertion") != true { test.error = "lost" }
    #expect(migrated.signature == finding(of: test).signature && migrated.subject?.test == test)
  }

  @Test(arguments: [
    ", and exited with code 1, at event 3, 0.000 ms", ", at 12.000 ms. A remark", "",
  ])
  func `a released finding gets its circumstances back`(sequel: String) {
    var test = FailedTest("a: b")
    (test.error, test.message, test.status) = ("KeyError", "KeyError: 1, at most", .passedOnRetry)
    (test.fixturePhase, test.verdict) = ("setup", .afterHeal)
    let stored = finding(of: test)
    let read = ReleasedTestFinding(
      property: stored.property, kind: stored.kind, detail: stored.detail + sequel)
    #expect(read?.test == test)
  }

  @Test(arguments: [
    ("a", "KeyError"), ("a with the error 413", nil), ("a with the error 413", "X"),
  ])
  func `a released finding gets its test back`(name: String, error: String?) {
    let stored = finding(ofTest: name, error: error)
    let read = ReleasedTestFinding(
      property: stored.property, kind: stored.kind, detail: stored.detail)
    #expect(read?.subject.test == stored.subject?.test && read?.subject.role == "client")
  }

  @Test func `a signature is F and eight hexadecimal digits, for ever the same`() {
    #expect(finding().signature.wholeMatch(of: /F-[0-9a-f]{8}/) != nil)
  }
}
