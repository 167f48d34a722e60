import Testing

@testable import OrreryRunners

/// How many tests a runner's log shows; `¶` ends a line.
@Suite struct TestCountTests {
  private static let logs: [(log: String, ran: Int, skipped: Int)] = [
    ("ss   [100%]¶2 skipped in 0.01s", 0, 2), (".sx   [100%]", 1, 2),
    (
      "=== \u{1b}[31m1 failed\u{1b}[0m, 2 passed, 1 xfailed, 3 warnings in 61.00s (0:01:01) ===", 3,
      1
    ),
    ("no tests ran in 0.00s", 0, 0), ("3 deselected in 0.00s", 0, 0),
    ("3 tests collected in 0.00s", 0, 0),
    ("1 skipped in 0.01s¶PASS", 0, 1), ("1 passed in 0.01s¶1 skipped in 0.01s", 1, 1),
    ("ss¶------¶Ran 2 tests in 0.000s¶¶OK (skipped=2)", 0, 2), ("Ran 0 tests in 0.000s¶OK", 0, 0),
    ("s.¶------¶Ran 1 test in 0.000s¶¶OK (skipped=1)", 1, 1),
    ("Ran 3 tests in 0.000s¶FAILED (failures=1, expected failures=1)", 2, 1),
    ("--- PASS: TestA (0.00s)¶    --- SKIP: TestA/b (0.00s)¶PASS", 0, 1),
    ("--- PASS: TestA (0.00s)¶--- SKIP: TestB (0.00s)¶PASS¶ok  \tshop\t0.1s", 1, 1),
    ("testing: warning: no tests to run¶PASS", 0, 0), ("ok  \tshop\t0.1s [no tests to run]", 0, 0),
    (
      "test result: ok. 0 passed; 0 failed; 2 ignored; 0 measured; 1 filtered out; finished in 0.00s",
      0, 2
    ),
    ("Summary [   0.021s] 2 tests run: 2 passed, 1 skipped", 2, 1),
    ("[  PASSED  ] 0 tests.¶[  SKIPPED ] 1 test, listed below:¶[  SKIPPED ] Shop.Pays", 0, 1),
    (
      "Tests run: 3, Failures: 0, Skipped: 1, Time elapsed: 1 s¶[INFO] Tests run: 3, Failures: 0, Skipped: 1",
      2, 1
    ),
    ("[INFO] Tests are skipped.", 0, 0), ("> Task :app:test NO-SOURCE", 0, 0),
    ("> Task :test¶Shop > pays() SKIPPED", 0, 1), ("OK (2 tests)", 2, 0),
    (
      "[  2 containers successful ]¶[  1 tests found ]¶[  1 tests aborted ]¶[  0 tests successful ]",
      0, 1
    ),
    ("1..2¶ok 1 - a¶ok 2 - b # SKIP no db", 1, 1), ("1..0 # Skipped: no db", 0, 0),
    (
      "  ok 1 - a # SKIP¶  1..1¶ok 1 - suite¶1..1¶# tests 1¶# pass 0¶# skipped 1¶# duration_ms 4.2",
      0, 1
    ),
    ("ℹ tests 2¶ℹ pass 2¶ℹ fail 0¶ℹ duration_ms 5", 2, 0),
    ("Test Suites: 1 passed, 1 total¶Tests:       2 skipped, 2 total", 0, 2),
    ("No tests found, exiting with code 0", 0, 0), ("   Tests  1 passed | 2 skipped (3)", 1, 2),
    ("  0 passing (2ms)¶  2 pending", 0, 2), ("3 examples, 0 failures, 2 pending", 1, 2),
    ("2 runs, 0 assertions, 0 failures, 0 errors, 2 skips", 0, 2),
    ("Tests: 2, Assertions: 0, Skipped: 2.", 0, 2),
    ("Passed!  - Failed:     0, Passed:     1, Skipped:     2, Total:     3, Duration: 1 ms", 1, 2),
  ]

  private func count(in log: String) -> TestCount? {
    var output = TestLog()
    for line in log.split(separator: "¶") { output.add(String(line)) }
    return output.results.count
  }

  @Test func `the tests of each runner are counted once`() {
    for (log, ran, skipped) in Self.logs {
      #expect(count(in: log).map { [$0.ran, $0.skipped] } == [ran, skipped], "\(log)")
    }
  }

  @Test(arguments: [
    "ok", "PASS", "3 pending", "0 failed in 1.25s", "2 skipped in the queue", "[]¶in¶1..",
    "?   \tshop/cmd\t[no test files]¶ok  \tshop\t0.1s", "> Task :a:test NO-SOURCE¶> Task :b:test",
  ])
  func `other output gives no count`(log: String) { #expect(count(in: log) == nil) }
}
