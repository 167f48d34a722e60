import ProtocolKit
import Testing

@testable import OrreryRunners

/// `node --test`, Mocha, Jest and Vitest give each test one outcome.
struct JavaScriptRunnerTests {
  /// Reads a log with its empty lines, which have a meaning for these runners.
  private func outcome(_ log: String, excuses: [String] = []) -> SuiteOutcome {
    SuiteOutcome(reading: log.replacing("\n", with: " \n"), excuses: excuses)
  }

  @Test(arguments: [
    """
    TAP version 13
    # Subtest: later
    ok 1 - later # SKIP no db
    # Subtest: todo
    not ok 2 - todo # Todo soon
    # Subtest: cart
        # Subtest: adds
        ok 1 - adds
        # Subtest: pays
        not ok 2 - pays
        1..2
    not ok 3 - cart
      ---
      type: 'suite'
      failureType: 'subtestsFailed'
      ...
    # Subtest: hook
        # Subtest: x
        not ok 1 - x
        1..1
    not ok 4 - hook
      ---
      type: 'suite'
      failureType: 'hookFailed'
      ...
    1..4
    # tests 5
    # duration_ms 807.6
    """,
    """
    ﹣ later (0.23ms) # no db
    ✖ todo (0.20ms) # soon
    ▶ cart
      ✔ adds (0.36ms)
      ✖ pays (0.20ms)
    ✖ cart (3.90ms)
    ▶ hook
      ✖ x
    ✖ hook (0.50ms)
    ℹ tests 5
    ℹ suites 2
    ℹ pass 1
    ℹ fail 1
    ℹ cancelled 1
    ℹ skipped 1
    ℹ todo 1
    ℹ duration_ms 756.6
    ✖ failing tests:
    ✖ todo (0.20ms) # soon
    ✖ pays (0.20ms)
    ✖ x
    ✖ hook (0.50ms)
    """,
  ])
  func `both reporters of Node give the same outcomes`(log: String) {
    #expect(
      outcome(log).summary.sorted() == [
        "cart.adds passed", "cart.pays failed", "hook failed", "hook.x failed", "later skipped",
        "todo skipped",
      ])
  }

  private static let mochaTree = """


      ✔ top
      cart
    hello
      indented
        ✔ adds (62ms)
        1) breaks
        - later
        inner: x
          2) bad

      twice
        undefined done
        3) done

    """
  private static let mochaEnd = """


      3 passing (86ms)
      1 pending
      3 failing

      1) cart
           breaks:

          AssertionError [ERR_ASSERTION]: 1 == 2
          at Context.<anonymous> (test/a.js:3:115)

      2) cart
           inner: x
             bad:
         TypeError: lost

      3) twice
           done:
         Error: done() called multiple times
    """

  @Test func `Mocha's tree and reports name every test`() {
    let whole = outcome(Self.mochaTree + Self.mochaEnd)
    let named = ["cart adds passed", "cart breaks failed", "cart inner: x bad failed"]
    let others = ["cart later skipped", "top passed", "twice done failed"]
    #expect(whole.summary == named + others)
    #expect(
      whole.failures.map(\.test.error) == [
        "AssertionError", "TypeError \"lost\"", "Error \"done called multiple times\"",
      ])
    #expect(whole.failures[0].assertion?.location == "test/a.js:3")
    #expect(outcome(Self.mochaTree).summary == ["(unnamed) unfinished"] + named + others)
  }

  @Test func `without Mocha's tree its passes are counted`() {
    #expect(
      outcome("  ..!,!.!\n" + Self.mochaEnd).summary == [
        "cart breaks failed", "cart inner: x bad failed", "twice done failed", "3 passed",
        "1 skipped",
      ])
  }

  @Test func `another tool's check marks are no run of Mocha`() {
    #expect(outcome("\n\n  ✔ adds\n  ✔ pays\n\n  2 tests passed").summary == [])
  }

  @Test func `a listener shows retries, and the test in which the process ended`() {
    let log = """
      [orrery] started\t0
      [orrery] began\t1\t\tcart flaky
      [orrery] retried\t1\t\tcart flaky\tat f (a.js:4:1)\tError: first
      [orrery] began\t1\t\tcart flaky
      [orrery] passed\t1\t\tcart flaky
      [orrery] began\t2\t\tcart dies
      not ok 1 - printed
      """
    #expect(outcome(log).summary == ["cart dies unfinished", "cart flaky passed_on_retry"])
    #expect(outcome(log).failures[1].test.message == "Error: first (a.js:4)")
  }

  @Test func `an excuse in a reporter's list covers the test of that number`() {
    let log = """
      [orrery] started\t0
      [orrery] failed\t1\t\ta\t\tError: x
      [orrery] failed\t2\t\tb\t\tError: y
        0 passing (1ms)
        2 failing
        1) a:
           Error: x
           no Docker
        2) b:
           Error: y
      [orrery] ended\t0
      """
    #expect(outcome(log, excuses: ["no Docker"]).summary == ["a undecided", "b failed"])
  }

  private static let jestTree = """
      ✓ top (47 ms)
      cart
        ✓ twin
        ✕ twin (4 ms)
        ○ skipped later
        ✎ todo soon
        inner
          ✓ flaky

    """
  private static let jest = """
     LOGGING RETRY ERRORS  cart inner flaky
     RETRY 1
    FAIL a.test.js
    @
      ● cart › twin

        expect(received).toBe(expected) // Object.is equality

    FAIL b.test.js
      ● Test suite failed to run

    Tests:       1 failed, 1 skipped, 1 todo, 3 passed, 6 total
    Jest has detected the following 1 open handle potentially keeping Jest from exiting:
      ●  TCPWRAP
    """

  @Test func `Jest's tree names every test, and its default output the failures and retries`() {
    #expect(
      outcome(Self.jest.replacing("@", with: Self.jestTree)).summary == [
        "a.test.js.cart › inner › flaky passed_on_retry", "a.test.js.cart › later skipped",
        "a.test.js.cart › soon skipped", "a.test.js.cart › twin passed",
        "a.test.js.cart › twin (2) failed", "a.test.js.top passed",
        "b.test.js.Test suite failed to run failed",
      ])
    #expect(
      outcome(Self.jest.replacing("@", with: "")).summary == [
        "a.test.js.cart inner flaky passed_on_retry", "a.test.js.cart › twin failed",
        "b.test.js.Test suite failed to run failed", "2 passed", "2 skipped",
      ])
  }

  @Test func `a test that ends Jest is a counted failure`() {
    #expect(outcome("  ●  process.exit called with \"0\"").countsFailure)
  }

  @Test func `Vitest's verbose reporter names every test`() {
    let progress = """
       RUN  v3.2.4 /shop
       ✓ a.test.js > cart > adds 1ms
       ✓ a.test.js > cart > flaky 3ms (retry x1)
       × a.test.js > cart > pays 4ms
         → expected 1 to be 2
       ↓ a.test.js > later [no db]

      """
    let end = """
      ⎯⎯ Failed Suites 1 ⎯⎯
       FAIL  b.test.js [ b.test.js ]
      ⎯⎯ Failed Tests 1 ⎯⎯
       FAIL  a.test.js > cart > pays
      AssertionError: expected 1 to be 2
            Tests  1 failed | 2 passed | 1 skipped (4)
      """
    let tests = [
      "a.test.js > cart > adds passed", "a.test.js > cart > flaky passed_on_retry",
      "a.test.js > cart > pays failed", "a.test.js > later skipped",
    ]
    #expect(outcome(progress + end).summary == tests + ["b.test.js failed"])
    #expect(outcome(progress + end).skipReason == "no db")
    #expect(outcome(progress).summary == ["(unnamed) unfinished"] + tests)
  }

  @Test(arguments: [
    ("npx mocha test", "npx mocha test --require=./.orrery/test/listener.cjs"),
    ("npx -w shop mocha", "npx -w shop mocha"), ("mocha --version", "mocha --version"),
    ("node node_modules/.bin/jest -i", "node node_modules/.bin/jest -i --verbose=true"),
    ("vitest run", "vitest run --reporter=verbose"),
    ("vitest --reporter=dot", "vitest --reporter=dot"), ("node --test", "node --test"),
  ])
  func `a command gets the options that name every test`(command: String, expected: String) {
    let wrapped = WrappedCommand(command.split(separator: " ").map(String.init))
    let words = wrapped.wrappers.flatMap(\.words) + wrapped.innerNamingEveryTest { _ in nil }
    #expect(words.joined(separator: " ") == expected)
  }

  @Test func `a script that changes its folder gets no listener`() {
    let command = WrappedCommand(["npm", "test"])
    #expect(command.innerNamingEveryTest { _ in "cd shop && mocha" } == ["npm", "test"])
    #expect(Listener.isLoaded(by: command.innerNamingEveryTest { _ in "mocha" }))
  }
}
