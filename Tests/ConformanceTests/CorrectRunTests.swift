import Exploration
import Simulation
import Testing

/// Rare runs of correct code that a rule could mistake for a violation.
struct CorrectRunTests {
  @Test(arguments: [
    // The engine logs a batch and then stops on an unreadable sector; recovery finds the batch.
    ("storage-engine/corrupt-disk", 0x815e_3fbf_b8b5_008f as UInt64, 68),
    // A follower applies an abort after its leader has answered a late copy with "already done".
    ("commit/failures-swarm", 0x4958_e30a_bf46_2039, 3_595),
    // A server hands a hint off to itself in the event of the sync that makes the write durable.
    ("dynamo/options-swarm", 0x9676_5764_6ebc_e7f1, 1_296),
  ])
  func `the rules accept the run`(scenario: String, seed: UInt64, event: UInt64) throws {
    let outcome = try Repository.run(scenario, seed: seed).outcome
    #expect(outcome.finding == nil)
    #expect(outcome.events > event)
  }

  /// Transactions have one statement, and twelve keys live for 40 ms: by chance no two of them meet.
  @Test func `clients that never meet read back a write, so that isolation is decided`() throws {
    let outcome = try Repository.run("transactions/swarm", seed: 0x18d3_7eaa_7bdd_88a0).outcome
    #expect(try outcome.result(of: "serializable").standing == .held)
  }
}
