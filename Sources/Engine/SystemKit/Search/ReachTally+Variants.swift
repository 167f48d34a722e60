import Exploration
import Scenarios

extension ReachTally {
  /// The tally of no runs of a scenario, whose variants have been validated.
  init(of variants: ScenarioVariants, unvaried: SimulationExperiment) {
    var values: [Value] = []
    var all: [SimulationExperiment] = []
    for variation in variants.base.variations where variation.isCovered {
      let places: [Int] = variation.distinctPlaces
      let experiments: [SimulationExperiment] = places.map { place in
        (try? variants.system.simulate(variants.base.variant(place, of: variation), defects: []))
          ?? unvaried
      }
      let checkers: [[String]] = experiments.map { $0.judges.histories.map(\.property) }
      for (place, own) in zip(places, checkers) {
        let special: [String] = own.filter { name in !checkers.allSatisfy { $0.contains(name) } }
        values.append(
          Value(
            at: variation.path, text: variation.text(at: place), label: variation.label(at: place),
            checkers: special))
      }
      all += experiments
    }
    self.init(
      values: values, variants: all.isEmpty ? [unvaried] : all, owing: unvaried.owedEvidence)
  }
}
