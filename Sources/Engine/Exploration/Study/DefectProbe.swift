import Determinism
import ProtocolKit
import Simulation

/// Finds out at which events a planted defect mattered for a violation, by running without it there.
///
/// It exists to test stories, which are told without knowledge of any defect.
package struct DefectProbe {
  private let experiment: SimulationExperiment
  private let seed: UInt64
  private let original: RunRecord

  /// Prepares to probe a run; nil if it violates nothing.
  package init?(_ study: StudiedRun) {
    (experiment, seed) = (study.experiment, study.seed)
    original = experiment.run(seed: seed, recording: .none)
    guard original.outcome.finding != nil else { return nil }
  }

  /// Whether the violation is another one, or none, if the defects are off at just these events.
  package func matters(at events: [UInt64]) -> Bool {
    !recurs(suspending: events.sorted().map { $0...$0 })
  }

  /// An event from which on the defects cannot be switched off without losing the violation, while
  /// they can from the next; nil if they act only before the first event.
  package var decidingEvent: UInt64? {
    let end = original.outcome.events
    guard end > 0, !recurs(suspending: [1...end]) else { return nil }
    var (needed, needless) = (UInt64(1), end + 1)
    while needless - needed > 1 {
      let middle = (needed + needless) / 2
      if recurs(suspending: [middle...end]) { needless = middle } else { needed = middle }
    }
    return needed
  }

  private func recurs(suspending spans: [ClosedRange<UInt64>]) -> Bool {
    var world = experiment.world(seed: seed, recording: .none)
    let again: RunRecord
    do throws(InvariantViolation) {
      for span in spans {
        try world.run(before: EventID(span.lowerBound))
        try DefectSuspension.during {
          Result { () throws(InvariantViolation) in try world.run(through: EventID(span.upperBound))
          }
        }.get()
      }
      again = experiment.complete(&world, seed: seed)
    } catch {
      again = experiment.judge(world, seed: seed, violation: error, isWhole: true)
    }
    return again.outcome.finding == original.outcome.finding
  }
}
