import Determinism
import Exploration
import Simulation

extension Experiment {
  private struct OutOfRuns: Error {}

  /// The same experiment without the faults that a failing run can do without, as far as 60 reruns show.
  func withFewestFaults(of record: RunRecord) -> Experiment {
    let all: [Int] = Array(record.plan.entries.indices)
    var omitted: [Int] = []
    var runsLeft: Int = 60
    _ = try? DeltaDebugging.shrink(all) { (kept) throws(OutOfRuns) in
      guard runsLeft > 0 else { throw OutOfRuns() }
      runsLeft -= 1
      let others: [Int] = all.filter { !kept.contains($0) }
      let outcome: Outcome = run(seed: record.outcome.seed, without: Omissions(faults: others))
        .outcome
      guard outcome.finding?.signature == record.outcome.finding?.signature else { return false }
      omitted = others
      return true
    }
    return Experiment(
      name: name, goals: goals, owedEvidence: owedEvidence,
      run: { [omitted] seed, recording, omissions in
        var omissions: Omissions = omissions
        omissions.faults = Set(omissions.faults + omitted).sorted()
        return run(seed: seed, recording: recording, without: omissions)
      })
  }
}
