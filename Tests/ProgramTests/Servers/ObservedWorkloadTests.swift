import Foundation
import Testing

/// The workloads `leader-election` and `scheduled-jobs`, on the programs of `observed.py`.
@Suite(.enabled(if: Workbench.canHost)) struct ObservedWorkloadTests {
  private static let pause: String = #"{ at: "5s", for: "8s", do: "pause", node: "n1" }"#
  private static let shortage: String = #"{ at: "5s", for: "8s", do: "fd-exhaustion", node: "n1" }"#
  private static let step: String =
    #"{ at: "5s", for: "1s", do: "clock-step", node: "n1", step: "-3m" }"#

  /// The kind of the first finding, or `ok`.
  private func verdict(
    roles: KeyValuePairs<String, Int>, flaw: String, clients: String, script: String,
    chaos: Int = 15
  ) throws -> String {
    let bench = try Workbench.withNodes()
    let counts = roles.map { "\($0.key): \($0.value)," }.joined()
    let programs = roles.map { role in
      let words: [String] = [Workbench.python, "-S", "observed.py", role.key, flaw]
      return #"\#(role.key): { command: \#(words), ready: { log: "up" } },"#
    }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { \(counts) }, options: { programs: { \(programs.joined()) } } },
        clients: { deadline: "5s", \(clients) },
        faults: { script: [\(script)] }, phases: { chaos: "\(chaos)s", quiet: "1s" } }
      """, to: "s.json5")
    let result = try bench.orrery("run s.json5 --json --allow-scenario --no-story --seed 1")
    try #require(result.code <= 1, "\(result.output)\(result.errors)")
    if result.code == 0 { return "ok" }
    return try result.value("finding.kind", as: String.self) ?? ""
  }

  @Test(arguments: [
    ("none", "n2", 8, "ok"), ("never-looks", "n2", 8, "two-leaders"),
    ("same-token", "n2", 8, "shared-token"), ("lower-token", "n2", 8, "stale-token"),
    ("gives-up", "n1", 8, "no-leader"), ("backs-off", "n1", 80, "ok"),
  ])
  func `an election outlasts a partition`(flaw: String, node: String, length: Int, kind: String)
    throws
  {
    let found = try verdict(
      roles: ["leases": 1, "candidate": 2], flaw: flaw,
      clients: #"workload: "leader-election", overlap: "5s""#,
      script: #"{ at: "5s", for: "\#(length)s", do: "partition", group: ["\#(node)"] }"#,
      chaos: length + 5)
    #expect(found == kind)
  }

  @Test(arguments: [
    (
      #"{ at: "12s", for: "1s", do: "crash", node: "n2" }"#,
      "candidate takes office with a stale token"
    ),
    (#"{ at: "2s", for: "3s", do: "pause", node: "n2" }"#, "ok"),
    (
      #"{ at: "1s", for: "1ms", do: "lost-reply", node: "n1" }"#,
      "candidate takes office with a stale token"
    ),
    (#"{ at: "1s", for: "1ms", do: "clog", group: ["n1"] }"#, "ok"),
  ])
  func `only a pause or a delay excuses taking office with a stale token`(
    script: String, kind: String
  ) throws {
    let found = try verdict(
      roles: ["leases": 1, "candidate": 2], flaw: "starts-late",
      clients: #"workload: "leader-election", overlap: "5s", every: "2s""#, script: script,
      chaos: 13)
    #expect(found == kind)
  }

  @Test(arguments: [
    ("none", pause, "", "ok"), ("none", pause, #"guarantee: "exactly-once""#, "missed"),
    ("catches-up", pause, #"guarantee: "exactly-once""#, "ok"), ("none", step, "", "ok"),
    ("none", shortage, #"guarantee: "exactly-once""#, "ok"),
    ("oversleeps", step, "", "stalled"), ("oversleeps", step, #"clock_back: "wait""#, "ok"),
  ])
  func `a schedule keeps what it promises`(flaw: String, script: String, keys: String, kind: String)
    throws
  {
    let found = try verdict(
      roles: ["scheduler": 1], flaw: flaw,
      clients: #"workload: "scheduled-jobs", every: "2s", "# + keys, script: script)
    #expect(found == kind)
  }

  @Test func `two schedulers without a lock fire twice`() throws {
    let found = try verdict(
      roles: ["scheduler": 2], flaw: "none", clients: #"workload: "scheduled-jobs", every: "2s""#,
      script: "")
    #expect(found == "duplicated")
  }
}
