import Exploration
import Simulation
import Testing

/// A write that is retried into the settling time leaves convergence decidable.
struct LateWriteTests {
  @Test func `reads that agree before the settling time is over show convergence`() throws {
    // Two attempts go to a dead coordinator, and the third ends 317 ms before the run.
    let outcome = try Repository.run("percolator/clocks-swarm", seed: 0x44c0_55bc_42b1_ddd2).outcome
    #expect(try outcome.result(of: "convergence").status == .holds)
    #expect(outcome.verdict == .valid)
  }
}
