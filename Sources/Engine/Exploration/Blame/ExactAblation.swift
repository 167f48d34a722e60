import Determinism
import Simulation

/// The ablation of runs that are too expensive for statistics: the finding's own seed, less some faults.
///
/// Such a rerun is the finding's run up to the first fault that it lacks, so that omission is why it ends
/// otherwise. Delta debugging leaves the faults of which none can go, and each of those is needed in this run.
struct ExactAblation {
  private typealias Exhausted = Laboratory.Exhausted

  static let mostRuns: Int = 24

  private let suspects: Suspects
  private var laboratory: Laboratory
  /// The latest fault comes first, so that of faults which substitute for each other the earliest stays.
  private let items: [Ablation.Item]
  private var removed: [Ablation.Item] = []
  private var effects: [(without: [Ablation.Item], effect: Ablation.Effect)] = []

  init(suspects: Suspects, laboratory: Laboratory) {
    (self.suspects, self.laboratory) = (suspects, laboratory)
    items =
      suspects.all.map { .fault($0) }
      + suspects.troubles.filter { $0 != .varyingDelay }.map { .trouble($0) }
  }

  mutating func run() -> Ablation {
    // If the control does not fail, a rerun that passes shows nothing.
    let isRepeatable: Bool = items.isEmpty || (try? effect(without: [])) == .same
    // What is known when the limit is reached stays.
    _ = try? DeltaDebugging.shrink(
      isRepeatable ? items : [],
      leavingOut: { (chunk, _) throws(Exhausted) in
        guard try effect(without: removed + chunk) == .same else { return false }
        removed += chunk
        return true
      })
    var ablation: Ablation = Ablation(trials: [], together: removed, runs: laboratory.runs)
    ablation.isExact = true
    for item in items where !removed.contains(item) {
      // A run that lacks only this, besides what has turned out not to matter.
      let known = effects.last { $0.without.filter { !removed.contains($0) } == [item] }
      guard let effect = known?.effect else {
        ablation.untried.append(item)
        continue
      }
      ablation.trials.append(Ablation.Trial(item: item, exactEffect: effect))
    }
    if removed.count == items.count {
      ablation.contrasts = [Ablation.Contrast(.everything, effect: .same, tally: Ablation.Tally())]
    }
    return ablation
  }

  /// `same` for the same property and kind, since the values differ once a fault is gone.
  private mutating func effect(without some: [Ablation.Item]) throws(Exhausted) -> Ablation.Effect {
    let omitted: [Ablation.Item] = items.filter(some.contains)
    if let known = effects.first(where: { $0.without == omitted }) { return known.effect }
    var arm: Laboratory.Arm = suspects.arm(without: [], from: .start)
    arm.horizon = nil
    arm.omit(omitted)
    effects.append((omitted, try laboratory.wholeRun(arm)))
    return effects[effects.count - 1].effect
  }
}
