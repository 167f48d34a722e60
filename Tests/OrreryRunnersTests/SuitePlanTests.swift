import ProtocolKit
import Testing

@testable import OrreryRunners

/// The files, options and commands through which runners follow a plan.
struct SuitePlanTests {
  private func plan(_ order: RunOrder, selecting tests: [TestName] = []) -> SuitePlan {
    var plan = SuitePlan()
    (plan.order, plan.selection) = (order, tests)
    return plan
  }

  private func words(_ command: String) -> [String] {
    command.split(separator: " ").map(String.init)
  }

  private func native(_ command: String, _ tests: [TestName], in order: RunOrder) -> String? {
    plan(order).nativeCommand(for: words(command), running: tests) {
      ["tests", "shop", "a.py"].contains($0)
    }?.joined(separator: " ")
  }

  @Test func theUsualPlanChangesNothing() {
    #expect(SuitePlan().files.isEmpty && SuitePlan().variables.isEmpty)
    #expect(SuitePlan().adjusting(["ctest"]) == ["ctest"])
  }

  @Test func filesNameTheOrderAndAllNamesakes() {
    let files = plan(.reversed, selecting: [TestName("adds (2)", in: "a.rb")]).files
    #expect(files.first { $0.name == "order" }?.text == "reversed\n")
    #expect(files.first { $0.name == "selection" }?.text == "a.rb\tadds (2)\na.rb\tadds\n")
  }

  @Test(arguments: [("29.3.1", false), ("29.5.0", true), ("30.0.0-alpha.1", true), ("", false)])
  func onlyANewJestShuffles(version: String, expected: Bool) {
    let named = RunnerCommands.namingEveryTest(in: ["jest", "--verbose"])
    #expect(JestShuffle.isMarked(JestShuffle.marking(named) { version }) == expected)
    #expect(JestShuffle.marking(["mocha"]) { version } == ["mocha"])
  }

  @Test func aFilterMatchesNamesLiterally() {
    let selecting = plan(.usual, selecting: [TestName("cart › a+b (2)")])
    #expect(
      selecting.adjusting(["jest", "--showSeed=true"]).last
        == #"--testNamePattern=^(cart a\+b \(2\)|cart a\+b)$"#)
    #expect(
      plan(.usual, selecting: [TestName("T#test_a")]).adjusting(["ruby", "a_test.rb"])
        == ["/usr/bin/env", "SEED=0", "ruby", "a_test.rb", "-n", "/^(T#test_a)$/"])
  }

  @Test func aSelectionWithoutFunctionsSelectsNoProgram() {
    let text = LaunchScript.settings(for: plan(.usual, selecting: [TestName("it's $(x)")])).text
    #expect(text == "plan_selects() {\n  case $1 in\n    *) return 1 ;;\n  esac\n}\n")
  }

  @Test(arguments: [
    ("ctest -j2", "ctest --schedule-random -j2"),
    ("timeout 9 phpunit t", "timeout 9 phpunit --order-by=random --random-order-seed=7 t"),
    ("phpunit --order-by=size", "phpunit --order-by=size"),
    ("mvn test", "mvn test -Dsurefire.runOrder=random -Dsurefire.runOrder.random.seed=7"),
    ("prove -v t", "prove --shuffle -v t"),
    ("npx vitest run", "npx vitest run --sequence.shuffle --sequence.seed=7"),
    ("bundle exec rake", "/usr/bin/env SEED=7 bundle exec rake"),
    ("env GOFLAGS=-v make", "env GOFLAGS=-v GOFLAGS=-shuffle=7 -v make"),
    ("make GOFLAGS=-v", "make GOFLAGS=-v GOFLAGS=-shuffle=7 -v"),
    ("env -u GOFLAGS make", "env -u GOFLAGS make"),
    ("uv run -m pytest", "uv run -m pytest"), ("jest", "jest"),
    ("npm t -- --showSeed=true", "npm t -- --showSeed=true --randomize --seed=7"),
    ("jest --seed=3 --showSeed=true", "jest --seed=3 --showSeed=true"),
  ])
  func optionsShuffle(command: String, expected: String) {
    #expect(plan(.hashed(seed: 7)).adjusting(words(command)).joined(separator: " ") == expected)
  }

  @Test(arguments: [
    ("uv run -m pytest", true), ("python manage.py test", true), ("env A=1 go test", true),
    ("npx mocha", true), ("mocha -- a.js", false), ("cargo test", false), ("make test", false),
    ("ruby -Itest a_test.rb", true), ("ruby a_test.rb -n test_x", false), ("jest", false),
    ("bundle exec rake test", true),
  ])
  func someRunnersSelect(command: String, expected: Bool) {
    #expect(SuitePlan.canSelect(in: words(command)) == expected)
  }

  @Test(arguments: [
    ("TestA/b/c", "TestA"), ("Tests/a.py::test_b", "Tests/a.py::test_b"),
    ("TestA/b adds", "TestA/b adds"),
  ])
  func onlyGoHasSubtests(name: String, expected: String) {
    #expect(TestName(name, in: "m").selectable == TestName(expected, in: "m"))
  }

  @Test(arguments: [
    ("A", ""), ("A/x/y", "/x/y"), ("(A|B)/x", "/x"), ("A/x|B/y", ""), ("[/]A\\/", ""),
  ])
  func aFilterOfSubtestsIsKept(pattern: String, expected: String) {
    #expect(PlannedArguments.subtestFilter(in: pattern) == expected)
  }

  @Test func nodeIDsReplacePaths() {
    let tests = [TestName("b.py::y"), TestName("a.py::x")]
    #expect(
      native("uv run pytest -q tests --cov shop a.py::z -n 2", tests, in: .reversed)
        == "uv run pytest -q --cov shop -n 2 -n0 b.py::y a.py::x")
  }

  @Test func labelsReplaceDiscovery() {
    let tests = [TestName("test_b (m.T.test_b)"), TestName("test_a (m.T)")]
    #expect(
      native("python -m unittest discover -s tests -b", tests, in: .reversed)
        == "env PYTHONPATH=tests python -m unittest -b m.T.test_b m.T.test_a")
    #expect(
      native("./manage.py test shop -v 2", tests, in: .reversed)
        == "./manage.py test -v 2 m.T.test_b m.T.test_a")
  }

  @Test func goAndCargoShuffleWithTheSameSeed() {
    let tests = [TestName("TestB/x", in: "m/a"), TestName("TestA", in: "m/a")]
    #expect(
      native("go test -tags t ./... -run Test/x -db pg", tests, in: .hashed(seed: 7))
        == "go test m/a -tags t -db pg -count=1 -shuffle=7 -run ^(TestA|TestB)$/x")
    #expect(
      native("cargo test", tests, in: .hashed(seed: 7))
        == "env RUSTC_BOOTSTRAP=1 cargo test -- -Zunstable-options --shuffle-seed=7")
  }

  @Test func anUnseededShuffleHasNoNativeCommand() {
    #expect(native("prove t", [], in: .hashed(seed: 7)) == nil)
    #expect(native("prove t", [], in: .reversed) == "prove --reverse t")
  }

  @Test(arguments: [
    ("go", "-test.shuffle 7¶=== RUN   a¶--- PASS: a (0.00s)¶PASS"),
    ("cargo", "running 1 test (shuffle seed: 7)¶test a ... ok¶test result: ok. 1 passed; 0 failed"),
  ])
  func theSeedInTheOutputIsIgnored(tool: String, log: String) {
    let lines = [
      ProgramScript.header(of: "m", builtBy: tool), log, ProgramScript.endLine(of: "m", code: "0"),
    ]
    #expect(SuiteOutcome(reading: lines.joined(separator: "¶")).summary == ["m.a passed"])
  }
}
