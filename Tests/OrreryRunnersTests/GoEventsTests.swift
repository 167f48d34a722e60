import ProtocolKit
import Testing

@testable import OrreryRunners

struct GoEventsTests {
  private func output(_ package: String, _ text: String) -> String {
    #"{"Time":"t","Action":"output","Package":"\#(package)","Output":"\#(text)\n"}"#
  }

  private func end(_ package: String, _ action: String) -> String {
    #"{"Time":"t","Action":"\#(action)","Package":"\#(package)","Elapsed":0.1}"#
  }

  @Test func `the mixed events of packages give each test its own outcome`() {
    let lines = [
      output("m", "=== RUN   A"), output("n", "=== RUN   A"), "FAIL\to [build failed]",
      output("m", #"    a_test.go:3: got \u003c1\u003e"#), output("n", "--- PASS: A (0.00s)"),
      output("m", "--- FAIL: A (0.00s)"), output("n", "=== RUN   B"), output("m", "FAIL"),
      output("m", #"FAIL\tm\t0.1s"#), end("m", "fail"), output("n", #"FAIL\tn\t0.1s"#),
      end("n", "fail"),
    ]
    let outcome = SuiteOutcome(reading: lines.joined(separator: "¶"))
    #expect(
      outcome.summary == [
        "the package o, which could not be built failed", "m.A failed", "n.A passed",
        "n.B unfinished",
      ])
    #expect(outcome.tests[1].message == "got <1>")
  }

  @Test func `cached events are no evidence`() {
    let texts = ["=== RUN   A", "--- PASS: A (0.00s)", "PASS", #"ok  \tm\t(cached)"#]
    let outcome = SuiteOutcome(reading: texts.map { output("m", $0) }.joined(separator: "¶"))
    #expect(outcome.tests.isEmpty && outcome.log.cachedSuites == ["m"])
  }
}
