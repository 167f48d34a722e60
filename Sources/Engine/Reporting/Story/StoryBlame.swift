import Determinism
package import Exploration
package import Simulation

extension StoryTeller {
  /// The table of the ablation; nil if none was made.
  package var needed: Story.Needed? {
    let labels = Dictionary(faults.named.map { ($0.entry, $0.name) }) { first, _ in first }
    return ablation.map {
      StoryBlame(ablation: $0, plan: record.plan, labels: labels, name: name(ofFault:)).needed
    }
  }

  private func name(ofFault entry: Int) -> String {
    let plan = record.plan.entries[entry]
    let fault = faults.members.first { $0.entry == entry }?.fault ?? plan.fault
    guard let name = faults.name(ofEntry: entry) else {
      return "\(fault) at \(StoryWords.time(plan.begins))"
    }
    return "\(name) \(fault)"
  }
}

/// Picks the rows of the blame table from an ablation, and sums up the rest.
struct StoryBlame {
  typealias Row = Story.Needed.Trial

  let ablation: Ablation
  let plan: FaultPlan
  /// The short names of the entries that the story shows, such as `F1`.
  var labels: [Int: String] = [:]
  /// What the story calls an entry of the plan.
  let name: (Int) -> String

  var needed: Story.Needed {
    let alone = ablation.trials.map(row)
    let causes = self.causes
    let jitter = ablation.trials.filter { $0.item == .trouble(.varyingDelay) && $0.role.isBlamed }
    let decided = causes.map(\.row) + jitter.map(row)
    return Story.Needed(
      tries: Ablation.tries, alone: alone,
      together: ablation.together.map(text), without_together: ablation.withoutTogether,
      with_together: ablation.withTogether, untried: ablation.untried.count,
      earlier_faults: ablation.earlierFaults, runs: ablation.runs, is_exact: ablation.isExact,
      decided: decided, summary: summary(besides: causes.map(\.group)),
      names_cause: !causes.isEmpty || noFaultSentence != nil)
  }

  /// The blamed rows; a kind or a condition is named once, by its strongest and most specific row.
  private var causes: [(group: Ablation.Group, row: Row)] {
    var found: [(group: Ablation.Group, row: Row)] = []
    let contrasts = (ablation.contrasts ?? []).compactMap(cause)
    for role in [Ablation.Role.needed, .likelier] {
      for trial in ablation.trials where trial.role == role {
        let group = group(of: trial.item)
        let isNew = trial.item.isFault || !found.contains { $0.group == group }
        if isNew, group != .trouble(.varyingDelay) { found.append((group, row(trial))) }
      }
      for new in contrasts where new.row.role == role && new.row.is_only_fault == nil {
        if !found.contains(where: { $0.group == new.group }) { found.append(new) }
      }
    }
    // What else could have caused it matters only while it is open what did.
    guard !found.contains(where: { $0.row.role == .needed }) else { return found }
    return found
      + contrasts.filter { new in
        new.row.is_only_fault == true && new.row.role.isBlamed
          && !found.contains { $0.group == new.group }
      }
  }

  private func cause(_ contrast: Ablation.Contrast) -> (group: Ablation.Group, row: Row)? {
    let tally = contrast.tally
    var row = Row(
      text: "", role: tally.role, tries: tally.tries, with: tally.with,
      without: tally.without, masked: tally.masked, instead: contrast.effect.instead)
    switch contrast.scope {
    case .kind(let kind):
      row.text = "any \(kind) fault"
      return (.kind(kind), row)
    case .late(let trouble, let since):
      row.text = "\(StoryWords.trouble(trouble)) after \(StoryWords.time(since))"
      return (.trouble(trouble), row)
    case .only(let group):
      switch group {
      case .kind(let kind): row.text = "\(kind) as the only kind of fault"
      case .trouble(let trouble): row.text = "\(StoryWords.trouble(trouble)) as the only fault"
      }
      row.is_only_fault = true
      return (group, row)
    case .everything: return nil
    }
  }

  private func row(_ trial: Ablation.Trial) -> Row {
    Row(
      text: text(trial.item), role: trial.role, tries: trial.tries, with: trial.with,
      without: trial.without, masked: trial.masked, instead: trial.effect.instead)
  }

  func text(_ item: Ablation.Item) -> String {
    switch item {
    case .trouble(let trouble): StoryWords.trouble(trouble)
    case .fault(let entry): name(entry)
    }
  }

  func group(of item: Ablation.Item) -> Ablation.Group {
    switch item {
    case .trouble(let trouble): .trouble(trouble)
    case .fault(let entry): .kind(plan.entries[entry].fault.kind.rawValue)
    }
  }
}

extension Ablation {
  /// The entries of the fault plan that the violation may depend on; nil if some were not tested.
  ///
  /// Faults that are not needed singly stay among them if only groups of faults are blamed.
  var entriesToBlame: [Int]? {
    guard untried.isEmpty else { return nil }
    let hasSubstitutes = (contrasts ?? []).contains { contrast in
      if case .late = contrast.scope { false } else { contrast.tally.role.isBlamed }
    }
    let isPinned = trials.contains { $0.item.isFault && $0.role == .needed }
    return trials.compactMap { trial in
      guard case .fault(let entry) = trial.item else { return nil }
      return trial.role != .needless || hasSubstitutes && !isPinned ? entry : nil
    }
  }

  /// The entries that a story has to show: each blamed fault, and of a blamed kind at least one.
  package func blamedEntries(of plan: FaultPlan) -> [Int] {
    let singles: [(entry: Int, trial: Trial)] = trials.compactMap { trial in
      if case .fault(let entry) = trial.item { (entry, trial) } else { nil }
    }
    var blamed: [Int] = singles.filter(\.trial.role.isBlamed).map(\.entry)
    for contrast in contrasts ?? [] where contrast.tally.role.isBlamed {
      let isOfKind = { (entry: Int) -> Bool in
        let kind: String = plan.entries[entry].fault.kind.rawValue
        return contrast.scope == .kind(kind) || contrast.scope == .only(.kind(kind))
      }
      guard !blamed.contains(where: isOfKind) else { continue }
      blamed += singles.filter { isOfKind($0.entry) && $0.trial.effect != .same }.prefix(1).map(
        \.entry)
    }
    return blamed
  }
}

extension Ablation.Effect {
  fileprivate var instead: String? {
    if case .other(let property, let kind) = self { "\(property): \(kind)" } else { nil }
  }
}

extension StoryWords {
  /// A condition of links or clocks.
  static func trouble(_ trouble: Trouble) -> String {
    switch trouble {
    case .loss: "message loss"
    case .duplication: "message duplication"
    case .reordering: "message reordering"
    case .corruption: "message corruption"
    case .varyingDelay: "latency jitter"
    case .clockDrift: "clock drift"
    case .wallOffset: "clock skew"
    }
  }
}
