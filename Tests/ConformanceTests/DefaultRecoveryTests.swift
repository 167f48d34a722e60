import Exploration
import Simulation
import Testing

/// A queue's publishers leave a dead broker unless the scenario says otherwise.
struct DefaultRecoveryTests {
  @Test func `a publisher that does not retry leaves a dead broker by default`() throws {
    let name = "queue-broker/defects/queue-publisher-stays"
    let standard = try Repository.run(name, with: ["system.defects": "[]"]).outcome
    #expect(standard.verdict == .valid)
    let staying = try Repository.run(
      name, with: ["system.defects": "[]", "clients.automatic_recovery": "false"]
    ).outcome
    #expect(staying.finding?.property == "progress")
  }
}
