import OrreryCapture
import ProtocolKit
import Testing

@testable import OrreryRunners

struct HookRecordsTests {
  private static let banner: String = "=== test session starts ==="
  private static let start: String = "§started|0|overlapping"

  /// Reads lines of output, and records, which begin with `§` and have `|` between their fields.
  private static func outcome(of lines: [String], by runner: String = "pytest") -> SuiteOutcome {
    var log = TestLog()
    for line in lines {
      if line.hasPrefix("§") {
        log.add(record: "\(runner)\t7\t" + line.dropFirst().replacing("|", with: "\t") + "\n")
      } else {
        log.add(line)
      }
    }
    return SuiteOutcome(of: log.results)
  }

  @Test func `records name the tests whatever words the output has`() {
    var outcome = Self.outcome(of: [
      Self.banner, Self.start, "§began|0||t.py::b|/app/t.py:9", "§passed|0||t.py::b||||1500",
      "§began|0||t.py::a|/lib/t.py:4", "§failed|0||t.py::a|t.py:5|KeyError: 'x'|KeyError|20",
      "§ended|0",
      "t.py::b OK", "t.py::a BROKEN", "=== 1 failed, 1 passed in 0.01s ===",
    ])
    outcome.relateSources(to: "/app")
    #expect(outcome.summary == ["t.py::a failed", "t.py::b passed"])
    #expect(outcome.tests.inOrderOfLog.map(\.name) == ["t.py::b", "t.py::a"])
    #expect(outcome.tests.map(\.source) == [nil, SourceLine(9, of: "t.py")])
    #expect(outcome.tests.map(\.duration) == [20_000, 1_500_000])
    #expect(outcome.failures.map(\.test.errorClass) == ["KeyError"])
    #expect(outcome.failures.map(\.test.message) == ["KeyError: 'x' (t.py:5)"])
  }

  @Test func `a signature comes from the runner's report, as without a hook`() {
    let output = [
      "t.py::test_a FAILED [100%]", "=== FAILURES ===", "___ test_a ___", ">   assert f() == 2",
      "E   assert 1 == 2", "t.py:2: AssertionError", "=== short test summary info ===",
      "FAILED t.py::test_a - assert 1 == 2", "=== 1 failed in 0.01s ===",
    ]
    let records = [
      Self.start, "§began|0||t.py::test_a", "§failed|0||t.py::test_a||other words", "§ended|0",
    ]
    let symptoms = [[], records].map {
      Self.outcome(of: [Self.banner] + $0 + output).failures.map(\.test.symptom)
    }
    #expect(symptoms[0] == symptoms[1] && symptoms[0].first?.contains("at assert f() == 2") == true)
  }

  @Test func `a line that imitates a test is none`() {
    let outcome = Self.outcome(of: [
      Self.banner, Self.start, "§began|0||t.py::a", "t.py::a", "t.py::ghost PASSED",
      "§passed|0||t.py::a",
      "§ended|0", "=== 1 passed in 0.01s ===",
    ])
    #expect(outcome.summary == ["t.py::a passed"])
  }

  @Test(arguments: [("began", "passed_on_retry"), ("repeated", "failed")])
  func `a second start is a retry unless the hook knows better`(word: String, status: String) {
    let records = [
      Self.start, "§began|0||a", "§failed|0||a", "§\(word)|0||a", "§passed|0||a", "§ended|0",
    ]
    #expect(Self.outcome(of: records, by: "unittest").summary == ["a \(status)"])
  }

  @Test func `all tests that were running when the records end are unfinished`() {
    let records = [Self.start, "§began|0||a", "§began|0||b", "§began|0||c", "§passed|0||b"]
    #expect(Self.outcome(of: records).summary == ["a unfinished", "b passed", "c unfinished"])
  }

  @Test func `the output stands in if the hook has missed a run or an end`() {
    let run = { (name: String) in
      [Self.banner, "t.py::\(name) PASSED [100%]", "=== 1 passed in 0.01s ==="]
    }
    let records = [Self.start, "§began|0||t.py::a", "§passed|0||t.py::a", "§ended|0"]
    #expect(
      Self.outcome(of: records + run("a") + run("b")).summary == [
        "t.py::a passed", "t.py::b passed",
      ])
    #expect(Self.outcome(of: records.prefix(2) + run("a")).summary == ["t.py::a passed"])
  }

  @Test func `a runner that a test of another starts is part of that test`() {
    let inner = [Self.start, "§began|0||t.py::a", "§failed|0||t.py::a", "§ended|0"]
    let outcome = Self.outcome(
      of: ["=== RUN   TestA"] + inner + ["--- PASS: TestA (0.00s)", "PASS"])
    #expect(outcome.summary == ["TestA passed"])
  }

  @Test func `a hook's tests begin once, and the output of its runner says no more`() {
    var output = LiveOutput()
    let writes = [
      "\u{1e}pytest\t7\tstarted\t0\n", "t.py::a ", "\u{1e}pytest\t7\tbegan\t0\t\tt.py::a\n",
      "\u{1e}pytest\t7\tfailed\t0\t\tt.py::a\n",
    ]
    let boundaries = writes.flatMap { output.read(Array($0.utf8)) }
    #expect(boundaries == [.next("t.py::a"), .setsUp, .tearsDown])
  }

  @Test func `a comment of the hook marks the test that Bats has started again`() {
    let log = "1..2¶ok 1 a¶# \(RunnerHooks.retryOfBats)2¶ok 2 b"
    #expect(SuiteOutcome(reading: log).summary == ["a passed", "b passed_on_retry"])
  }

  @Test(arguments: [("pytest", 4), ("Shop", 3)])
  func `a report of JUnit gives a test's source`(suite: String, line: Int) {
    let report = "<testsuite name='\(suite)'><testcase name='a' file='t.x' line='3'/></testsuite>"
    #expect(
      SuiteOutcome(reading: "", reports: [report]).tests.map(\.source) == [
        SourceLine(line, of: "t.x")
      ])
  }
}
