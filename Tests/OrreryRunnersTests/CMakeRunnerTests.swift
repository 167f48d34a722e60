import ProtocolKit
import Testing

@testable import OrreryRunners

/// The output of CTest 3.25 and GoogleTest 1.12, condensed.
struct CMakeRunnerTests {
  private static let start = """
    [==========] Running 3 tests from 1 test suite.
    [ RUN      ] Cart.Adds
    no newline[       OK ] Cart.Adds (0 ms)
    [ RUN      ] Cart.Odd/1

    """
  private static let program =
    start + """
      g.cc:8: Failure
      Value of: GetParam() % 2
      [  FAILED  ] Cart.Odd/1, where GetParam() = 2 (0 ms)
      [ RUN      ] Cart.Skips
      g.cc:5: Skipped
      no database
      [  SKIPPED ] Cart.Skips (0 ms)
      [ DISABLED ] Cart.DISABLED_Off
      [==========] 3 tests from 1 test suite ran. (0 ms total)
      [  PASSED  ] 1 test.
      [  SKIPPED ] 1 test, listed below:
      [  SKIPPED ] Cart.Skips
      [  FAILED  ] 1 test, listed below:
      [  FAILED  ] Cart.Odd/1, where GetParam() = 2
        YOU HAVE 1 DISABLED TEST

      """

  @Test(arguments: [
    program,
    "Repeating all tests (iteration 1) . . .¶\(program)Repeating all tests (iteration 2) . . .¶\(program)",
  ])
  func `each test of GoogleTest counts once`(log: String) {
    let outcome = SuiteOutcome(reading: log)
    #expect(
      outcome.summary == [
        "Cart.Adds passed", "Cart.DISABLED_Off skipped", "Cart.Odd/1 failed", "Cart.Skips skipped",
      ])
    #expect(outcome.count == TestCount(ran: 2, skipped: 2, failed: 1))
    #expect(outcome.tests.last?.message == "no database")
  }

  @Test func `a program of GoogleTest that crashes hides no later one`() {
    let next = "[==========] Running 1 test.¶[ RUN      ] B.c¶[       OK ] B.c¶[  PASSED  ] 1 test."
    #expect(
      SuiteOutcome(reading: Self.start + next).summary == [
        "B.c passed", "Cart.Adds passed", "Cart.Odd/1 unfinished",
      ])
  }

  @Test func `the brief output of GoogleTest counts its failures`() {
    let log =
      "[  FAILED  ] A.B (0 ms)¶[==========] 3 tests from 1 test suite ran.¶[  PASSED  ] 2 tests."
    #expect(SuiteOutcome(reading: log).summary == ["A.B failed", "2 passed"])
  }

  @Test func `what CTest quotes does not count`() {
    let log = """
      Test project /shop/build
          Start 1: with space
      1/7 Test #1: with space .......................   Passed    0.00 sec
          Start 2: unit
      2/7 Test #2: unit .............................***Failed    0.01 sec
      \(Self.program)
      Test project /shop/inner
          Start 1: inner
      1/1 Test #1: inner ............................   Passed    0.00 sec
      100% tests passed, 0 tests failed out of 1
          Start 3: crashes
      3/7 Test #3: crashes ..........................***Exception: SegFault  0.00 sec
      \(Self.start)
          Start 4: missing
      4/7 Test #4: missing ..........................***Not Run   0.00 sec
          Start 5: skips
      5/7 Test #5: skips ............................***Skipped   0.01 sec
          Start 6: off
      6/7 Test #6: off ..............................***Not Run (Disabled)   0.00 sec
          Start 7: races
      7/7 Test #7: races ............................***Timeout   0.20 sec
          Start 7: races
          Test #7: races ............................   Passed    0.00 sec
      50% tests passed, 3 tests failed out of 6
      """
    let outcome = SuiteOutcome(reading: log)
    #expect(
      outcome.summary == [
        "crashes failed", "missing failed", "off skipped", "races passed_on_retry", "skips skipped",
        "unit failed", "with space passed",
      ])
    #expect(outcome.count == TestCount(ran: 5, skipped: 2, failed: 3, retried: 1))
    #expect(outcome.tests.first?.message == "Exception: SegFault")
  }

  @Test func `CTest may hang in a test, or find none`() {
    let log = "Test project /b¶Start 1: a¶Start 2: b¶1/2 Test #2: b ...   Passed    0.00 sec"
    #expect(SuiteOutcome(reading: log).summary == ["a unfinished", "b passed"])
    #expect(SuiteOutcome(reading: "Test project /b¶No tests were found!!!").count == TestCount())
  }
}
