import ProtocolKit
import Testing

@testable import OrreryRunners

/// TAP, Bats and Perl's prove give each test one outcome; `¶` ends a line.
struct TAPTests {
  @Test(arguments: [
    (
      "1..5¶ok 1 - a¶ok 2¶ok 3 # skip no db¶not ok 4 - b # Todo soon¶not ok 5 - c \\# todo",
      ["2 passed", "3 skipped", "a passed", "b skipped", "c \\# todo failed"]
    ),
    ("1..3¶ok¶not ok¶ok - a", ["a passed", "1 passed", "1 failed"]),
    ("1..3¶ok 1 - a¶not ok 2 - b", ["(unnamed) unfinished", "a passed", "b failed"]),
    ("TAP version 13¶ok 1 - a", ["(unnamed) unfinished", "a passed"]),
    ("1..3¶ok 1 - a¶Bail out! no database", ["Bail out! failed", "a passed"]),
    ("1..3¶not ok 1 - a¶Bail out!", ["a failed"]),
    ("1..2¶ok 1 adds in 17ms¶not ok 2 pays in 2ms", ["adds passed", "pays failed"]),
    (
      "1..3¶ok 1 adds¶ok 3 next¶# bats warning: Executed 2 instead of expected 3 tests",
      ["(unnamed) unfinished", "adds passed", "next passed"]
    ),
    ("# Subtest: A¶    not ok 1 - a¶    1..1¶not ok 1 - A¶1..1", ["A.a failed"]),
    ("# Subtest: A¶    not ok 1 - a¶    1..1¶not ok 1 - A # Todo¶1..1", ["A.a skipped"]),
    ("# Subtest: A¶    ok 1 - a¶    1..2¶not ok 1 - A¶1..1", ["A failed", "A.a passed"]),
    ("not ok 1 - a¶.¶------¶Ran 1 test in 0.001s¶OK", ["a failed"]),
    ("ok then", []), ("1..10", []),
  ])
  func `TAP gives each test one outcome`(log: String, expected: [String]) {
    #expect(SuiteOutcome(reading: log).summary.sorted() == expected.sorted())
  }

  @Test func `a plan's totals count its failures`() {
    let outcome = SuiteOutcome(reading: "1..2¶not ok 1 - a¶ok 2 - b # SKIP no db")
    #expect(outcome.count == TestCount(ran: 1, skipped: 1, failed: 1) && outcome.countsFailure)
    #expect(outcome.skipReason == "no db")
  }

  @Test func `thousands of tests with one name stay apart`() {
    let lines = (1...3_000).map { "ok \($0) - should be equal" }
    let outcome = SuiteOutcome(reading: lines.joined(separator: "¶") + "¶1..3000")
    #expect(outcome.tests.count == 3_000 && outcome.count == TestCount(ran: 3_000))
  }

  /// The output of prove, in which the lines after `+` appear only with `-v`.
  private static let prove = """
    t/a.t .. @
    +ok 1 - adds
    +ok 2 # skip no db
    +1..2
    +ok
    #   Failed test 'breaks'
    #   at t/b.t line 1.
    #          got: '1'
    #     expected: '2'
    #   Failed test at t/b.t line 2.
    # Looks like you failed 2 tests of 3.
    t/b.t ..
    +1..3
    +ok 1 - adds
    +not ok 2 - breaks
    +not ok 3
    Dubious, test returned 2 (wstat 512, 0x200)
    Failed 2/3 subtests
    boom at t/c.t line 1.
    # Looks like your test exited with 255 just after 1.
    t/c.t ..
    +1..3
    +ok 1 - adds
    Dubious, test returned 255 (wstat 65280, 0xff00)
    Failed 2/3 subtests
    t/d.t .. skipped: no db
    Test Summary Report
    -------------------
    t/b.t (Wstat: 512 (exited 2) Tests: 3 Failed: 2)
      Failed tests:  2-3
      Non-zero exit status: 2
    t/c.t (Wstat: 65280 (exited 255) Tests: 1 Failed: 0)
      Non-zero exit status: 255
      Parse errors: Bad plan.  You planned 3 tests but ran 1.
    Files=4, Tests=6,  1 wallclock secs ( 0.04 usr  0.00 sys +  0.34 cusr  0.07 csys =  0.45 CPU)
    Result: FAIL
    """

  @Test func `prove names its failures in the same way with and without its tests' TAP`() {
    let lines = Self.prove.split(separator: "\n")
    let verbose = SuiteOutcome(
      reading: lines.map { $0.trimmingPrefix("+") }.joined(separator: "¶").replacing("@", with: ""))
    let quiet = SuiteOutcome(
      reading: lines.filter { !$0.hasPrefix("+") }.joined(separator: "¶").replacing("@", with: "ok")
    )
    let common = ["t/b.t.3 failed", "t/b.t.breaks failed", "t/c.t unfinished", "t/d.t skipped"]
    let others = ["t/a.t.2 skipped", "t/a.t.adds passed", "t/b.t.adds passed", "t/c.t.adds passed"]
    #expect(verbose.summary.sorted() == (common + others).sorted())
    #expect(quiet.summary.sorted() == ["4 passed"] + common)
    for outcome in [verbose, quiet] {
      #expect(outcome.failures[1].test.symptom == #"failed the test breaks with the error "got""#)
      #expect(outcome.failures[1].test.message == "got: '1', expected: '2' (t/b.t:1)")
      #expect(outcome.failures[2].test.message?.hasPrefix("boom at t/c.t line 1.") == true)
    }
  }

  @Test func `a prove that does not end has an unfinished test`() {
    #expect(SuiteOutcome(reading: "t/a.t .. ok").summary == ["(unnamed) unfinished"])
    #expect(SuiteOutcome(reading: "cc main.c ... ok¶main.c ... ok").summary == [])
  }

  @Test(arguments: ["5 tests, 2 failures, 1 skipped", "5 tests, 2 passed, 2 failed, 1 skipped"])
  func `a plain summary counts its failures`(log: String) {
    #expect(SuiteOutcome(reading: log).summary == ["2 passed", "2 failed", "1 skipped"])
  }
}
