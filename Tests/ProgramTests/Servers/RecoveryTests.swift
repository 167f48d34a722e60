import Foundation
import Testing

/// Whether each client, each server and each kind of operation recovers after the heal.
@Suite(.enabled(if: Workbench.canHost)) struct RecoveryTests {
  private static func cut(_ node: String) -> String {
    #"{ at: "500ms", for: "1s", do: "partition", group: ["\#(node)"] }"#
  }

  private static let crash: String = #"{ at: "1s", for: "100ms", do: "crash", node: "n1" }"#

  /// Runs `recovery.py` with a flaw of the server or the driver; the clients follow the servers.
  private func run(
    _ workload: String, server: String = "", driver: String = "", script: String = "",
    servers: Int = 1, clients: String = "count: 2, rate: 10", check: String = "",
    as line: String = "run s.json5 --json"
  ) throws -> Workbench.Result {
    let bench = try Workbench.withNodes()
    let command = { (words: String...) in
      "command: \([Workbench.python, "-S", "recovery.py"] + words)"
    }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: \(servers) }, options: { ready_within: "8s",
          programs: { store: { \(command("server", server)), ready: { port: 7000 } } } } },
        clients: { workload: "\(workload)", \(command("driver", driver)), timeout: "1s", \(clients) },
        faults: { script: [\(script)] }, phases: { chaos: "2s", quiet: "500ms" }, check: { \(check) } }
      """, to: "s.json5")
    return try bench.orrery("\(line) --allow-scenario --no-story --seed 1")
  }

  @Test(arguments: [
    ("lin-kv", "gives-up", "was never served again"),
    ("set", "gives-up", "was never served again"),
    ("queue", "conflicts", "was never served again"),
    ("lock", "conflicts", "never acquired the lock again"),
    ("lin-kv", "hangs", "hung after the heal"),
    ("set", "hangs", "hung after the heal"),
  ])
  func `one client that does not recover is a finding`(
    workload: String, flaw: String, kind: String
  ) throws {
    let script = #"{ at: "1200ms", for: "800ms", do: "partition", group: ["n3"] }"#
    let result = try run(workload, driver: flaw, script: script, clients: "count: 2, rate: 30")
    #expect(
      try result.code == 1 && result.value("finding.kind") == "client \(kind)", "\(result.output)")
    #expect(try result.value("finding.detail", as: String.self)?.hasPrefix("n3 ") == true)
  }

  @Test(arguments: [
    ("lin-kv", "", "count: 2, rate: 10"), ("set", "", "count: 2, rate: 10"),
    ("lock", "", "count: 5, rate: 50"), ("lin-kv", "waits", "count: 2, rate: 10"),
    ("lin-kv", "", #"count: 4, rate: 1, per: "10s""#),
  ])
  func `contention, a low rate and TCP's backoff are no findings`(
    workload: String, flaw: String, clients: String
  ) throws {
    let script = #"{ at: "500ms", for: "1500ms", do: "partition", group: ["n1"] }"#
    let result = try run(workload, driver: flaw, script: script, clients: clients)
    #expect(result.code == 0, "\(result.output)")
  }

  @Test func `a lock must be acquired again`() throws {
    let result = try run(
      "lock", server: "no-lease", script: Self.cut("n1"), clients: "count: 2, rate: 40")
    #expect(
      try result.value("finding.kind") == "client never acquired the lock again", "\(result.output)"
    )
  }

  @Test func `a server that is ready and serves nobody is named`() throws {
    let result = try run("lock", server: "refuses", script: Self.crash, servers: 2)
    #expect(result.code == 1, "\(result.output)")
    #expect(
      result.output.contains("no client of n1 was served, although n1 is ready after a restart"))
    #expect(!result.output.contains("its log"), "\(result.output)")
  }

  @Test func `a cluster that only reads has not recovered`() throws {
    let result = try run(
      "set", server: "read-only", script: Self.crash, clients: "count: 1, rate: 20")
    #expect(result.code == 1 && result.output.contains("had no add succeed in"), "\(result.output)")
  }

  @Test func `the client of a server that is gone for good need not be served`() throws {
    let script = #"{ at: "0s", do: "death", node: "n2" }"#
    let text = try run("lock", script: script, servers: 2, as: "run s.json5")
    #expect(text.code == 0 && text.output.contains("n4 never succeeded"), "\(text.output)")
    #expect(text.output.contains(/commonest error, \d+ times: .*\(code 13\)/), "\(text.output)")
  }

  @Test func `a campaign counts the drivers that were killed`() throws {
    let script = #"{ at: "100ms", for: "500ms", do: "partition", group: ["n1"] }"#
    let result = try run(
      "lin-kv", driver: "hangs", script: script, clients: "count: 1, rate: 20",
      as: "fuzz s.json5 --max-failures 2 --runs 2 --jobs 1")
    #expect(result.output.contains("2 drivers timed out and had to be killed"), "\(result.output)")
  }

  @Test(arguments: [("twice", "fail", 1), ("twice", "report", 0), ("", "fail", 0)])
  func `a queue's duplicates fail where the scenario says so`(
    flaw: String, rule: String, code: Int32
  )
    throws
  {
    let check = rule == "fail" ? #"duplicates: "fail""# : ""
    let result = try run("queue", server: flaw, check: check, as: "run s.json5")
    #expect(result.code == code, "\(result.output)")
    #expect(result.output.contains(/duplicated +yes/) == (flaw == "twice"), "\(result.output)")
  }

  @Test(arguments: ["set", "watch", "queue"])
  func `the summary admits a proven loss`(workload: String) throws {
    let result = try run(workload, server: "forgets", as: "run s.json5")
    #expect(result.code == 1 && result.output.contains(/lost +yes/), "\(result.output)")
  }
}
