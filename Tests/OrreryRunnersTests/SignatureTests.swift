import ProtocolKit
import Testing

@testable import OrreryRunners

/// In every runner, a signature depends on a test's error and on nothing that differs between seeds.
struct SignatureTests {
  /// Logs with one failed test; `@` stands for the message of its error, `§` for a number, and `¶` ends a line.
  static let logs: [(runner: any (Runner & SendableMetatype).Type, log: String)] = [
    (
      Pytest.self,
      "=== test session starts ===¶===== FAILURES =====¶______ test_a ______¶E   OSError: @¶a.py:§: OSError¶"
        + "=== short test summary info ===¶FAILED a.py::test_a¶=== 1 failed in 0.§s ==="
    ),
    (
      Unittest.self,
      "E¶======¶ERROR: test_a (a.T.test_a)¶------¶Traceback (most recent call last):¶OSError: @¶------¶"
        + "Ran 1 test in 0.§s¶FAILED (errors=1)"
    ),
    (GoTest.self, "=== RUN   TestA¶    a_test.go:§: @¶--- FAIL: TestA (0.§s)¶FAIL"),
    (
      GoTest.self,
      "=== RUN   TestA¶--- FAIL: TestA (0.§s)¶panic: runtime error: @ [recovered]¶\tpanic: @¶"
        + "goroutine § [running]:¶shop.TestA(0xc§)¶\t/shop/a_test.go:§ +0x§¶FAIL\tshop\t0.§s"
    ),
    (GoTest.self, "=== RUN   TestA¶2026/01/01 00:00:§ @¶exit status 1¶FAIL\tshop\t0.§s"),
    (GoTest.self, "=== RUN   TestA¶panic: @¶goroutine § [running]:¶shop.f()¶FAIL\tshop\t0.§s"),
    (
      GoEvents.self,
      ["=== RUN   TestA", "    a_test.go:§: @", "--- FAIL: TestA (0.§s)"].map {
        #"{"Time":"§","Action":"output","Package":"m","Output":"\#($0)\n"}"#
      }.joined(separator: "¶")
    ),
    (
      CargoTest.self,
      "running 1 test¶test a ... FAILED¶failures:¶---- a stdout ----¶thread 'a' panicked at src/lib.rs:§:5:¶@¶"
        + "failures:¶    a¶test result: FAILED. 0 passed; 1 failed; 0 ignored"
    ),
    (
      Nextest.self,
      "    Starting 1 test across 1 binary¶        FAIL [   0.§s] shop a¶  stderr ───¶"
        + "    thread 'a' panicked at src/lib.rs:§:5:¶    @¶     Summary [   0.§s] 1 test run: 0 passed, 1 failed"
    ),
    (GoogleTest.self, googleTest),
    (
      GoogleTest.self, googleTest.replacing("@", with: "Value of: @¶  Actual: false¶Expected: true")
    ),
    (CTest.self, ctest(quoting: googleTest)),
    (CTest.self, ctest(quoting: "starting¶@")),
    (
      DotNetTest.self,
      "Test run for /a/T.dll¶  Failed T.B [§ ms]¶  Error Message:¶   System.Exception : @¶  Stack Trace:¶"
        + "Failed!  - Failed:     1, Passed:     0, Skipped:     0, Total:     1, Duration: § ms"
    ),
    (
      Maven.self,
      "[INFO]  T E S T S¶[ERROR] a.T.b -- Time elapsed: § s <<< FAILURE!¶java.lang.AssertionError: @¶"
        + "\tat a.T.b(T.java:§)¶[ERROR] Tests run: 1, Failures: 1"
    ),
    (
      Gradle.self,
      "> Task :test¶T > b() FAILED¶    java.lang.AssertionError: @¶        at a.T.b(T.java:§)¶BUILD FAILED in §s"
    ),
    (
      JUnitConsole.self,
      "JUnit version 4¶There was 1 failure:¶1) b(a.T)¶java.lang.AssertionError: @¶Tests run: 1,  Failures: 1"
    ),
    (TAP.self, "1..1¶not ok 1 - a¶  ---¶  duration_ms: §¶  error: '@'¶  ..."),
    (TAP.self, "1..1¶not ok 1 - a¶  ---¶  message: '@'¶  ..."),
    (TAP.self, "1..1¶Bail out! @"),
    (
      NodeTest.self,
      "✖ a (§ms)¶ℹ tests 1¶ℹ duration_ms §¶✖ failing tests:¶✖ a (§ms)¶  Error: @¶      at a.js:§:1"
    ),
    (Jest.self, "FAIL a.test.js¶  ● a › b¶    TypeError: @¶Tests: 1 failed, 1 total"),
    (Jest.self, "FAIL a.test.js¶  ● a › b¶    @¶      at a.test.js:§:1¶Tests: 1 failed, 1 total"),
    (Vitest.self, "RUN  v1.0¶⎯⎯ Failed Tests 1 ⎯⎯¶FAIL  a.js > b¶Error: @¶Tests  1 failed (1)"),
    (Mocha.self, "  1) a¶  0 passing (§ms)¶  1 failing¶  1) a:¶     Error: @¶      at a.js:§:1"),
    (
      RSpec.self,
      "Failures:¶  1) a¶     Failure/Error: expect(Cart.new(tea, cups).total(with, tax)).to be_positive¶"
        + "     KeyError:¶       @¶     # ./a_spec.rb:§:in `block'¶1 example, 1 failure¶rspec ./a_spec.rb:§ # a"
    ),
    (
      ListenerOutput.self,
      "[orrery] started\t0¶[orrery] began\t1\ta.rb\tx¶[orrery] failed\t1\ta.rb\tx\ta.rb:§\t@¶[orrery] ended\t0"
    ),
    (
      PHPUnit.self,
      "PHPUnit 9.6.7 by Sebastian Bergmann and contributors.¶E   1 / 1 (100%)¶There was 1 error:¶1) A::testA¶"
        + "RuntimeException: @¶/a.php:§¶Tests: 1, Assertions: 0, Errors: 1."
    ),
    (
      Prove.self,
      "@¶t/c.t ..¶Dubious, test returned 255 (wstat 65280, 0xff00)¶No subtests run¶Test Summary Report¶"
        + "t/c.t (Wstat: 65280 (exited 255) Tests: 0 Failed: 0)¶  Non-zero exit status: 255¶"
        + "Files=1, Tests=0,  § wallclock secs¶Result: FAIL"
    ),
    (
      Prove.self,
      "#   Failed test 'a'¶#   at t/b.t line §.¶# @¶t/b.t ..¶1..1¶not ok 1 - a¶Failed 1/1 subtests¶"
        + "Test Summary Report¶t/b.t (Wstat: 256 (exited 1) Tests: 1 Failed: 1)¶  Failed test:  1¶"
        + "Files=1, Tests=1,  § wallclock secs¶Result: FAIL"
    ),
    (
      Minitest.self,
      "Run options: --seed §¶F¶Finished in 0.§s, 5 runs/s, 3 assertions/s.¶  1) Failure:¶A#test_a [a_test.rb:§]:¶@¶"
        + "1 runs, 1 assertions, 1 failures, 0 errors, 0 skips"
    ),
    (
      TestUnit.self,
      "Loaded suite t¶Started¶F¶=====¶Failure: test_b(T)¶t.rb:§:in `test_b'¶@¶=====¶"
        + "1 tests, 1 assertions, 1 failures, 0 errors, 0 pendings, 0 omissions, 0 notifications"
    ),
    (
      XCTest.self,
      xctest + "/X.swift:§: error: C.a : failed - @¶Test Case 'C.a' failed (0.§ seconds)"
    ),
    (XCTest.self, xctest + "Shop/X.swift:§: Fatal error: @"),
    (
      SwiftTesting.self,
      "◇ Test run started.¶◇ Test a() started.¶✘ Test a() recorded an issue at S.swift:§:5: Caught error: @¶"
        + "✘ Test a() failed after 0.§ seconds with 1 issue.¶✘ Test run with 1 test failed after 0.§ seconds."
    ),
  ]

  private static let googleTest =
    "[==========] Running 1 test.¶[ RUN      ] A.B¶g.cc:§: Failure¶@¶[  FAILED  ] A.B (§ ms)¶[  PASSED  ] 0 tests."
  private static let xctest = "Test Suite 'All tests' started at §¶Test Case 'C.a' started at §¶"

  private static func ctest(quoting output: String) -> String {
    "Test project /b¶    Start 1: a¶1/1 Test #1: a ....***Failed    0.§ sec¶\(output)¶"
      + "0% tests passed, 1 tests failed out of 1"
  }

  /// Pairs of one error as two seeds show it, with other values, addresses, times or temporary paths.
  static let errors: [(String, String)] = [
    ("lost order 7, got tea", "lost order 12, got cups"),
    ("bad pointer 0x7f3a at 12:00:01.5", "bad pointer 0xdead at 23:59:59.25"),
    ("cannot open /tmp/qWxZab/db", "cannot open /tmp/.tmpLm4nop/db"),
    ("no answer from 10.0.0.1:4000: [a, b]", "no answer from 10.0.0.2:5123: [c]"),
  ]

  private func symptoms(_ log: String, _ message: String, _ number: Int) -> [String] {
    let text = log.replacing("@", with: message).replacing("§", with: String(number))
    return SuiteOutcome(reading: text).failures.map(\.test.symptom)
  }

  @Test func `every runner that names failed tests has a log here`() {
    let missing = Runners.all.filter { runner in !Self.logs.contains { $0.runner == runner } }
    #expect(missing.map { "\($0)" } == ["ProgramScript", "PlainSummary"])
  }

  @Test(arguments: logs.map(\.log))
  func `an error has one symptom in all seeds, and no other error has it`(log: String) {
    var seen: [[String]] = []
    for (one, other) in Self.errors {
      let found = symptoms(log, one, 11)
      #expect(found.count == 1 && found == symptoms(log, other, 27) && !seen.contains(found))
      seen.append(found)
    }
  }

  @Test func `the message in a JUnit report gives the error that the log lacks`() {
    let report = "<testcase name='a'><failure message='KeyError: lost 7'/></testcase>"
    for log in ["", "1..1¶not ok 1 - a"] {
      let failures = SuiteOutcome(reading: log, reports: [report]).failures
      #expect(failures.map(\.test.error) == [#"KeyError "lost""#])
    }
  }

  /// Baselines and results files of earlier releases have only that message.
  @Test(arguments: logs.map(\.log))
  func `the stored message gives the error back`(log: String) throws {
    for (message, _) in Self.errors {
      let text = log.replacing("@", with: message).replacing("§", with: "11")
      let test = try #require(SuiteOutcome(reading: text).failures.first?.test)
      #expect(test.message.flatMap(TestAssertion.error(in:)) == test.error)
    }
  }
}
