import Exploration
import Simulation
import Testing

/// The probe that tests stories must find the event at which a defect acts, and no other.
@Suite struct DefectProbeTests {
  @Test func `the stale vote matters at the event that counts it, and nowhere else`() throws {
    let experiment = try Repository.experiment(named: "raft/defects/raft-stale-vote-reply")
    let study = try #require(experiment.study(seed: 0xce17_718b_df39_4cef))
    let probe = try #require(DefectProbe(study))
    let event = try #require(probe.decidingEvent)
    #expect(study.events(event...event).map(\.text) == ["n1 -> n3  vote granted in term 12"])
    #expect(probe.matters(at: [event]))
    #expect(!probe.matters(at: Array(event - 20..<event) + [event + 1]))
    #expect(!probe.matters(at: []))
  }
}
