import Determinism
import Exploration
import Simulation

extension StoryTeller {
  var needed: Story.Needed? {
    ablation.map { report in
      Story.Needed(
        tries: Ablation.tries, alone: report.trials.map(describe),
        together: report.together.map(describe), without_together: report.withoutTogether,
        with_together: report.withTogether, untried: report.untried.count,
        earlier_faults: report.earlierFaults, runs: report.runs)
    }
  }

  private func describe(_ trial: Ablation.Trial) -> Story.Needed.Trial {
    let instead: String? =
      if case .other(let property, let kind) = trial.effect { "\(property): \(kind)" } else { nil }
    return Story.Needed.Trial(
      text: describe(trial.item), role: trial.role, with: trial.with, without: trial.without,
      instead: instead)
  }

  private func describe(_ item: Ablation.Item) -> String {
    switch item {
    case .trouble(let trouble): return StoryWords.trouble(trouble)
    case .fault(let entry):
      let plan = record.plan.entries[entry]
      let fault = faults.members.first { $0.entry == entry }?.fault ?? plan.fault
      guard let name = faults.name(ofEntry: entry) else {
        return "\(fault) at \(StoryWords.milliseconds(plan.begins)) ms"
      }
      return "\(name) \(fault)"
    }
  }
}

extension Ablation {
  /// The entries of the fault plan without which the violation does not show, or shows less often.
  var entriesToBlame: [Int]? {
    guard untried.isEmpty else { return nil }
    return trials.compactMap { trial in
      guard case .fault(let entry) = trial.item, trial.role != .needless else { return nil }
      return entry
    }
  }
}

extension StoryWords {
  /// A condition of links or clocks.
  static func trouble(_ trouble: Trouble) -> String {
    switch trouble {
    case .loss: "messages that are lost by chance"
    case .duplication: "messages that arrive twice"
    case .reordering: "messages that are held back and overtaken"
    case .corruption: "messages that are damaged"
    case .varyingDelay: "messages that take different times"
    case .clockDrift: "clocks that run fast or slow"
    case .wallOffset: "wall clocks that are off"
    }
  }
}
