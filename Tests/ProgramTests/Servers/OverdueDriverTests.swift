import Foundation
import Testing

/// What becomes of a driver that exceeds its timeout during the faults.
@Suite(.enabled(if: Workbench.canHost)) struct OverdueDriverTests {
  private let bench: Workbench

  init() throws { bench = try Workbench.withNodes() }

  private func run(_ mode: String) throws -> Workbench.Result {
    let command = { (mode: String) in "command: \([Workbench.python, "-S", "overdue.py", mode])" }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 }, options: { ready_within: "4s",
          programs: { store: { \(command("server")), ready: { port: 7000 } } } } },
        clients: { workload: "unique-ids", \(command(mode)), timeout: "1s", count: 1, rate: 5 },
        phases: { chaos: "5s", quiet: "100ms" } }
      """, to: "s.json5")
    return try bench.host()
  }

  @Test(arguments: [
    ("deadlocks", "it is in deadlock (overdue.py:"),
    ("stand-in-deadlocks", "it waits in futex without a timeout"),
    ("reads", "it waits in recvfrom on its connection to 10.0.0.1:7000"),
  ])
  func `one that never answers is a finding that says where it waits`(mode: String, place: String)
    throws
  {
    let result = try run(mode)
    #expect(try result.value("finding.kind") == "client hung during the faults", "\(result.output)")
    #expect(result.code == 1 && result.output.contains(place), "\(result.output)")
    let standIns: Int = try bench.logged("started", by: "n2").count { $0 == "as stand-in" }
    #expect(standIns == (mode == "reads" ? 1 : 2))
  }

  @Test(arguments: [("backs-off", 1), ("exclusive", 1), ("writes", 0)])
  func `a late answer is no finding`(mode: String, unknown: Int) throws {
    let result = try run(mode)
    #expect(try result.code == 0 && result.value("operations.info") == unknown, "\(result.output)")
    #expect(try bench.logged("started", by: "n2").contains("as stand-in") == (mode != "writes"))
  }

  @Test func `one that answers late must work again`() throws {
    let result = try run("breaks")
    #expect(try result.value("finding.kind") == "client was never served again", "\(result.output)")
  }

  @Test func `the exit of a stand-in leaves the run undecided`() throws {
    let result = try run("stand-in-exits")
    #expect(result.code == 2 && result.output.contains("two cannot run"), "\(result.output)")
  }
}
