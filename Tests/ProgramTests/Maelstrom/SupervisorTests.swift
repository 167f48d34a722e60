import Foundation
import Testing

/// What a supervised program sees of the operating system, and what becomes of one that misbehaves.
@Suite(.enabled(if: Workbench.canSupervise)) struct SupervisorTests {
  /// The node asserts what it should see, and puts what it saw into its reply, and so into the digest.
  @Test(arguments: [
    "randomness", "clocks", "threads", "children", "alarms", "event_loop", "isolation",
    "shared_memory", "packets", "groups", "cancels",
  ])
  func `it works, and another process sees the same`(mode: String) throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho(mode)
    let result = try bench.orrery("replay test.json5@1", allowing: "echo.py \(mode)")
    #expect(
      result.code == 0 && result.output.contains("another process agrees"), "\(result.output)")
  }

  @Test(arguments: ["randomness", "threads"])
  func `another seed gives other bytes, and another order of threads`(mode: String) throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho(mode)
    let seen = try [1, 2].map {
      try bench.orrery("run test.json5 --seed \($0) --log", allowing: "echo.py \(mode)").output
        .firstMatch(of: /extra (.*)/).map { String($0.1) }
    }
    #expect(seen[0] != nil && seen[1] != nil && seen[0] != seen[1])
  }

  @Test(arguments: [
    ("silent", "did not answer init within 10 s"), ("garbage", "wrote a line that is not JSON"),
    ("stranger", "wrote a message with an unknown dest"), ("exits", "exited"),
    ("aborts", "died of a signal"),
    ("floods", "floods its output"),
    ("floods_one_line", "floods its output"), ("grows", "uses too much memory"),
  ])
  func `a bad node is a finding with its last words`(mode: String, kind: String) throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho(mode)
    let limits = "system.options.memory_mib=32&system.options.output_mib=1"
    let result = try bench.orrery("run test.json5?\(limits) --json -q", allowing: "echo.py \(mode)")
    #expect(result.code == 1)
    #expect(try result.value("finding.kind") == "a node \(kind)")
    let detail = try #require(try result.value("finding.detail", as: String.self))
    let words = mode == "floods" ? "again]" : "about to act"
    #expect(detail.hasPrefix("n0 ") && detail.contains(words))
  }

  @Test(arguments: ["spins", "spins_with_calls"])
  func `the spin limit leaves the run undecided`(mode: String) throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho(mode)
    let result = try bench.orrery(
      "run test.json5?system.options.spin_limit=500ms --json -q", allowing: "echo.py \(mode)")
    #expect(result.code == 2 && result.output.contains("in the main thread of"), "\(result.output)")
  }

  @Test func `a wait that is not simulated leaves the run undecided`() throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho("blocks")
    let scenario = "test.json5?system.options.spin_limit=500ms"
    for verb in ["run \(scenario)", "fuzz \(scenario) --runs 1"] {
      let result = try bench.orrery(verb, allowing: "echo.py blocks")
      let words = result.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
      #expect(result.code == 2, "\(words)")
      #expect(words.contains("Orrery could not simulate") && words.contains("n0 waited in system"))
    }
  }

  @Test func `a malformed reply is a finding, and a node's text cannot steer the terminal`() throws
  {
    let bench = try Workbench.withNodes()
    let flags = "-w echo --node-count 1 --time-limit 1"
    let malformed = try bench.test("echo.py malformed", flags + " --json")
    #expect(try malformed.value("finding.kind") == "a node answered echo without a value in echo")
    let garbage = try bench.test("echo.py garbage", flags)
    #expect(garbage.output.contains("hello") && !garbage.output.contains("\u{1b}"))
  }

  /// The processes that work in a directory below another.
  private func processes(below folder: URL) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: "/proc").filter {
      (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\($0)/cwd"))?
        .hasPrefix(folder.path + "/") == true
    }
  }

  private func eventually(_ holds: () throws -> Bool) rethrows -> Bool {
    for _ in 0..<2_400 {
      if try holds() { return true }
      usleep(50_000)
    }
    return false
  }

  @Test(arguments: ["", "--runs 4 --jobs 1", "--real-time"])
  func `no process outlives a kill -9, and the next run removes its directory`(flags: String) throws
  {
    let bench = try Workbench.withNodes()
    let (temporary, test) = (["TMPDIR": bench.folder.path], "maelstrom test -w echo --node-count 1")
    let command = try bench.start(
      "\(test) --time-limit 9999 \(flags) --bin \(Workbench.python) echo.py lingers",
      environment: temporary)
    #expect(try eventually { try processes(below: bench.folder).count == 2 })
    kill(command.process.processIdentifier, SIGKILL)
    #expect(try eventually { try processes(below: bench.folder).isEmpty })
    #expect(try command.result().code == 137)
    _ = try bench.start("\(test) --bin \(Workbench.python) echo.py exits", environment: temporary)
      .result()
    let names = try FileManager.default.contentsOfDirectory(atPath: bench.folder.path)
    #expect(!names.contains { $0.hasPrefix("orrery-nodes-") })
  }
}
