package import Determinism
import Simulation

extension Ablation {
  /// Reruns the world of a finding with and without its faults, until a cause is known or the limits
  /// are reached.
  ///
  /// `since` is when the story begins: the faults that are active then or later are tested first.
  package init(
    of finding: Finding, in record: RunRecord, of experiment: Experiment, since: Instant,
    limits: Limits = Limits()
  ) {
    var limits = limits
    limits.events = min(
      limits.events, max(Search.leastEvents, record.outcome.events * Search.eventsPerEvent))
    if experiment.isExpensiveToRerun {
      limits.runs = min(limits.runs, ExactAblation.mostRuns)
    }
    var search = Search(
      suspects: Suspects(record, since: since),
      laboratory: Laboratory(
        finding, evidence: record.evidence, experiment: experiment, limits: limits,
        mostEntries: record.world.hasHosts ? record.plan.entries.count : .max))
    guard !experiment.isExpensiveToRerun else {
      var exact: ExactAblation = ExactAblation(
        suspects: search.suspects, laboratory: search.laboratory)
      self = exact.run()
      return
    }
    self.init(trials: [])
    // What is known when the limits are reached stays.
    try? search.run()
    search.report(to: &self)
    try? search.measureTogether(for: &self)
    runs = search.laboratory.runs
  }
}

/// Decides which runs an ablation spends its budget on.
private struct Search {
  typealias Exhausted = Laboratory.Exhausted

  /// The budget grows with the finding's run, so that a short one is explained soon in a debug build too.
  static let eventsPerEvent: UInt64 = 1_000
  static let leastEvents: UInt64 = 200_000
  /// How many faults are tested singly at the most, and how many runs delta debugging may take.
  private static let mostSingles: Int = 10
  private static let mostRemovals: Int = 60
  /// Delta debugging may take one in so many of the events.
  private static let removalShare: UInt64 = 4
  /// After one in so many of the events, a needed fault is enough of an answer, or a contributing one.
  private static let neededShare: UInt64 = 6
  private static let likelierShare: UInt64 = 2
  /// The most pairs of one comparison.
  private static let mostTries: Int = 1_000

  var suspects: Suspects
  var laboratory: Laboratory
  /// The faults without all of which the finding's run fails in the same way.
  var removed: [Int] = []
  var comparisons: [Comparison] = []

  mutating func run() throws(Exhausted) {
    if suspects.ownArm(without: []).horizon != nil {
      suspects.canStopEarly = try laboratory.ownRun(suspects.ownArm(without: [])) == .same
    }
    try remove(from: suspects.recent)
    try remove(from: suspects.earlier)
    let left = (suspects.recent + suspects.earlier).filter { !removed.contains($0) }
    let groups = suspects.groups(of: left)
    comparisons =
      [Comparison(.contrast(.everything), with: Laboratory.Arm(), without: suspects.faultFree)]
      + left.prefix(Self.mostSingles).map { suspects.comparison(ofFault: $0, besides: removed) }
      + groups.map(suspects.comparison(of:)) + suspects.lateComparisons(besides: removed)
    while let place = next {
      try comparisons[place].step(in: &laboratory)
      // Where kinds substitute for one another none is needed, but each may be sufficient.
      let stepped = comparisons[place]
      if let group = stepped.group, stepped.isAboutFault, stepped.tally.role == .needless {
        comparisons.append(suspects.comparison(ofOnly: group))
      }
    }
  }

  /// Removes what the finding's own run does not need, the latest first.
  private mutating func remove(from faults: [Int]) throws(Exhausted) {
    _ = try DeltaDebugging.shrink(
      faults,
      leavingOut: { (chunk, _) throws(Exhausted) in
        guard laboratory.runs < Self.mostRemovals,
          laboratory.events < laboratory.limits.events / Self.removalShare,
          try laboratory.ownRun(suspects.ownArm(without: removed + chunk)) == .same
        else { return false }
        removed += chunk
        return true
      })
  }

  /// Whether some run without any fault shows the violation.
  private var needsNoFault: Bool { comparisons.first?.showsWithout ?? false }

  /// Whether the answer so far is worth what has been spent on it.
  private var isEnough: Bool {
    let roles = comparisons.filter(\.isAboutFault).map(\.tally.role)
    let (spent, most) = (laboratory.events, laboratory.limits.events)
    if needsNoFault || roles.contains(.needed) { return spent >= most / Self.neededShare }
    return roles.contains(.likelier) && spent >= most / Self.likelierShare
  }

  /// The comparison that gets the next pair: the open one that promises the cheapest decision.
  private var next: Int? {
    let isEnough = isEnough
    return comparisons.indices.filter { place in
      let tally = comparisons[place].tally
      return !tally.isSettled && tally.tries < Self.mostTries
        && (!isEnough || isOwed(comparisons[place]))
    }.min { comparisons[$0].price < comparisons[$1].price }
  }

  /// Whether a comparison goes on although a cause is known: every item is tried once, `needed` is
  /// checked to the end, and a second fault that is about to be needed is not cut off.
  private func isOwed(_ comparison: Comparison) -> Bool {
    let tally = comparison.tally
    guard case .item = comparison.question else { return tally.role == .needed }
    let isPromising = tally.without == 0 && tally.with * 4 >= tally.tries
    return tally.tries == 0 || tally.role == .needed
      || isPromising && comparison.isAboutFault && !needsNoFault
  }

  func report(to ablation: inout Ablation) {
    var contrasts: [Ablation.Contrast] = []
    for comparison in comparisons {
      guard let effect = comparison.effect else { continue }
      var tally = comparison.tally
      // A run without any fault is a run without this one.
      if needsNoFault, comparison.isAboutFault { tally.hasCounterexample = true }
      switch comparison.question {
      case .item(let item):
        ablation.trials.append(Ablation.Trial(item: item, effect: effect, tally: tally))
      case .contrast(let scope):
        contrasts.append(Ablation.Contrast(scope, effect: effect, tally: tally))
      }
    }
    ablation.contrasts = contrasts.isEmpty ? nil : contrasts
    ablation.together = removed.sorted().map { .fault($0) }
    let tried = ablation.together + ablation.trials.map(\.item)
    ablation.earlierFaults = suspects.earlier.count { !tried.contains(.fault($0)) }
    let candidates: [Ablation.Item] =
      suspects.recent.sorted().map { .fault($0) } + suspects.troubles.map { .trouble($0) }
    ablation.untried = candidates.filter { !tried.contains($0) }
  }

  /// Counts how often the violation shows without everything that is not needed by itself.
  mutating func measureTogether(for ablation: inout Ablation) throws(Exhausted) {
    let items = ablation.together + ablation.items(.needless)
    guard !items.isEmpty else { return }
    let control = suspects.arm(without: [], from: suspects.beginning(of: items))
    var treated = control
    treated.omit(items)
    // With everything, the finding's own run is known to show it.
    var (with, without) = (1, try laboratory.ownRun(treated) == .same ? 1 : 0)
    for number in 1..<Ablation.tries {
      if try laboratory.neighbour(number, of: control).effect == .same { with += 1 }
      if try laboratory.neighbour(number, of: treated).effect == .same { without += 1 }
    }
    (ablation.withTogether, ablation.withoutTogether) = (with, without)
  }
}
