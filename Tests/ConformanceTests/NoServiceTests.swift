import Catalog
import Exploration
import Foundation
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// What every system says about a run in which nobody is served.
@Suite struct NoServiceTests {
  /// A line of `idle-properties.txt`: a scenario, and the properties that it exercises without any operation.
  private static let rows: [[String]] =
    ((try? Repository.text("Tests/ConformanceTests/idle-properties.txt")) ?? "")
    .replacing("\n  ", with: " ").split(separator: "\n").filter { !$0.hasPrefix("#") }
    .map { $0.split(separator: " ").map(String.init) }

  private static let raftRules = rows.first { $0[0] == "raft/steady" }?.dropFirst() ?? []

  @Test func `every workload of every system has a row`() throws {
    let covered = try Self.rows.map { row in
      let scenario = try Repository.scenario("\(row[0]).json5")
      let workload = try #require(scenario.clients.values(of: "workload").first).string()
      return "\(try scenario.system.protocolValue.string()) \(workload)"
    }
    let all = OrreryCatalog.systems.filter { !["maelstrom", "programs"].contains($0.name) }
      .flatMap { system in system.workloads.map { "\(system.name) \($0)" } }
    // A schedule has no think time: it is a list of statements.
    #expect(Set(all).subtracting(covered) == ["transactions schedule"])
  }

  @Test(arguments: rows)
  func `a property that judged nothing does not hold`(row: [String]) throws {
    let outcome = try Repository.run(
      row[0],
      with: [
        "clients.think": "['1000h', '1000h']", "faults": "{}", "check": "{data_loss: 'fail'}",
        "phases.chaos": "300ms",
      ]
    ).outcome
    let held = outcome.properties.filter { $0.standing == .held }.map(\.name)
      .filter { name in !Self.raftRules.contains { name.hasSuffix("raft-\($0)") } }
    #expect(Set(held).subtracting(row.dropFirst()).sorted() == [])
  }

  @Test(arguments: rows.map { $0[0] })
  func `a cluster whose servers are all dead is a violation`(name: String) throws {
    let servers = try Repository.scenario("\(name).json5").cluster.servers.map { "'\($0)'" }
    // The drain gives every client the time to ask again in the second half of the quiet phase.
    let death = "{at: '0ms', do: 'death', node: [\(servers.joined(separator: ", "))]}"
    let outcome = try Repository.run(
      name, with: ["faults": "{script: [\(death)]}", "check": "{}", "phases.drain": "500ms"]
    )
    .outcome
    #expect(outcome.verdict == .invalid, "\(outcome.properties.filter(\.isInconclusive))")
  }
}
