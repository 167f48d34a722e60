import ProtocolKit
import Testing

@testable import OrreryRunners

/// The output of XCTest and Swift Testing 6.3, condensed.
struct SwiftRunnerTests {
  private static let start = """
    Test Suite 'All tests' started at 2026-01-01 00:00:00.298
    Test Suite 'debug.xctest' started at 2026-01-01 00:00:00.325
    Test Suite 'Cart' started at 2026-01-01 00:00:00.325
    Test Case 'Cart.testAdds' started at 2026-01-01 00:00:00.325
    not ok 1 - printed
    no newlineTest Case 'Cart.testAdds' passed (0.001 seconds)

    """
  private static let xctest =
    start + """
      Test Case 'Cart.testFails' started at 2026-01-01 00:00:00.328
      /shop/X.swift:5: error: Cart.testFails : XCTAssertEqual failed: ("1") is not equal to ("2")
      /shop/X.swift:5: error: Cart.testFails : failed - second
      Test Case 'Cart.testFails' failed (0.0 seconds)
      Test Case 'Cart.testSkips' started at 2026-01-01 00:00:00.328
      /shop/X.swift:7: Cart.testSkips : Test skipped - no database
      Test Case 'Cart.testSkips' skipped (0.0 seconds)
      Test Suite 'Cart' failed at 2026-01-01 00:00:00.431
      \t Executed 3 tests, with 1 test skipped and 2 failures (0 unexpected) in 0.104 (0.104) seconds
      Test Suite 'All tests' failed at 2026-01-01 00:00:00.431
      \t Executed 3 tests, with 1 test skipped and 2 failures (0 unexpected) in 0.106 (0.106) seconds

      """
  private static let noSwiftTesting =
    "◇ Test run started.¶✔ Test run with 0 tests in 0 suites passed after 0.001 seconds."

  @Test func `XCTest counts tests, and not assertions`() {
    let outcome = SuiteOutcome(reading: Self.xctest + Self.noSwiftTesting)
    #expect(
      outcome.summary == [
        "Cart.testAdds passed", "Cart.testFails failed", "Cart.testSkips skipped",
      ])
    #expect(outcome.count == TestCount(ran: 2, skipped: 1, failed: 1))
    #expect(outcome.skipReason == "no database")
    #expect(
      outcome.failures.map(\.test.message) == [
        #"XCTAssertEqual failed: ("1") is not equal to ("2") (X.swift:5)"#
      ])
  }

  @Test func `a crash ends the test of XCTest that had begun, or else its class`() {
    let crash = "Test Case 'Cart.testZ' started at 0¶Shop/X.swift:12: Fatal error: gone¶"
    let outcome = SuiteOutcome(reading: Self.start + crash + Self.noSwiftTesting)
    #expect(outcome.summary == ["Cart.testAdds passed", "Cart.testZ unfinished"])
    #expect(outcome.failures.map(\.test.message) == ["Fatal error: gone (X.swift:12)"])
    #expect(
      SuiteOutcome(reading: Self.start).summary == ["Cart unfinished", "Cart.testAdds passed"])
  }

  @Test func `the programs of parallel tests may mix their lines`() {
    let (begin, end) = (
      "Test Suite 'Selected tests' started at 0¶",
      "Test Suite 'Selected tests' passed at 0¶Executed 1 test, with 0 failures¶"
    )
    let log =
      "\(begin)\(begin)Test Case 'A.a' started at 0¶Test Case 'A.b' started at 0¶"
      + "Test Case 'A.b' passed (0.0 seconds)¶\(end)Test Case 'A.a' passed (0.0 seconds)¶\(end)"
    #expect(SuiteOutcome(reading: log).summary == ["A.a passed", "A.b passed"])
    let ofSwiftPM = "[1/2] Testing Shop.A/a¶[2/2] Testing Shop.A/b¶" + Self.noSwiftTesting
    #expect(SuiteOutcome(reading: ofSwiftPM).summary == ["2 passed"])
  }

  @Test(arguments: [
    noSwiftTesting, "✔ Test run with 0 tests passed after 0.001 seconds.",
    "Test Suite 'Selected tests' passed at 0¶\t Executed 0 tests, with 0 failures (0 unexpected)",
  ])
  func `an empty suite has a count of zero`(log: String) {
    #expect(SuiteOutcome(reading: log).count == TestCount())
  }

  @Test func `the usual lines of Swift Testing give each test an outcome`() {
    let log = """
      ◇ Test run started.
      ➜ Suite Off skipped: "whole suite"
      ➜ Test off() skipped: "no database"
      ◇ Test sizes(n:) started.
      ◇ Test case passing 1 argument n → 2 to sizes(n:) started.
      ✘ Test sizes(n:) recorded an issue with 1 argument n → 2 at S.swift:12:52: Expectation failed: (n → 2) != 2
      ✘ Test sizes(n:) with 3 test cases failed after 0.001 seconds with 1 issue.
      ◇ Test "it failed after a while" (aka 'named()') started.
      ◇ Test known() started.
      ━ Test known() recorded a known issue at S.swift:15:50: Expectation failed: Bool(false)
      ━ Test known() passed after 0.001 seconds with 1 known issue.
      no newline✔ Test "it failed after a while" (aka 'named()') passed after 0.020 seconds.
      ✘ Test run with 4 tests in 2 suites failed after 0.038 seconds with 2 issues (including 1 known issue).
      """
    let outcome = SuiteOutcome(reading: log)
    #expect(
      outcome.summary == [
        "it failed after a while passed", "known() skipped", "off() skipped", "sizes(n:) failed",
      ])
    #expect(
      outcome.failures.map(\.test.message) == ["Expectation failed: (n → 2) != 2 (S.swift:12)"])
  }

  private static let namesakes = """
    ◇ Test run started.
    ◇ Test Shop.A/adds()/S.swift:7:4 started.
    ◇ Test Shop.B/adds()/S.swift:17:4 started.
    ◇ Test Shop.B/`it started. or not`()/S.swift:27:4 started.
    ✔ Test Shop.A/adds()/S.swift:7:4 passed after 0.015 seconds.

    """

  @Test func `an exit leaves all running tests unfinished, and a trap only its own`() {
    #expect(
      SuiteOutcome(reading: Self.namesakes).summary == [
        "Shop.A/adds() passed", "Shop.B/`it started. or not`() unfinished",
        "Shop.B/adds() unfinished",
      ])
    #expect(
      SuiteOutcome(reading: Self.namesakes + "Shop/S.swift:19: Fatal error: gone").summary == [
        "Shop.A/adds() passed", "Shop.B/adds() unfinished",
      ])
  }

  @Test func `both libraries may crash in one run`() {
    let log =
      Self.start + "Test Case 'Cart.testZ' started at 0¶" + Self.namesakes
      + "Shop/S.swift:19: Fatal error: gone"
    let failures = SuiteOutcome(reading: log).failures.map(\.test)
    #expect(failures.map(\.name) == ["Cart.testZ", "Shop.B/adds()"])
    #expect(failures.map(\.message) == [nil, "Fatal error: gone (S.swift:19)"])
  }

  @Test func `the options are divided between the build and the run`() {
    let options = SwiftTestOptions([
      "-c", "release", "--filter=Cart", "--skip", "list", "-Xswiftc", "--parallel", "--skip-build",
      "--xunit-output", "a.xml", "--disable-xctest", "--no-parallel", "--sanitize=thread",
    ])
    #expect(
      options.ofBuild == [
        "-c", "release", "-Xswiftc", "--parallel", "--sanitize=thread", "-Xswiftc",
        "-enable-testing",
      ])
    #expect(options.ofSwiftTesting == ["--filter", "Cart", "--skip", "list", "--no-parallel"])
    #expect(options.runsTests && !options.isParallel && options.isEnabled("xctest") == false)
    #expect(RunnerCommands.runner(of: ["swift", "test", "list"]) == nil)
  }
}
