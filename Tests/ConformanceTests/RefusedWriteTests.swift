import Exploration
import Testing

/// A write that its client has reported as failed never takes effect.
@Suite struct RefusedWriteTests {
  @Test func `a new leader refuses the duplicate of a write that it refused before`() throws {
    let outcome = try Repository.run("replication/failovers-swarm", seed: 0xaf49_1fb2_229a_49ea)
      .outcome
    #expect(outcome.verdict == .valid)
  }

  @Test func `a leader whose lease lapsed does not refuse the duplicate of a write that it logged`()
    throws
  {
    let outcome = try Repository.run("replication/failovers-swarm", seed: 0x5dd2_81a4_e109_6bcf)
      .outcome
    #expect(outcome.verdict == .valid)
  }
}
