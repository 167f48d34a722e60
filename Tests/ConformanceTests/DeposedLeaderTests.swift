import Exploration
import Testing

/// A broker that leads without knowing that it was replaced must not rewind a consumer.
@Suite struct DeposedLeaderTests {
  /// The leader of epoch 7 commits a record of epoch 5, which the leader of epoch 6 never had.
  @Test func `a record that a later leader has committed is polled once`() throws {
    let outcome = try Repository.run("batch/leader-changes", seed: 0x8e5f_421c_0f40_56d6).outcome
    #expect(outcome.verdict == .valid)
  }
}
