import Determinism
import OrreryServers
import ProtocolKit
import Supervisor

/// What the searches for the causes of one campaign's failures share.
final class CauseLab {
  let reruns: CauseReruns
  let draws: MachineDraws
  /// The number of runs that the campaign has made.
  let runs: Int
  let context: CommandContext
  /// The tests that have been found to break a later one, which often break others too.
  var polluters: [TestName] = []

  init(reruns: CauseReruns, draws: MachineDraws, runs: Int, context: CommandContext) {
    (self.reruns, self.draws, self.runs, self.context) = (reruns, draws, runs, context)
  }

  var tolerance: Nanoseconds { draws.variations.stallBudget }

  /// The run of a seed as the campaign has made it.
  func trial(of seed: UInt64) -> Trial {
    var trial: Trial = Trial(seed: seed, choice: draws.variations.choice)
    trial.choice.varied = machine(of: trial).drawn.map(\.variation)
    return trial
  }

  func machine(of trial: Trial) -> VariedMachine { draws.machine(of: trial.seed, by: trial.choice) }
}
