import Testing

@testable import OrreryRunners

@Suite struct WrapperTests {
  private static func words(_ line: String) -> [String] {
    line.split(separator: " ").map(String.init)
  }

  /// The options that pytest gets directly, which these tests follow through the wrappers.
  private static let options = RunnerCommands.namingEveryTest(in: ["pytest"]).dropFirst()

  @Test(arguments: [
    ("env -i -u A -uB --unset=C X=1 go test", "go test"), ("/usr/bin/env -- X=1 make", "make"),
    ("timeout -k 5 --foreground 60s nice -n 3 pytest -x", "pytest -x"),
    ("uv --project p run --with six -p 3.12 --frozen -- pytest", "pytest"),
    ("uv run -m pytest -m slow", "python -m pytest -m slow"),
    ("poetry -C sub run env A=b pytest", "pytest"), ("npx -y -p x c8 -r lcov mocha", "mocha"),
    ("bundle exec rspec", "rspec"),
  ])
  func `a wrapper is taken off`(line: String, inner: String) {
    let command = WrappedCommand(Self.words(line))
    #expect(command.inner == Self.words(inner))
  }

  @Test(arguments: [
    "env", "env A=b", "env -u", "env -C sub go test", "timeout 5", "uv sync", "uv run", "uv run -p",
    "bundle install", "npx -c mocha",
  ])
  func `what wraps no known command stays whole`(line: String) {
    #expect(WrappedCommand(Self.words(line)).inner == Self.words(line))
  }

  @Test func `a build gets the variables of env, and no time limit`() {
    let change = { (line: String) in WrappedCommand(Self.words(line)).environment?.words }
    #expect(change("timeout 9 go test") == [])
    #expect(
      change("env A=1 B=2 timeout 9 env -u A C=3 go test")
        == Self.words("/usr/bin/env -u A B=2 C=3"))
    #expect(change("env A=1 env -i B=2 go test") == Self.words("/usr/bin/env -i B=2"))
    #expect(change("uv run go test") == nil)
  }

  @Test(arguments: [
    ("env X=1 make", "env X=1"), ("env F=-own make", "env F=-own F=-a,-b,-own"),
    ("env -u F make", "env -u F F=-a,-b"),
    ("env -i ONE=own make", "env -i ONE=own F=-a,-b ONE=own"),
  ])
  func `env does not take the runners' variables away`(line: String, kept: String) {
    let variables = [
      RunnerVariable(name: "F", value: "-a", separator: ","),
      RunnerVariable(name: "ONE", value: "ours", separator: nil),
      RunnerVariable(name: "F", value: "-b", separator: ","),
    ]
    #expect(
      WrappedCommand(Self.words(line)).wrappers[0].words(keeping: variables) == Self.words(kept))
  }

  @Test(arguments: [
    ("npm test", "pytest", true),
    ("npm t -s", "(cd a | b) && CI=1 cross-env A=b pytest 'x;y'", true),
    ("npm run test -- -x", "pytest", false), ("yarn test", "pytest", false),
    ("pnpm run test", "pytest", false), ("yarn pytest", "", false),
  ])
  func `a script's last command gets the options`(line: String, script: String, separates: Bool) {
    let named = WrappedCommand(Self.words(line)).innerNamingEveryTest {
      $0 == "test" ? script : nil
    }
    #expect(!Self.options.isEmpty)
    #expect(named == Self.words(line) + (separates ? ["--"] : []) + Self.options)
  }

  @Test func `a script may run another`() {
    let named = WrappedCommand(["npm", "test"]).innerNamingEveryTest {
      $0 == "test" ? "npm run unit" : "pytest"
    }
    #expect(named == ["npm", "test", "--", "--"] + Self.options)
  }

  @Test(arguments: [
    ("npm test", "pytest | tee log"), ("npm test", "pytest 2>&1"), ("npm test", "pytest && lint"),
    ("npm test", "pytest || true"), ("npm test", "pytest # all"), ("npm test", "npm test"),
    ("npm test", "pytest 'open"), ("npm test -w a", "pytest"), ("npm --prefix a test", "pytest"),
    ("npm install", "pytest"), ("yarn test", "yarn test"),
  ])
  func `options that would miss the runner are not added`(line: String, script: String) {
    let named = WrappedCommand(Self.words(line)).innerNamingEveryTest { _ in script }
    #expect(named == Self.words(line))
  }

  @Test func `yarn does not follow a program of its own name for ever`() {
    #expect(
      WrappedCommand(["yarn", "yarn"]).innerNamingEveryTest { _ in nil } == ["yarn", "yarn"])
  }

  @Test(arguments: [
    ("GOFLAGS ?= -tags=x # slow", ["GOFLAGS=-count=1 -test.v=true -tags=x"]),
    ("include more.mk", ["GOFLAGS=-count=1 -test.v=true -race"]),
    ("export GOFLAGS?=-tags=$(TAGS)", ["-u", "GOFLAGS"]),
    ("GOFLAGS ?= -tags x", ["-u", "GOFLAGS"]),
    ("ifdef CI\nGOFLAGS ?= -race\nendif", ["-u", "GOFLAGS"]), ("GOFLAGS ?=\nOTHER ?= -x", []),
  ])
  func `the default that a makefile gives to a variable is kept`(text: String, words: [String]) {
    let files = ["./sub/Makefile": text, "./sub/more.mk": "GOFLAGS ?= -race\ninclude more.mk"]
    let defaults = MakeDefaults(of: ["make", "-C", "sub", "test"]) { files[$0] }
    #expect(Array(defaults.wrapper { _ in nil }.words.dropFirst()) == words)
    #expect(defaults.wrapper { _ in "-mine" }.words.isEmpty)
  }
}
