import Foundation
import OrreryTesting

/// A system without clients, from scenario files.
struct SimulateScenarioTests {
  private struct OneLeader: Invariants {
    static let rules = [Rule("one-leader", "one node leads", because: "Two would disagree.")]
    var exercised = [0]
    var leader: NodeID?

    init(configuration: Membership, nodeCount: Int) {}

    mutating func observe(
      _ machine: Failover, at node: NodeID, synced: JournalPosition
    ) throws(InvariantViolation) {
      guard machine.isLeader else { return }
      exercised[0] += 1
      if let leader, leader != node {
        throw Self.rules[0].broken("two lead", detail: "\(node) leads too")
      }
      leader = node
    }
  }

  private func system(workloads: [String] = []) -> System {
    System("failover", of: Ruled<Failover, OneLeader>.self, summary: "", workloads: workloads) {
      scenario, _ in Setup(machine: scenario.serverMembers)
    }
  }

  private func withScenario(_ sections: String, body: (String) -> Void) throws {
    let file = FileManager.default.temporaryDirectory.appending(path: "\(UUID()).json5")
    defer { try? FileManager.default.removeItem(at: file) }
    try """
    { orrery: 1, name: "a", summary: "A.", system: { protocol: "failover", roles: { server: 3 } },
      phases: { chaos: "2s", quiet: "1s" }, \(sections) }
    """.write(to: file, atomically: true, encoding: .utf8)
    body(file.path)
  }

  private let partitions = "faults: { partition: { every: '500ms', lasts: ['500ms', '1s'] } },"

  @Test(arguments: ["", "clients: { count: 0 }"])
  func `a system without workloads needs no clients`(clients: String) throws {
    try withScenario(clients) { #expect(simulate(system(), scenario: $0, runs: 2) == nil) }
  }

  @Test(arguments: [
    ("", "missing key \"clients\""), ("clients: { count: 0 }", "between 1 and 32"),
  ])
  func `a system with workloads does`(clients: String, complaint: String) throws {
    try withScenario(clients) { path in
      let text = issue { simulate(system(workloads: ["any"]), scenario: path) }
      #expect(text.contains(complaint), "\(text)")
    }
  }

  @Test func `progress cannot be asked of no clients`() throws {
    try withScenario("check: { eventually: ['progress'] }") { path in
      #expect(issue { simulate(system(), scenario: path) }.contains("there are none"))
    }
  }

  @Test func `a finding fails the test unless the scenario expects it, and then its absence does`()
    throws
  {
    let expect = "expect: { finding: ['one-leader'], within: 10 }"
    try withScenario(partitions) { path in
      #expect(issue { simulate(system(), scenario: path) }.hasPrefix("\"one-leader\" is violated"))
    }
    try withScenario(partitions + expect) {
      let finding = simulate(system(), scenario: $0)
      #expect(finding?.property == "one-leader")
      #expect(simulate(system(), scenario: $0, seed: finding?.seed) == finding)
    }
    try withScenario(expect) { path in
      #expect(
        issue { simulate(system(), scenario: path) }.contains(
          "no violation of one-leader in 10 runs"))
    }
  }

  @Test func `a path leads from the root of the package`() {
    let text = issue { simulate(system(), scenario: "Scenarios/raft/steady.json5") }
    #expect(text.contains("unknown protocol \"raft\""), "\(text)")
    #expect(issue { simulate(system(), scenario: "nowhere") }.contains("cannot read the scenario"))
  }
}
