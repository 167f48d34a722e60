import ProtocolKit
import Testing

@testable import OrreryRunners

/// An excuse covers only the test whose own failure has it; `¶` ends a line.
struct ExcuseTests {
  private static let progress =
    "=== test session starts ===¶a.py::test_bad FAILED [ 50%]¶a.py::test_good PASSED [100%]¶"
  private static let report = "=== FAILURES ===¶___ test_bad ___¶E   assert 0¶"
  private static let summary = "=== short test summary info ===¶FAILED a.py::test_bad - assert 0¶"

  private func undecided(in log: String) -> [String] {
    let outcome = SuiteOutcome(reading: log, excuses: ["no Docker"])
    #expect(outcome.has(.failed))
    return outcome.tests.filter { $0.status == .undecided }.map(\.name)
  }

  @Test(arguments: [
    progress + report + summary + "SKIPPED [1] a.py:9: no Docker¶",
    progress + report + "=== warnings summary ===¶  UserWarning: no Docker¶" + summary,
    progress + "no Docker¶" + report + summary,
  ])
  func `what pytest says about other tests excuses no failure`(log: String) {
    #expect(undecided(in: log + "=== 1 failed, 1 passed in 0.10s ===") == [])
  }

  @Test func `a parallel test of Go owns the lines after its name`() {
    let log =
      "=== RUN   P¶=== PAUSE P¶=== RUN   Q¶=== PAUSE Q¶=== CONT  Q¶=== CONT  P¶    a_test.go:3: no Docker¶"
      + "--- FAIL: P (0.00s)¶--- FAIL: Q (0.00s)¶FAIL"
    #expect(undecided(in: log) == ["P"])
  }

  @Test func `a test of Rust owns its output before its panic`() {
    let log =
      "running 2 tests¶test a ... FAILED¶test b ... FAILED¶failures:¶---- a stdout ----¶"
      + "thread 'a' panicked at a.rs:1:1:¶x¶---- b stdout ----¶no Docker¶thread 'b' panicked at a.rs:2:1:¶y¶"
      + "failures:¶    a¶    b¶test result: FAILED. 0 passed; 2 failed; 0 ignored"
    #expect(undecided(in: log) == ["b"])
  }
}
