import Determinism
package import OrreryRunners
package import ProtocolKit
package import Supervisor

/// What the search for causes has to know about the user's command line.
package protocol SuiteCommand {
  var faults: SuiteFaults { get }
  /// Whether servers run beside the tests.
  var hasServers: Bool { get }
  /// Whether any change of a run gives its maps another order, as in Go.
  var reseedsAtEveryChange: Bool { get }

  /// Whether the runner can run a selection of its tests in some order.
  func canSelect(under order: RunOrder) -> Bool
  /// A shell command that gives some variations to some tests, or to all, without Orrery; nil if none does.
  func nativeCommand(running tests: [TestName], with varied: [Variation], of machine: VariedMachine)
    -> String?
}

/// How the servers of a suite get faults.
package enum SuiteFaults: Sendable {
  case none
  /// Each test may get a fault of its own.
  case aimed
  /// The faults follow a plan for the whole run.
  case planned
}

/// What the searches for the causes of one campaign's failures share.
package final class CauseLab {
  let reruns: Reruns
  let draws: MachineDraws
  /// The number of runs that the campaign has made so far.
  var runs: Int
  let command: any SuiteCommand
  /// The tests that have been found to break a later one, which often break others too.
  var polluters: [TestName] = []

  package init(reruns: Reruns, draws: MachineDraws, runs: Int, command: any SuiteCommand) {
    (self.reruns, self.draws, self.runs, self.command) = (reruns, draws, runs, command)
  }

  var tolerance: Nanoseconds { draws.variations.stallBudget }

  /// The run of a seed as the campaign has made it.
  func run(of seed: UInt64) -> ChangedRun {
    var run: ChangedRun = ChangedRun(seed: seed, choice: draws.variations.choice)
    run.choice.varied = machine(of: run).drawn.map(\.variation)
    return run
  }

  /// Takes in the report of a run of the campaign, which saves a search that rerun.
  package func offer(_ report: RerunReport, of seed: UInt64) {
    reruns.offer(report, of: run(of: seed))
  }

  /// The run of a seed with only those of some variations that it draws, and without a focus.
  func run(of seed: UInt64, within allowed: [Variation]) -> ChangedRun {
    var run: ChangedRun = ChangedRun(seed: seed, choice: draws.variations.choice)
    run.choice.varied.removeAll { $0 == .focus || !allowed.contains($0) }
    run.choice.varied = machine(of: run).drawn.map(\.variation)
    return run.with { _ in }
  }

  func machine(of run: ChangedRun) -> VariedMachine { draws.machine(of: run.seed, by: run.choice) }

  func withoutFaults(_ run: ChangedRun) -> ChangedRun {
    run.with {
      if command.faults == .aimed {
        $0.choice.faultedTests = []
      } else {
        $0.hasPlannedFaults = false
      }
    }
  }
}
