import Determinism
import Simulation

extension SimulationExperiment {
  /// Whether a nemesis decides during the run when faults end.
  package var endsFaultsOnCue: Bool { profile.placesFaults }

  /// What a recorded run shows without some of its faults; the record saves finding out those of a nemesis.
  package func outcome(of record: RunRecord, without faults: [Int]) -> Outcome {
    repeating(record, without: faults, recording: .none).outcome
  }

  /// The same run with all that its story needs.
  package func record(of record: RunRecord, without faults: [Int]) -> RunRecord {
    repeating(record, without: faults, recording: .events)
  }

  private func repeating(_ record: RunRecord, without faults: [Int], recording: RecordingLevel)
    -> RunRecord
  {
    let seed: UInt64 = record.outcome.seed
    let first: Int = profile.plan(
      for: world.cluster, within: world.chaos, by: Randomness(seed: seed), besides: script
    ).entries.count
    var experiment: SimulationExperiment = self
    experiment.pinned = (seed, record.plan.dropping(first))
    var omissions: Omissions = Omissions(faults: faults.sorted())
    omissions.mostEntries = record.plan.entries.count
    return experiment.run(seed: seed, recording: recording, without: omissions)
  }
}

extension FaultPlan {
  /// What a run has added to the entries with which it began.
  func dropping(_ first: Int) -> FaultPlan {
    var added: FaultPlan = FaultPlan(Array(entries.dropFirst(first)))
    added.asked = asked.map { $0 - first }
    return added
  }
}
