import ProtocolKit
import Testing

@testable import OrreryRunners

/// Each runner knows its own output, ignores what tests print, and tells tests apart; `¶` ends a line.
struct RunnerTests {
  /// A failure in the grammar of every runner.
  private static let foreign: [String] = [
    "not ok: the queue is starting", "not ok 7 - printed", "● nginx.service - A web server",
    "--- FAIL: TestPrinted (0.00s)", "FAILED printed.py::test_printed - boom",
    "FAIL: test_printed (a.T.test_printed)", "test printed ... FAILED", "✖ printed (1ms)",
    "[  FAILED  ] Printed.Test (1 ms)", "FAIL [ 0.1s] crate printed", "Printed > test() FAILED",
    "[ERROR] p.P.printed -- Time elapsed: 1 s <<< FAILURE!", "1) printed(p.P)",
    "FAIL  p.js > printed", "rspec ./p_spec.rb:1 # printed",
  ]

  /// For each runner, a log with one failed test in which `@` stands for a line that a test has printed.
  private static let logs: [(log: String, failed: String)] = [
    (
      "=== test session starts ===¶a.py @¶F [100%]¶===== FAILURES =====¶______ test_a ______¶E   assert 0¶"
        + "--- Captured stdout call ---¶@¶=== short test summary info ===¶FAILED a.py::test_a - assert 0¶"
        + "=== 1 failed in 0.01s ===", "a.py::test_a"
    ),
    (
      "@¶F¶=== short test summary info ===¶FAILED a.py::test_a¶1 failed in 0.01s", "a.py::test_a"
    ),
    (
      "@¶F¶======¶FAIL: test_a (a.T.test_a)¶------¶@¶------¶Ran 1 test in 0.001s¶FAILED (failures=1)",
      "test_a (a.T.test_a)"
    ),
    ("=== RUN   TestA¶@¶    a_test.go:3: @¶        @¶--- FAIL: TestA (0.00s)¶FAIL", "TestA"),
    ("--- FAIL: TestA (0.00s)¶    a_test.go:3: @¶        @¶FAIL¶FAIL\tshop\t0.1s", "TestA"),
    (
      "running 1 test¶@¶test a ... FAILED¶failures:¶---- a stdout ----¶@¶failures:¶    a¶"
        + "test result: FAILED. 0 passed; 1 failed; 0 ignored", "a"
    ),
    (
      "[==========] Running 1 test.¶[ RUN      ] A.B¶@¶[  FAILED  ] A.B (0 ms)¶[  PASSED  ] 0 tests.¶"
        + "[  FAILED  ] 1 test, listed below:¶[  FAILED  ] A.B", "A.B"
    ),
    (
      "[INFO]  T E S T S¶@¶[ERROR] Tests run: 1, Failures: 1, Time elapsed: 1 s <<< FAILURE! -- in a.T¶"
        + "[ERROR] a.T.b -- Time elapsed: 1 s <<< FAILURE!¶@¶[ERROR] Tests run: 1, Failures: 1",
      "a.T.b"
    ),
    ("> Task :test¶T > b() STANDARD_OUT¶    @¶T > b() FAILED¶BUILD FAILED in 1s", "T > b()"),
    ("JUnit version 4¶@¶There was 1 failure:¶1) b(a.T)¶Tests run: 1,  Failures: 1", "b(a.T)"),
    ("1..2¶@¶ok 1 - first¶# @¶  @¶not ok 2 - b¶  ---¶  output: |¶    @¶  ...", "b"),
    ("@¶TAP version 13¶not ok 1 - a¶1..1¶# tests 1¶# fail 1¶# duration_ms 1", "a"),
    ("@¶✖ a (1ms)¶ℹ tests 1¶ℹ duration_ms 1¶✖ failing tests:¶✖ a (1ms)¶  @", "a"),
    ("@¶FAIL a.test.js¶  ● Console¶      @¶  ● a › b¶Tests: 1 failed, 1 total", "a › b"),
    ("RUN  v1.0¶@¶⎯⎯ Failed Tests 1 ⎯⎯¶FAIL  a.js > b¶Tests  1 failed (1)", "a.js > b"),
    ("@¶1 example, 1 failure¶Failed examples:¶rspec ./a_spec.rb:2 # a", "a"),
  ]

  private func results(_ text: String) -> SuiteOutcome {
    var log = TestLog()
    for line in text.split(separator: "¶") { log.add(String(line)) }
    return SuiteOutcome(of: log.results)
  }

  private func names(_ log: String) -> [String] { results(log).failures.map(\.test.fullName) }

  @Test(arguments: [
    ("FAILED ../scenario/test_a.py::test_b - assert 2 == 1", "test_a.py::test_b"),
    ("\u{1b}[31mFAILED\u{1b}[0m a.py::T::test_b[x - y] - KeyError", "a.py::T::test_b[x - y]"),
    ("ERROR test_a.py - ImportError", "test_a.py"),
    ("______ test_b ______", "test_b"),
    ("FAIL: test_b (a.T.test_b) (i=3)", "test_b (a.T.test_b)"),
    ("    --- FAIL: TestA/b (0.31s)", "TestA/b"),
    ("test a::b ... FAILED\nfailures:\n    a::b\ntest result: FAILED. 1 failed", "a::b"),
    ("[ERROR] a.T.b -- Time elapsed: 0.01 s <<< FAILURE!", "a.T.b"),
    ("b(a.T)  Time elapsed: 0.2 sec  <<< ERROR!", "b(a.T)"),
    ("T > b() FAILED\n> Task :test FAILED", "T > b()"),
    ("2) b(a.T)", "b(a.T)"),
    ("    MethodSource [className = 'a.T', methodName = 'b', methodParameterTypes = '']", "a.T.b"),
    ("not ok 7 - it adds\nnot ok 8 - later # Todo", "it adds"),
    ("✖ it adds (1.25ms)\n✖ failing tests:", "it adds"),
    ("  ● cart › it adds\n  ● Console", "cart › it adds"),
    ("[  FAILED  ] A.B (3 ms)\n[  FAILED  ] 1 test, listed below:", "A.B"),
  ])
  func `output that no runner recognises is read with the grammars of all`(
    log: String, name: String
  ) {
    let noise = "ERROR no route\nERROR: refused (10.0.0.1:80)\nFAILED to connect\n"
    #expect(names((noise + log).replacing("\n", with: "¶")) == [name])
  }

  @Test func `what a test prints is no test, in any runner's grammar`() {
    for (log, failed) in Self.logs {
      for printed in Self.foreign {
        #expect(names(log.replacing("@", with: printed)) == [failed], "\(printed) in \(log)")
      }
    }
  }

  @Test func `a whole run that a test prints is no run`() {
    let hosts = [Self.logs[0], Self.logs[3], Self.logs[5]]
    for (log, failed) in hosts {
      for (inner, _) in Self.logs {
        let printed = inner.replacing("@", with: "x").replacing("TestA", with: "TestInner")
          .replacing("test_a", with: "test_inner").replacing("1 failed; 0", with: "2 failed; 0")
        var parts = log.split(separator: "@").map(String.init)
        let index = failed == "TestA" ? 0 : 1
        parts[index] += printed + "¶"
        #expect(names(parts.joined(separator: "x")) == [failed], "\(printed) in \(log)")
      }
    }
  }

  @Test func `runners that follow each other all count`() {
    for (first, one) in Self.logs {
      for (second, other) in Self.logs where one != other {
        let log = (first + "¶" + second).replacing("@", with: "x")
        #expect(names(log) == [one, other].sorted(), "\(log)")
      }
    }
  }

  @Test func `a crash in a script of an earlier release is a failed test, and hides no later one`()
  {
    let crash = "not ok - a.test, which crashed with code 2"
    let log = "=== RUN   TestA¶panic: x¶\(crash)¶=== RUN   TestB¶--- FAIL: TestB (0.00s)¶FAIL"
    #expect(names(log) == ["TestA", "TestB", "a.test, which crashed with code 2"])
  }

  @Test(arguments: [
    ("1..2¶not ok 1 - a¶not ok 2 - a", ["a (1)", "a (2)"]),
    ("1..2¶not ok 1 - a¶not ok 1 - b", ["a", "b"]),
    ("# Subtest: A¶  ok 1 - a¶ok 1 - A¶# Subtest: B¶  not ok 1 - a¶ok 2 - B¶1..2", ["a (B)"]),
    ("▶ A¶  ✔ a (1ms)¶✔ A (1ms)¶▶ B¶  ✖ a (1ms)¶✖ B (1ms)", ["a (B)"]),
    (
      "--- FAIL: TestA (0.00s)¶FAIL¶FAIL\tx\t1s¶--- FAIL: TestA (0.00s)¶FAIL¶FAIL\ty\t1s",
      ["TestA (x)", "TestA (y)"]
    ),
    (
      "=== RUN   TestA¶--- PASS: TestA (0.00s)¶PASS¶=== RUN   TestA¶--- FAIL: TestA (0.00s)¶FAIL",
      ["TestA (2)"]
    ),
    (
      "=== RUN   TestA¶--- FAIL: TestA (0.00s)¶=== RUN   TestA¶--- PASS: TestA (0.00s)¶FAIL",
      ["TestA"]
    ),
    (
      "running 1 test¶test a ... ok¶test result: ok. 1 passed¶running 1 test¶test a ... FAILED",
      ["a (2)"]
    ),
    ("running 1 test¶test a - should panic ... FAILED¶failures:¶    a", ["a"]),
    ("FAIL a.js¶  ● x¶FAIL b.js¶  ● x¶FAIL a.js¶  ● x", ["x (a.js)", "x (b.js)"]),
  ])
  func `tests of one name are told apart`(log: String, expected: [String]) {
    #expect(names(log) == expected)
  }

  @Test(arguments: [
    "not ok 1 - pays twice¶  error: 'KeyError: 1'¶not ok 2 - pays¶  error: 'OSError: 2'",
    "--- FAIL: TestA (0.00s)¶    a_test.go:1: OSError: 2¶FAIL¶--- FAIL: TestA (0.00s)¶    a_test.go:1: KeyError: 1",
    "running 2 tests¶test m::a ... FAILED¶test n::a ... FAILED¶failures:¶thread 'n::a' panicked¶KeyError: 1¶"
      + "thread 'm::a' panicked¶OSError: 2",
    "___ test_a ___¶E   KeyError: 1¶___ test_a ___¶E   OSError: 2¶FAILED y/t.py::test_a¶FAILED x/t.py::test_a",
    "___ test_a[1] ___¶E   KeyError: 1¶___ test_a ___¶E   OSError: 2¶FAILED t.py::test_a[1]¶FAILED t.py::test_a",
  ])
  func `a test does not take the error of one with a similar name`(log: String) {
    #expect(results(log).failures.map(\.test.error) == ["OSError", "KeyError"])
  }

  @Test func `a name that spells another test's error gets a symptom of its own`() {
    let log = "not ok 1 - a¶  error: 'KeyError: 1'¶not ok 2 - a with the error KeyError"
    let symptoms = results(log).failures.map(\.test.symptom)
    #expect(symptoms.count == 2 && symptoms[0] != symptoms[1])
  }

  @Test(arguments: [
    ("FAILED a/t.py::test_x¶FAILED b/t.py::test_x", ["a.t test_x", "b.t test_x"]),
    ("FAILED t.py::A::test_x¶FAILED t.py::test_x", ["t.A test_x", "t test_x"]),
    ("FAILED t.py::test_x¶FAILED t.py::test_x[1]", ["t test_x", "t test_x[1]"]),
    ("FAIL: test_x (t.A)¶FAIL: test_x (t.B.test_x)", ["t.A test_x", "t.B test_x"]),
    (
      "--- FAIL: TestA (0.00s)¶FAIL\tx\t1s¶--- FAIL: TestA (0.00s)¶FAIL\ty\t1s",
      ["x TestA", "y TestA"]
    ),
  ])
  func `each failure is linked to its own case of a report`(log: String, cases: [String]) {
    let reported = cases.map { $0.split(separator: " ").map(String.init) }
      .map { TestResult($0[1], in: $0[0], status: .failed) }
    let logged = results(log).log.outcomes.map(\.result)
    let links = ReportMatching.links(from: logged, to: reported.reversed())
    #expect(links == [1, 0])
  }
}
