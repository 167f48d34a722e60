import Determinism
import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// Assumes that a failure has a single cause, ranks the suspects by what the runs have shown, and confirms one.
///
/// The first rerun has the test alone. If that fails, the cause is one of its stalls or variations, and all further
/// reruns are cheap. Otherwise it is another test, or chance. A wrong assumption only costs these reruns: a cause is
/// stated only if a run with nothing else has failed, and one without it has not.
extension CauseSearch {
  /// Something that may be the cause, with how likely that is; only the ratios of weights matter.
  typealias Suspect<Item> = (item: Item, weight: Double)

  private enum Input {
    case stall(FixedStall)
    case variation(Variation)
  }

  /// The weights of all stalls together, if one of them is long or if none is, and that of a step of the clock.
  private static let (longStalls, briefStalls, tick): (Double, Double, Double) = (8, 2, 0.7)
  /// The number of the longest stalls that are suspects.
  private static let mostSuspectStalls: Int = 32
  /// By these factors a variation gains with each further failing run, and loses with each passing run that has it.
  ///
  /// Such a run does not clear it, since the value may have been another.
  private static let (gain, loss): (Double, Double) = (2, 0.4)
  /// The weight of a variation that some failing run lacks.
  private static let cleared: Double = 0.01
  /// The number of other seeds in which the test runs alone, if it passes alone in the failing one.
  private static let seedsAlone: Int = 4
  /// The number of hash seeds that are tried first, if every change moves them.
  private static let hashSeeds: Int = 6

  mutating func causeByHypothesis() -> FailureCause? {
    guard lab.command.faults == .none else { return nil }
    let alone: ChangedRun = isolated(trial)
    if lab.command.reseedsAtEveryChange, let cause = causeInHashSeed(of: alone) { return cause }
    guard let failsAlone = shows(nudged(alone)) else { return nil }
    if failsAlone { return causeWithin(alone) }
    guard alone.choice.tests != trial.choice.tests else { return nil }
    if let cause = causeInEarlierTest(ifAloneIs: nudged(alone)) { return cause }
    // Several earlier tests may be needed together.
    guard trial == failing[0] else { return nil }
    // The selection may have moved a race, or the test's random numbers.
    let others: [ChangedRun] = otherRuns(Self.seedsAlone, within: Variation.allCases).map(isolated)
    if let other = others.first(where: { shows(nudged($0)) == true }) { return causeWithin(other) }
    return causeInRival()
  }

  /// Tries hash seeds alone, until one has failed and one has passed.
  ///
  /// If every rerun draws anew, halving would end at any suspect by chance. So chance is ruled out before it begins.
  private mutating func causeInHashSeed(of alone: ChangedRun) -> FailureCause? {
    guard common.contains(.hashSeeds) else { return nil }
    let runs: [ChangedRun] = (0..<UInt64(Self.hashSeeds)).map { step in
      alone.with {
        ($0.seed, $0.choice.varied, $0.choice.stalls) = (alone.seed &+ step, [.hashSeeds], [])
      }
    }
    guard let shown = first(of: runs, failing: true), first(of: runs, failing: false) != nil else {
      return nil
    }
    (trial, need) = (shown, .noStalls)
    return conclude()
  }

  /// The hypothesis that the usual value of a source of randomness is one of those that fail.
  private mutating func causeInUsualChance() -> FailureCause? {
    guard let seed = passing.first?.seed else { return nil }
    let usual: ChangedRun = trial
    let run = { (kept: [Variation]) in usual.with { ($0.seed, $0.choice.varied) = (seed, kept) } }
    let sources: [Suspect<Variation>] = Variation.randomSources.filter(common.contains)
      .map { ($0, $0.weight) }.sorted { $0.weight > $1.weight }
    return culprit(among: sources, failing: false, in: run).map { cause(mendedBy: run([$0.item])) }
  }

  /// A run with only the failed test, if the runner can select that.
  func isolated(_ run: ChangedRun) -> ChangedRun {
    run.with {
      $0.choice.varied.removeAll { $0 == .focus }
      guard let unit = failure.unit, lab.command.canSelect(under: .usual) else { return }
      $0.choice.varied.removeAll { $0 == .order }
      $0.choice.tests = [unit.selector]
    }
  }

  /// A failure that outlasts this change does not come from a generator that is seeded from the clock's last digits.
  private func nudged(_ run: ChangedRun) -> ChangedRun {
    run.with { $0.choice.clockOffset = Self.nudge }
  }

  /// The runs of later seeds that have stalls within the tolerance, and `needed`, if they are given some variations.
  func otherRuns(_ count: Int, within allowed: [Variation], having needed: [Variation] = [])
    -> [ChangedRun]
  {
    var runs: [ChangedRun] = []
    for step in 1...UInt64(count) * VariationRound.length where runs.count < count {
      let seed: UInt64 = failing[0].seed &+ step
      let (round, run): (VariationRound, ChangedRun) = (
        lab.draws.round(of: seed), lab.run(of: seed, within: allowed)
      )
      if !round.isCalm, !round.isOverloaded, needed.allSatisfy(run.choice.varied.contains) {
        runs.append(run)
      }
    }
    return runs
  }

  /// Halves some suspects by their weights until one is left; returns it if its own run fails, or else passes.
  ///
  /// A half that is not to blame leaves the other one, without a rerun. `hasControl` says that some rerun has had the
  /// opposite outcome.
  mutating func culprit<Item>(
    among suspects: [Suspect<Item>], failing: Bool = true, in run: ([Item]) -> ChangedRun
  ) -> (item: Item, hasControl: Bool)? {
    var (left, hasControl): (ArraySlice<Suspect<Item>>, Bool) = (suspects[...], false)
    while !left.isEmpty {
      let half: ArraySlice<Suspect<Item>> = Self.firstHalf(of: left)
      let rest: ArraySlice<Suspect<Item>> = left[half.endIndex...]
      let next: [ChangedRun] = [rest, half].filter { !$0.isEmpty }.map {
        run(Self.firstHalf(of: $0).map(\.item))
      }
      let tried: ChangedRun = run(half.map(\.item))
      guard let shown = shows(tried, before: next) else { return nil }
      guard shown == failing else {
        (left, hasControl) = (rest, true)
        continue
      }
      if failing { trial = tried }
      if half.count == 1 { return (half[half.startIndex].item, hasControl) }
      left = half
    }
    return nil
  }

  /// The first suspects that come closest to half of the weight: at least one, and not all of several.
  private static func firstHalf<Item>(of all: ArraySlice<Suspect<Item>>) -> ArraySlice<
    Suspect<Item>
  > {
    var lacking: Double = all.reduce(0) { $0 + $1.weight } / 2
    var count: Int = 0
    for suspect in all.dropLast() {
      guard count == 0 || suspect.weight / 2 < lacking else { break }
      (count, lacking) = (count + 1, lacking - suspect.weight)
    }
    return all.prefix(max(1, count))
  }

  /// The longest stalls of a run that fell in the test, or else of all, each weighted by its length.
  func suspectStalls(in report: RerunReport, ofAllTests: Bool) -> [Suspect<FixedStall>] {
    let own: [RerunReport.Stall] = report.stalls.filter { stall in
      stall.test.map { TestName($0).selectable.name == failure.unit?.name } == true
    }
    let all: [RerunReport.Stall] = ofAllTests || own.isEmpty ? report.stalls : own
    let held: [RerunReport.Stall] = Array(
      all.filter { !$0.isTick }.sorted { $0.length > $1.length }.prefix(Self.mostSuspectStalls))
    let sum: Double = held.reduce(0) { $0 + Double($1.length.count) }
    let isLong: Bool = held.contains { $0.length >= StallLengths.shortest }
    let weight: Double = isLong ? Self.longStalls : Self.briefStalls
    let ticks: [RerunReport.Stall] = all.filter(\.isTick)
    return held.map { (FixedStall($0), weight * Double($0.length.count) / sum) }
      + ticks.map { (FixedStall($0), Self.tick / Double(ticks.count)) }
  }

  /// The variations of a run, the likeliest cause first.
  private func suspectVariations(of run: ChangedRun) -> [Suspect<Variation>] {
    let passes: [[Variation]] = passing.prefix(Int(VariationRound.length)).map {
      lab.run(of: $0.seed).choice.varied
    }
    let common: [Variation] = common
    let all: [Suspect<Variation>] = run.choice.varied.map { variation in
      guard common.contains(variation) else { return (variation, Self.cleared) }
      guard !variation.isRandomSource else { return (variation, variation.weight) }
      let factors: [Double] =
        failing.dropFirst().map { _ in Self.gain }
        + passes.filter { $0.contains(variation) }.map { _ in Self.loss }
      return (variation, factors.reduce(variation.weight, *))
    }
    return all.sorted { $0.weight > $1.weight }
  }

  private static func run(of start: ChangedRun, withOnly inputs: [Input]) -> ChangedRun {
    start.with { run in
      (run.choice.varied, run.choice.stalls, run.choice.allowsOverload) = ([], [], true)
      for input in inputs {
        switch input {
        case .stall(let stall): run.choice.stalls?.append(stall)
        case .variation(let variation): run.choice.varied.append(variation)
        }
      }
    }
  }

  /// Finds the one stall or variation that is enough, in a run whose nudged form has failed.
  private mutating func causeWithin(_ start: ChangedRun) -> FailureCause? {
    guard let report = lab.reruns.report(of: nudged(start)) else { return nil }
    let before: ChangedRun = trial
    let held: [Suspect<Input>] = suspectStalls(
      in: report, ofAllTests: start.choice.tests.count == 1
    )
    .map { (.stall($0.item), $0.weight) }
    let varied: [Suspect<Input>] = suspectVariations(of: start).map {
      (.variation($0.item), $0.weight)
    }
    let run = { (inputs: [Input]) -> ChangedRun in Self.run(of: start, withOnly: inputs) }
    let found: (item: Input, hasControl: Bool)? = culprit(among: held + varied, in: run)
    guard found != nil || held.isEmpty && varied.isEmpty else {
      // The later passes begin with the cheapest run that fails.
      if trial == before { _ = attempt(anyOf: [start]) }
      return nil
    }
    if found?.hasControl != true {
      guard let failsAnyway = shows(run([])) else { return nil }
      if failsAnyway {
        trial = run([])
        if let cause = causeInMissingTest() ?? causeInUsualChance() { return cause }
        trial = before
        return nil
      }
    }
    guard let input = found?.item else { return nil }
    guard case .stall = input else {
      need = .noStalls
      return conclude()
    }
    // The step of the clock may only have given a generator another seed.
    if stalls.contains(where: \.isTick),
      (1...2).contains(where: { passes(ifClockIsAhead: .seconds($0)) })
    {
      trial = before
      return nil
    }
    need = .stalls
    shortenStalls()
    return conclude()
  }
}

extension Variation {
  /// How often it is taken to be the cause, before any run is looked at; a guess, which only decides on the cost.
  fileprivate var weight: Double {
    switch self {
    case .hashSeeds, .randomBytes, .order: 1.5
    case .timeZone, .listings, .date, .processors: 1
    case .timeOfDay, .speed, .ports, .shortTransfers, .fileTimes: 0.5
    case .addresses, .schedule, .packages, .focus, .laps: 0.2
    }
  }
}
