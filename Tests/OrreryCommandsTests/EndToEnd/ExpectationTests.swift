import Foundation
import Testing

/// `expect.within` bounds the search for a scenario's finding.
@Suite struct ExpectationTests {
  private let workbench: Workbench

  init() throws {
    workbench = try Workbench()
    try workbench.write(
      """
      { orrery: 1, name: "s", summary: "A finding is expected of a correct system.",
        system: { protocol: "raft", roles: { server: 3 } }, clients: { workload: "key-value" },
        phases: { chaos: "100ms", quiet: "700ms" }, expect: { finding: ["durability"], within: 3 } }
      """, to: "s.json5")
  }

  @Test(arguments: [
    ("s.json5 --runs 3", 2, true), ("s.json5 --runs 3 --fail-on none", 2, true),
    ("s.json5 --runs 2", 0, true), ("s.json5?clients.keys=2 --runs 3", 0, false),
    ("s.json5?clients.keys=2&expect.within=2 --runs 2", 2, true),
    ("s.json5 --runs 3 --early-stop", 2, true),
  ])
  func `a finding that does not come is reported`(line: String, code: Int32, isNamed: Bool) throws {
    let result = try workbench.orrery("fuzz \(line) --seed 1 --jobs 1")
    #expect(result.code == code, "\(result.output)\(result.errors)")
    #expect(result.output.contains("no violation of durability") == isNamed)
  }

  @Test func `a finding that comes too late is reported`() throws {
    let scenario = "raft/defects/raft-stale-vote-reply?expect.within="
    let options = "--seed 1 --runs 10 --jobs 1 --max-failures 1 --no-story --fail-on none"
    let late = try workbench.orrery("fuzz \(scenario)1 \(options)")
    #expect(late.code == 2 && late.output.contains("the first violation of"), "\(late.output)")
    #expect(try workbench.orrery("fuzz \(scenario)10 \(options)").code == 0)
  }
}
