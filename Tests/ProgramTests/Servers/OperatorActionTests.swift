import Foundation
import Testing

/// A role's `actions` and `members`, and the time to settle.
@Suite(.enabled(if: Workbench.canHost)) struct OperatorActionTests {
  private static func words(_ mode: String) -> String {
    ([Workbench.python, "-S", "members.py"] + mode.split(separator: " ").map(String.init))
      .description
  }

  private static func fault(_ words: String, at second: Int = 1) -> String {
    #"{ at: "\#(second)s", do: "command", node: "n1", command: \#(words) },"#
  }

  /// The members n1 and n2, the spare n3, and the drivers n4 and n5; n1 runs a command each second.
  private static func cluster(
    running modes: [String], fewest: Int = 2, env: String = "", script: String = ""
  ) throws -> Workbench {
    let bench = try Workbench.withNodes()
    let commands = modes.enumerated().map { fault(words($1), at: $0 + 1) }.joined()
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 3 }, options: { ready_within: "4s", programs: {
          store: { command: \(words("serve")), ready: { log: "began" }, env: { \(env) },
            members: { spares: 1, fewest: \(fewest),
              add: \(words("add $ORRERY_MEMBER")), remove: \(words("expel $ORRERY_MEMBER")) } } } } },
        clients: { workload: "echo", count: 2, rate: 5, command: \(words("drive")) },
        faults: { script: [\(commands) \(script)] }, phases: { chaos: "3s", quiet: "1s" } }
      """, to: "s.json5")
    return bench
  }

  @Test func `a spare replaces a member, and takes over its driver`() throws {
    let run = try Self.cluster(running: ["add n3", "expel n2"]).narrate()
    #expect(
      run.code == 0
        && run.tells(
          "n1 runs the command", "n3 logs: began among n1,n2 and n3", "n2 exited with code 0",
          "n5 moves from n2 to n3"),
      "\(run.text)")
    #expect(run.count("n2 exited") == 1, "\(run.text)")
  }

  @Test func `no fault starts a spare, and no removal leaves too few members`() throws {
    let crash = #"{ at: "1s", for: "1s", do: "power-loss", node: "n3" }"#
    let run = try Self.cluster(running: ["expel n2"], script: crash).narrate()
    #expect(run.code == 0 && run.tells("since members.fewest is 2"), "\(run.text)")
    #expect(!run.tells("n3 logs") && !run.tells("n2 exited"), "\(run.text)")
  }

  @Test func `a node whose removal is in doubt is restarted and not blamed`() throws {
    let run = try Self.cluster(running: ["expel n2"], fewest: 1, env: #"STATUS: "1""#).narrate()
    #expect(run.code == 2 && run.tells("n5 moves from n2 to n1"), "\(run.text)")
    #expect(run.tells("n2 exited with code 0", "n2 exited with code 1"), "\(run.text)")
  }

  @Test(arguments: [0, 1])
  func `a spare must become ready only if its addition has succeeded`(status: Int) throws {
    let run = try Self.cluster(running: ["add n3"], env: #"BROKEN: "n3", STATUS: "\#(status)""#)
      .narrate()
    #expect(run.code == 1 + status && run.count("n3 exited with code 1") > 1, "\(run.text)")
    #expect(run.tells("failed starts, and was not ready") == (status == 0), "\(run.text)")
  }

  @Test func `another member repeats a failed change after the heal`() throws {
    let run = try Self.cluster(running: ["add n3"], env: #"BROKEN: "n3", UNABLE: "n1""#).narrate()
    #expect(run.code == 1 && run.tells("n2 tries again to add n3"), "\(run.text)")
  }

  @Test(arguments: [(#"UNABLE: "n1""#, false), (#"BROKEN: "n3", STATUS: "1""#, true)])
  func `a campaign names the doubts that remain`(env: String, remains: Bool) throws {
    let result = try Self.cluster(running: ["add n3"], env: env)
      .orrery("fuzz s.json5 --allow-scenario --runs 1 --jobs 1")
    for words in ["n3 was still joining", "in 1 run n3 exited while it was joining"] {
      #expect(result.output.contains(words) == remains, "\(result.output)")
    }
    #expect(result.code == (remains ? 2 : 0), "\(result.output)")
  }

  @Test func `an action excuses no exit`() throws {
    let words = Workbench.operated("asks shutdown")
    let run = try Workbench.operating(
      "keeps", role: "actions: { tidy: \(words) }", faults: "script: [\(Self.fault(words))]"
    ).narrate()
    #expect(run.code == 1 && run.tells("server-keeps-running"), "\(run.text)")
  }

  @Test func `an action that hangs is killed, and a campaign names it`() throws {
    let (hangs, works) = (#"["sleep", "1d"]"#, #"["true"]"#)
    let bench = try Workbench.operating(
      "keeps", role: "actions: { hangs: \(hangs), works: \(works) }",
      options: #"ready_within: "4s""#, faults: "script: [\(Self.fault(hangs)) \(Self.fault(works))]"
    )
    let run = try bench.narrate()
    #expect(run.code == 0 && run.tells("n1 kills the command", "signal 9"), "\(run.text)")
    let summary = try bench.orrery("fuzz s.json5 --allow-scenario --runs 1 --jobs 1").output
    #expect(summary.contains("operator actions never reached: hangs\n"), "\(summary)")
  }

  @Test(arguments: [
    (#"actions: { tidy: ["true", "unheard-of"] }"#, "true unheard-of"),
    (#"actions: { one: ["true"], two: ["true"] }"#, "two has the same command as one"),
    (#"members: { remove: ["true"] }"#, "does not say which node to remove"),
  ])
  func `an action needs permission, and a command of its own`(role: String, told: String) throws {
    let result = try Workbench.operating("keeps", role: role, faults: "").orrery("run s.json5")
    #expect(result.code > 2 && result.errors.contains(told), "\(result.errors)")
  }

  @Test func `servers settle before time zero, however short ready_within is`() throws {
    let bench = try Workbench.operating(
      #"["sh", "-c", "echo began; sleep 19; echo early; sleep 2; echo late; sleep 1d"]"#,
      options: #"settle: "20s", ready_within: "2s""#, faults: "")
    #expect(try bench.host().code == 0)
    let times = try bench.read(".orrery/runs/s@0x1/n1.log").split(separator: "\n")
      .compactMap { $0.split(separator: " ").first.flatMap { Double($0)?.rounded() } }
    #expect(times == [-20, -1, 1])
  }
}
