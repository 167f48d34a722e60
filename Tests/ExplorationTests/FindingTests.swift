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
    #expect(new.signature != old.signature && new.isAmong([old.signature]))
    #expect(new.shows(old.property, by: old.kind) && !old.shows(old.property, by: new.kind))
    for name in ["ab", "a b", "a with the error 413"] {
      for other in [finding(ofTest: name), finding(ofTest: name, error: "KeyError")] {
        #expect(!other.shows(old.property, by: old.kind))
        #expect(!other.isAmong([old.signature, new.signature]))
      }
    }
  }

  @Test func `a known test stands only for itself among tests of its name`() {
    let signature = finding(ofTest: "a").signature
    let known = Finding.entries(forKnown: signature, test: "a", suite: "shop")
    for suite in ["shop", "bank"] {
      var test = FailedTest("a")
      (test.suite, test.qualifier) = (suite, suite)
      test.releasedSymptoms = [FailedTest("a").symptom]
      #expect(finding(of: test).isAmong(known) == (suite == "shop"))
      #expect(finding(of: test).isAmong([signature]))
    }
  }

  @Test(arguments: [
    ("a", "KeyError"), ("a with the error 413", nil), ("a with the error 413", "X"),
  ])
  func `a released finding gets its test back`(name: String, error: String?) {
    let stored = finding(ofTest: name, error: error)
    let read = ReleasedTestFinding(
      property: stored.property, kind: stored.kind, detail: stored.detail)
    #expect(read?.subject.test == stored.subject?.test && read?.subject.role == "client")
    #expect(read?.hasWrongFormerSignature == (name != "a"))
  }

  @Test func `a signature is F and eight hexadecimal digits, for ever the same`() {
    #expect(finding().signature.wholeMatch(of: /F-[0-9a-f]{8}/) != nil)
  }
}
