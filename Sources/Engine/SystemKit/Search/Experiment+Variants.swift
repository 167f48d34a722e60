import Determinism
import Exploration
import Scenarios
import Simulation
import Text

extension Experiment {
  /// The experiment of which every seed may have a scenario of its own.
  init(of variants: ScenarioVariants, defects: [String], unvaried: SimulationExperiment) {
    let variant = {
      @Sendable (seed: UInt64) -> (scenario: Scenario, experiment: SimulationExperiment) in
      guard !variants.isFixed else { return (variants.base, unvaried) }
      do throws(ScenarioError) {
        let scenario = try variants.scenario(for: seed)
        let varied: SimulationExperiment = try variants.system.simulate(scenario, defects: defects)
        return (scenario, varied.within(unvaried.deployment.programs?.context))
      } catch {
        preconditionFailure("values that \(unvaried.name) varies do not fit together: \(error)")
      }
    }
    self.init(
      name: unvaried.name, goals: unvaried.judges.goals, owedEvidence: unvaried.owedEvidence,
      futures: { variant($0).experiment.futures(seed: $0, from: $1) },
      study: { unvaried.canBeCopied ? variant($0).experiment.study(seed: $0) : nil },
      run: { seed, recording, omissions in
        let (scenario, experiment) = variant(seed)
        var record = experiment.run(seed: seed, recording: recording, without: omissions)
        record.outcome.drawn = scenario.drawn
        // What lives outside of the world may not repeat its run, so a second one would refute nothing.
        guard omissions == Omissions(), unvaried.canBeCopied, experiment.failsAtEnd(record)
        else { return record }
        let backlog = BacklogTest(
          system: variants.system, scenario: scenario, defects: defects, seed: seed)
        return backlog.reconsider(record, recording: recording)
      })
    programs = unvaried.deployment.programs
    if programs != nil {
      withContext = { Experiment(of: variants, defects: defects, unvaried: unvaried.within($0)) }
      makeReachTally = { ReachTally(of: variants, unvaried: unvaried) }
    }
    simulation = { variant($0).experiment }
    let base = variants.base
    reach = unvaried.reach(
      dataRoles: variants.system.dataRoles(in: base.cluster), jobs: base.jobRoles)
    if case .finding(let properties, let within) = base.expectation, !base.isExpectationVoid {
      expected = ExpectedFinding(properties, within: within)
    }
  }
}
