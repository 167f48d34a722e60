import OrreryCapture
import ProtocolKit
import Testing

@testable import OrreryRunners

/// What tells the failures of a test apart, and when it ran.
struct FailedTestTests {
  /// Each `|` ends a step of the runner, which takes a second; the first is number 1.
  private func failures(_ log: String) -> [TestResults.Failure] {
    var (output, unended): (TestLog, String) = (TestLog(), "")
    let moment = { (step: Int) -> OrreryCapture.Moment in
      OrreryCapture.Moment(event: step, time: Int64(step) * 1_000_000_000, serial: 1)
    }
    output.timeline = TestTimeline(from: moment(0))
    for (step, text) in log.split(separator: "|", omittingEmptySubsequences: false).enumerated() {
      output.timeline?.step(to: moment(step + 1))
      let lines: [Substring] = (unended + text).split(
        separator: "\n", omittingEmptySubsequences: false)
      for line in lines.dropLast() { output.add(String(line)) }
      unended = String(lines[lines.count - 1])
      output.timeline?.note(unended: unended.utf8.count)
    }
    return SuiteOutcome(of: output.results).failures
  }

  private static let teardown: String = """
    ==== ERRORS ====
    ___ ERROR at teardown of test_b ___
    >       db.close()
    E       OSError: gone
    a.py:8: OSError
    ERROR a.py::test_b - OSError: gone

    """

  @Test(
    arguments: [
      ("../a.py .|F|.|F [100%]\n====\nFAILED a.py::z\nFAILED a.py::b\n", [3...4, 1...2]),
      ("\u{1b}[32m.\u{1b}[0m||\u{1b}[31mF\u{1b}[0m|.\n====\nFAILED a.py::b\n", [1...3]),
      (".|.|E|.\n" + teardown, [1...3]),
      ("a.py::a |PASSED [ 50%]\na.py::b |FAILED [100%]\n|====\nFAILED a.py::b\n", [2...3]),
      (".|ERROR:root:x\n|E|hi\n.\n====\nERROR: b (a.T.b)\n", [1...3]),
      ("|.Ehi\nExpected\n|.Exception\n====\nERROR: b (a.T.b)\n", [2...2]),
      ("a (a.T.a) ... |ok\nb (a.T.b) ... |FAIL\n|====\nFAIL: b (a.T.b)\n", [2...3]),
      ("gw0 [2]\n|.|F\n====\nFAILED a.py::b\n", [0...3]),
      ("||||--- FAIL: A (1.50s)\n    --- FAIL: A/b (0.00s)\n|FAIL\n", [3...5, 3...5]),
      ("||||--- FAIL: A (0.50s)\nFAIL\ta\t3.5s\n", [1...5]),
      ("|ok 1 - a\n||not ok 2 - b\n|ok 3 - c\n", [2...4]),
      ("test a ... |ok\ntest b ... |FAILED\n", [2...3]),
      ("F|F\n====\nFAILED a.py::b\n", [nil]), ("|● a\n", [nil]),
    ] as [(String, [ClosedRange<Int>?])])
  func `the runner's output tells when a test ran`(log: String, steps: [ClosedRange<Int>?]) {
    let spans: [ClosedRange<Int>?] = failures(log).map { test in
      test.span.map { $0.lowerBound.event...$0.upperBound.event }
    }
    #expect(spans == steps)
  }

  @Test(arguments: [
    "___ test_b ___\n>   assert lost\nE   assert #\na.py:#: AssertionError\nFAILED a.py::test_b\n",
    "___ test_b ___\na.py:#: in test_b\n    lost()\n/lib/b.py:1: in f\n    g#()\nE   OSError: #\n"
      + "FAILED a.py::test_b\n",
    "ERROR: b (a.T.b)\nTraceback (most recent call last):\n  File \"/a.py\", line #, in test\n"
      + "    lost()\na.Gone: #\n",
    "--- FAIL: A (0.0#s)\n    a_test.go:#: lost an order, got #: #\n",
    "not ok 1 - a\n  error: 'lost order #'\n  name: 'TypeError'\n",
  ])
  func `a kind depends on the error, and not on values or lines`(log: String) {
    let kind = { (log: String, value: String) -> [String] in
      failures(log.replacing("#", with: value)).map(\.test.symptom)
    }
    #expect(kind(log, "1").count == 1 && kind(log, "1") == kind(log, "23"))
    #expect(kind(log, "1") != kind(log.replacing("lost", with: "late"), "1"))
  }

  @Test func `a fixture is named, unless the test has failed before it`() {
    #expect(
      failures(Self.teardown).map(\.test.detail) == [
        "failed the test a.py::test_b in a fixture's teardown: OSError: gone (a.py:8)"
      ])
    let own: String = "___ test_b ___\n>   assert x\nE   assert 0\na.py:3: AssertionError\n"
    #expect(
      failures(Self.teardown + own).map(\.test.symptom) == [
        "failed the test a.py::test_b with the error AssertionError at assert x"
      ])
  }

  @Test func `tests of one name keep their own errors`() {
    let log: String =
      "___ A.test_b ___\nE   KeyError: 1\na.py:1: x\n___ B.test_b ___\nE   OSError: 2\na.py:2: x\n"
      + "FAILED a.py::A::test_b\nFAILED a.py::B::test_b\n"
    #expect(failures(log).map(\.assertion?.message) == ["KeyError: 1", "OSError: 2"])
  }
}
