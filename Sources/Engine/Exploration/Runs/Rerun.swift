import Determinism
import Simulation

/// A changed run of a seed as a value, which another process can make.
package struct Rerun: Codable, Hashable, Sendable {
  private var faults: [Int] = []
  private var troubles: [Trouble] = []
  private var mostEntries: Int = .max
  private var turn: Turn?
  private var future: UInt64 = 0

  /// The unchanged run.
  package init() {}

  /// What is omitted is so from the start.
  init(faults: [Int], troubles: [Trouble], mostEntries: Int) {
    (self.faults, self.troubles, self.mostEntries) = (faults, troubles, mostEntries)
  }

  init(future: UInt64, from turn: Turn) { (self.future, self.turn) = (future, turn) }

  /// No later rerun goes on from a future.
  package var isFuture: Bool { turn != nil }

  /// Makes exactly one world, if the experiment's nemesis is pinned.
  package func outcome(of seed: UInt64, in experiment: SimulationExperiment) -> Outcome? {
    if let turn {
      return experiment.past(of: seed, before: turn).map {
        experiment.future(future, of: $0, seed: seed, from: turn).outcome
      }
    }
    var omissions: Omissions = Omissions(faults: faults, troubles: troubles)
    omissions.mostEntries = mostEntries
    return experiment.run(seed: seed, recording: .none, without: omissions).outcome
  }
}
