import Exploration
import TestKit
import Testing

/// A sloppy read that only stand-ins answer shows nothing about the replicas.
@Suite struct SloppyReadTests {
  /// Both replicas of a key take longer than `stand_in_after`, and a final read returns the empty set.
  private static let seed: UInt64 = 0xeb51_fef0_3379_df25

  @Test func `it waives convergence of the reads, but not of the replicas`() throws {
    let outcome = try Repository.run("dynamo/options-swarm", seed: Self.seed).outcome
    #expect(outcome.verdict == .valid)
    #expect(try outcome.result(of: "convergence").waiver == "quorum: \"sloppy\"")
    #expect(try outcome.result(of: "replicas-agree").standing == .held)
  }

  @Test func `it is no finding without the invariants either`() throws {
    let off: KeyValuePairs = ["check.always": "[]"]
    let outcome = try Repository.run("dynamo/options-swarm", with: off, seed: Self.seed).outcome
    #expect(outcome.finding == nil)
    #expect(try outcome.result(of: "convergence").waiver == "quorum: \"sloppy\"")
  }

  @Test(.enabled(if: isAuditing, "an audit"))
  func `it is a finding for whoever asks for convergence`() throws {
    let asked: KeyValuePairs = ["check.eventually": "['convergence']"]
    let outcome = try Repository.run("dynamo/options-swarm", with: asked, seed: Self.seed).outcome
    #expect(outcome.finding?.property == "convergence")
  }

  @Test func `a sloppy quorum that reaches its replicas is judged`() throws {
    let patient: KeyValuePairs = [
      "system.options": "{versions: 'siblings', quorum: 'sloppy'}", "clients.data": "set",
    ]
    let outcome = try Repository.run("dynamo/options-swarm", with: patient, seed: 1).outcome
    #expect(try outcome.result(of: "linearizable").waiver == "quorum: \"sloppy\"")
    #expect(try outcome.result(of: "convergence").standing == .held)
  }
}
