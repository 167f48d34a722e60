// No import here is testable, and neither OrreryServers nor OrreryDrivers is among them. With
// MemberImportVisibility, which all targets have, a member that has left `Maelstrom` does not compile.
import Exploration
import Maelstrom
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// What `import Maelstrom` gives a dependent.
@Suite struct ReleasedInterfaceTests {
  @Test func `it gives both systems`() {
    #expect([System.maelstrom.name, System.programs.name] == ["maelstrom", "programs"])
  }

  @Test func `it gives the log and the results of a run`() throws {
    let record = try System.maelstrom.experiment(
      for: Scenario(SourceText(Self.scenario, file: "s"))
    )
    .run(seed: 1, recording: .events)
    let log = MaelstromLog(record)
    #expect(log.standardErrors.map(\.text) == [""])
    #expect(log.lines(ofStandardError: true, sends: false, receipts: false) == [])
    #expect(MaelstromResults(record, isReplayable: true).figures.map(\.label) == ["messages"])
  }

  /// Its command is not allowed, so the run starts no process.
  private static let scenario = """
    { orrery: 1, name: "s", summary: "Echo.",
      clients: { workload: "echo", count: 1 }, phases: { chaos: "1s", quiet: "10s" },
      system: { protocol: "maelstrom", roles: { server: 1 }, options: { command: ["./none"] } } }
    """
}
