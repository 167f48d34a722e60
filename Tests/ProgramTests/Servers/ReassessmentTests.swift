import Foundation
import Testing

/// Whether a server that outlives a fault is ready when `GET /healed` returns.
@Suite(.enabled(if: Workbench.canHost)) struct ReassessmentTests {
  private static let check: String = #"command: ["test", "-d", "/tmp/healthy"], every: "4s""#

  private let bench: Workbench

  init() throws { bench = try Workbench.withNodes() }

  private func run(_ mode: String, ready: String) throws -> Workbench.Result {
    let program: [String] = [Workbench.python, "-S", "survivor.py"]
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 }, options: { ready_within: "40s",
          programs: { store: { command: \(program + ["server", mode]), ready: { \(ready) } } } } },
        clients: { command: \(program + ["test"]) }, phases: { chaos: "test", quiet: "1s" } }
      """, to: "s.json5")
    return try bench.host()
  }

  @Test(arguments: [
    ("logs", check, "12"), ("logs", #"log: "ready""#, "10"), ("silent", #"log: "ready""#, "30"),
    ("closes", "port: 7000", "10"), ("logs", "port: 7000", "30"),
  ])
  func `each heal waits for the recovery`(mode: String, ready: String, seconds: String) throws {
    let result = try run(mode, ready: ready)
    #expect(result.code == 0, "\(result.output)")
    #expect(try bench.logged("waited", by: "n2") == [seconds, seconds])
  }

  @Test func `a health check that never passes again is the server's failure`() throws {
    let result = try run("never", ready: Self.check)
    #expect(try result.value("finding.kind") == "store was not ready again", "\(result.output)")
  }
}
