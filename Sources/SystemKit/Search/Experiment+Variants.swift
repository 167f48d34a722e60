import Determinism
import Exploration
import Scenarios
import Simulation
import Text

extension Experiment {
  /// How many times as long the quiet phase is when a finding at the end of a run is confirmed.
  private static var confirmation: Int64 { 4 }

  /// The experiment of which every seed may have a scenario of its own.
  init(of variants: ScenarioVariants, defects: [String], unvaried: SimulationExperiment) {
    let variant = {
      @Sendable (seed: UInt64) -> (scenario: Scenario, experiment: SimulationExperiment) in
      guard !variants.isFixed else { return (variants.base, unvaried) }
      do throws(ScenarioError) {
        let scenario = try variants.scenario(for: seed)
        return (scenario, try variants.system.simulate(scenario, defects))
      } catch {
        preconditionFailure("values that \(unvaried.name) varies do not fit together: \(error)")
      }
    }
    self.init(
      name: unvaried.name, goals: unvaried.judges.goals, owedEvidence: unvaried.owedEvidence,
      futures: { variant($0).experiment.futures(seed: $0, from: $1) },
      study: { unvaried.programs == nil ? variant($0).experiment.study(seed: $0) : nil },
      run: { seed, recording, omissions in
        let (scenario, experiment) = variant(seed)
        var record = experiment.run(seed: seed, recording: recording, without: omissions)
        record.outcome.drawn = scenario.drawn
        // A stress or an extreme value can leave a backlog that only needs more time to drain.
        // An external program may not repeat its run, so a second one would refute nothing.
        guard scenario.isIntensified, omissions == Omissions(), unvaried.programs == nil,
          experiment.failsAtEnd(record),
          let longer = try? scenario.changing([
            ("phases.quiet", .duration(scenario.world.quiet * Self.confirmation))
          ]),
          var second = try? variants.system.simulate(longer, defects)
            .run(seed: seed, recording: recording),
          second.outcome.verdict == .valid
        else { return record }
        second.outcome.drawn = longer.drawn
        return second
      })
    programs = unvaried.programs
  }
}

extension SimulationExperiment {
  /// Whether a run is not valid only for what is judged when the quiet phase ends.
  fileprivate func failsAtEnd(_ record: RunRecord) -> Bool {
    guard let finding = record.outcome.finding else {
      // Clients that back off during a backlog leave progress undecided.
      return record.outcome.events < record.world.eventLimit
        && record.outcome.properties.contains {
          $0.name == Scenario.Checks.progressName && $0.status == .unknown
        }
    }
    let eventual =
      judges.histories.filter(\.needsWholeRun).map(\.property) + [Scenario.Checks.progressName]
      + (record.evidence?.isAtEnd == true ? [finding.property] : [])
    return record.outcome.properties.allSatisfy {
      $0.status != .violated || eventual.contains($0.name)
    }
  }
}
