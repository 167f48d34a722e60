import Foundation
import Testing

/// A known finding hides nothing else of its run or its campaign.
@Suite(.enabled(if: Workbench.canHost)) struct FurtherFindingTests {
  private static let refute = #"""
    refute() {
      printf '{"antithesis_assert": {"message": "%s", "assert_type": "always", ' "$1"
      printf '"must_hit": true, "hit": true, "condition": false}}\n'
    } >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"

    """#
  private static let campaign = "fuzz s.json5 --seeds 1..2 --jobs 1"

  private let bench: Workbench

  init() throws {
    bench = try Workbench(withScenarios: false)
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 },
          options: { programs: { store: { command: ["sleep", "100"] } } } },
        clients: { command: ["sh", "test.sh"] }, phases: { chaos: "0s", quiet: "5s" } }
      """, to: "s.json5")
  }

  private func orrery(_ line: String) throws -> Workbench.Result {
    try bench.orrery("\(line) --allow-scenario")
  }

  /// Runs a campaign whose baseline is that of another test program.
  private func compare(_ script: String, with known: String, flags: String = "") throws
    -> Workbench.Result
  {
    try bench.write(Self.refute + known, to: "test.sh")
    try #require(try orrery("\(Self.campaign) --no-story --results known.jsonl").code == 1)
    try bench.write(Self.refute + script, to: "test.sh")
    return try orrery("\(Self.campaign) --baseline known.jsonl --fail-on new \(flags)")
  }

  @Test(arguments: [("refute later", "later"), ("exit 3", "test-passes")])
  func `a later violation has its own signature, story and capsule`(
    statement: String, property: String
  ) throws {
    let result = try compare("refute early; sleep 1; \(statement)", with: "refute early")
    #expect(result.code == 1 && result.output.contains("1 new, 1 known"), "\(result.output)")
    let signature = try #require(result.output.firstMatch(of: /(F-\w+)  new/)?.1)
    #expect(result.output.contains("== \(signature)"), "\(result.output)")
    let plain = try orrery("run s.json5 --no-story --json")
    let focused = try orrery("run s.json5?check.focus=\(signature) --no-story --json")
    #expect(try plain.value("finding.property") == "early")
    #expect(try focused.value("finding.signature") == String(signature))
    let digest: String = try #require(try plain.value("digest"))
    #expect(try focused.value("digest") == digest)
    try bench.write(orrery("shrink \(signature) --jobs 1 --for 1ms").output, to: "c.capsule")
    let replay = try orrery("replay c.capsule --no-story").output
    #expect(replay.contains("STILL FAILING") && replay.contains("\(property): "), "\(replay)")
  }

  @Test func `a known finding does not end the campaign`() throws {
    let result = try compare("exit 3", with: "exit 3", flags: "--max-failures 1 --no-story")
    #expect(result.code == 0 && result.output.contains("in 2 runs"), "\(result.output)")
  }

  @Test(arguments: [
    ("", "refute early", "refute early; echo 3 skipped in 0.01s", 2),
    ("count: 2,", "exit 3", "test $(hostname) = n2 && exit 3; sleep 1; exit 4", 1),
    (#"checker: "register","#, "exit 3", "cat /scenario/bad >$ORRERY_HISTORY; exit 3", 1),
    (
      "", "echo FAILED t.py::a[admin]; exit 1",
      "printf 'FAILED t.py::a[%s]\\n' admin guest; exit 1", 1
    ),
  ])
  func `a known finding hides no doubt, other client, history or masked name`(
    keys: String, known: String, script: String, code: Int32
  ) throws {
    try bench.edit("s.json5", "clients: {", "clients: { \(keys)")
    try bench.write("A_PASSWORD=admin\nB_PASSWORD=guest\n", to: ".env")
    try bench.write(
      "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 7}\n", to: "bad")
    let result = try compare(script, with: known, flags: "--no-story")
    #expect(result.code == code && result.output.contains("1 known"), "\(result.output)")
  }

  @Test func `a known crash in every run is no pass`() throws {
    try bench.edit("s.json5", #""100""#, #""1""#)
    let result = try compare("sleep 3; exit 3", with: "sleep 3", flags: "--no-story")
    #expect(result.code == 2 && result.output.contains("cut short every run"), "\(result.output)")
  }

  @Test func `overriding one phase of a preset is no deprecated spelling`() throws {
    try bench.write("true", to: "test.sh")
    try bench.edit(
      "s.json5", #"phases: { chaos: "0s", quiet: "5s" }"#, #"faults: { preset: "production" }"#)
    let result = try orrery("run s.json5?phases.chaos=2s")
    #expect(result.code == 0 && !result.errors.contains("deprecated"), "\(result.errors)")
  }
}
