import Determinism
import Exploration
import OrreryCapture
import OrreryRunners
import OrreryServers
import ProtocolKit
import Supervisor

/// Finds what one failure needs, by repeating a failing run with ever less of what its seed has drawn.
///
/// Any change may move a race or a random number, and so remove a failure by chance. The search therefore looks for
/// what is enough to bring the failure about on the usual machine, and not for what removes it.
struct CauseSearch {
  /// The names of the causes that are no variations.
  static let (stallKind, faultKind): (String, String) = ("stall", "faults")
  /// The number of failures to expect among the seeds that test whether chance alone is the cause.
  ///
  /// If it is, all of those seeds pass in one search of twenty.
  private static let expectedFailures: Int = 3
  /// The most such seeds, for a rare failure.
  private static let mostResamples: Int = 24
  /// The variations in the order in which they are left out; of two that are each enough, the later one stays.
  static let suspects: [Variation] = [
    .speed, .fileTimes, .shortTransfers, .ports, .processors, .packages, .timeOfDay, .timeZone,
    .date, .listings, .order, .focus,
    .schedule, .addresses, .randomBytes, .hashSeeds,
  ]

  let finding: Finding
  let lab: CauseLab
  /// The smallest run so far that shows the failure.
  var trial: Trial
  /// False if the search has given up leaving out stalls.
  var hasFewestStalls: Bool = true
  /// The number of stalls in the cause; 0 unless the search has finished with some.
  private(set) var stallsInCause: Int = 0
  /// The runs of the campaign that show the failure.
  let failing: [Trial]
  /// The seeds of the campaign's runs that do not show it.
  let passing: [UInt64]
  /// Whether the failure has gone when its run was repeated without stalls.
  var needsStalls: Bool = false
  /// Whether the run is another if the clocks start a microsecond later.
  var isSeededFromClock: Bool = false
  /// The number of seeds that may still test whether chance alone is the cause.
  var resamples: Int

  init(
    for group: CampaignResult.Group, failingIn failing: [Trial], passingIn passing: [UInt64],
    in lab: CauseLab
  ) {
    (finding, self.failing, self.passing, self.lab, trial) = (
      group.example, failing, passing, lab, failing[0]
    )
    resamples = min(Self.mostResamples, Self.expectedFailures * lab.runs / group.count)
  }

  /// The failed test by its name in the log; nil if the failure is one of the whole command.
  var test: TestName? {
    guard let test = finding.subject?.test else {
      return finding.subject?.interruptedTests?.first?.selectable
    }
    return test.furtherTests == nil ? test.logName.selectable : nil
  }

  mutating func run() -> FailureCause {
    if let cause = causeInFaults() { return cause }
    if !reduceToCommonVariations() {
      if attempt({ $0.choice.stalls = [] }) {
        reduceVariations()
        resampleIfSeededFromClock()
      } else {
        needsStalls = !lab.reruns.isExhausted
        guard reduceStalls() else { return unknown }
      }
      resampleIfInDoubt()
    }
    let isUsual: Bool = trial.choice.varied.isEmpty && trial.choice.stalls?.isEmpty == true
    if isUsual { return causeOnUsualMachine() }
    if trial.choice.stalls?.isEmpty == true,
      trial.choice.varied.contains(where: \.changesEarlierTests), !needsChance,
      let cause = causeInOrder()
    {
      return cause
    }
    return conclude()
  }

  /// Makes the run quick to replay, and says what the search has shown.
  private mutating func conclude() -> FailureCause {
    let isFinished: Bool = !lab.reruns.isExhausted
    checkWhetherClockOnlySeeds()
    selectTest()
    attempt { $0.choice.varied.removeAll { $0 == .focus } }
    // A replay has the seed's own budget.
    attempt { $0.choice.allowsOverload = true }
    if isFinished { stallsInCause = stalls.count }
    guard
      StallLengths.heldTime(by: stalls) <= lab.tolerance || isMeasuredBeyondTolerance
        || isFinished && hasFewestStalls
    else {
      let needed: [Variation] = trial.choice.varied.filter { !$0.isRandomSource && $0 != .focus }
      let others: String = Self.clauses(of: lab.machine(of: trial), among: needed)
        .joined(separator: ", and ")
      let text: String =
        "many stalls together, which the reruns have not narrowed down"
        + (others.isEmpty ? "" : "; it may only shift the timing that \(others)")
      return isFinished ? described(text, as: [Self.stallKind] + needed.map(\.rawValue)) : unknown
    }
    // A search that was cut off may have come close enough.
    return isFinished || trial.choice.varied.count <= 1 && stalls.count <= 1 ? cause : unknown
  }

  /// Whether a run shows the failure; nil if it is undecided, or if there is no time for it.
  func shows(_ trial: Trial) -> Bool? {
    lab.reruns[trial].flatMap { $0.isUndecided ? nil : $0.signatures.contains(finding.signature) }
  }

  /// Changes the run, and keeps the change if the failure still shows.
  @discardableResult
  mutating func attempt(_ change: (inout Trial) -> Void) -> Bool {
    var changed: Trial = trial
    change(&changed)
    changed.choice.varied = Variation.allCases.filter(changed.choice.varied.contains)
    guard changed == trial || shows(changed) == true else { return false }
    trial = changed
    return true
  }

  /// The fewest of some items that are enough for a condition, which holds for all; the first are dropped first.
  func fewest<Item>(of items: [Item], mayBeNone: Bool = true, where holds: ([Item]) -> Bool)
    -> [Item]
  {
    StallCheck(of: items, orderedBy: { _, _ in false }) { kept in
      let isEnough: Bool = (mayBeNone || !kept.isEmpty) && holds(kept)
      return lab.reruns.isExhausted ? nil : (kept, isEnough)
    }.kept
  }

  /// Leaves out as many as possible of the variations that a condition accepts.
  mutating func reduce(variationsWhere isSuspect: (Variation) -> Bool) {
    let others: [Variation] = trial.choice.varied.filter { !isSuspect($0) }
    var copy: CauseSearch = self
    _ = fewest(of: Self.suspects.filter { trial.choice.varied.contains($0) && isSuspect($0) }) {
      kept in
      copy.attempt { $0.choice.varied = others + kept }
    }
    trial = copy.trial
  }

  mutating func selectTest() {
    guard let test, trial.choice.tests == lab.draws.variations.choice.tests, canSelect else {
      return
    }
    attempt { $0.choice.tests = [test.selector] }
  }

  var canSelect: Bool {
    TestRunner.canSelect(in: lab.context.arguments.words, under: lab.machine(of: trial).suite.order)
  }

  /// Whether the run needs a certain hash seed or certain random numbers.
  var needsChance: Bool { trial.choice.varied.contains { $0 == .hashSeeds || $0 == .randomBytes } }

  /// The variations that every failing run has had, among which a single cause must be.
  var common: [Variation] {
    Variation.allCases.filter { variation in
      failing.allSatisfy { $0.choice.varied.contains(variation) }
    }
  }

  /// Tries only what all failing runs have in common, which most often is the cause; returns whether it is.
  private mutating func reduceToCommonVariations() -> Bool {
    let (original, suspects): (Trial, [Variation]) = (trial, common.filter { !$0.isRandomSource })
    guard failing.count > 1, !suspects.isEmpty,
      attempt({ ($0.choice.varied, $0.choice.stalls) = (suspects, []) })
    else { return false }
    reduce { _ in true }
    // With other random numbers, a failure that came by chance is likely to go.
    var other: Trial = trial
    other.choice.varied += original.choice.varied.filter(\.isRandomSource)
    if !trial.choice.varied.isEmpty, shows(other) != false { return true }
    trial = original
    return false
  }

  private mutating func reduceVariations() {
    if !attempt({ $0.choice.varied.removeAll { !$0.isRandomSource } }) {
      let common: [Variation] = common
      attempt { $0.choice.varied.removeAll { !common.contains($0) } }
      reduce { !$0.isRandomSource }
    }
    reduce(variationsWhere: \.isRandomSource)
  }

  /// Looks for a seed in which chance is enough, if all else that the run needs may only have moved its numbers.
  private mutating func resampleIfInDoubt() {
    let varied: [Variation] = trial.choice.varied
    let hasStalls: Bool = trial.choice.stalls?.isEmpty == false
    // A generator may be seeded from the clock's seconds.
    let chance: [Variation] = [.hashSeeds, .randomBytes] + (hasStalls ? [.timeOfDay] : [])
    if hasStalls || varied.count > 1, varied.contains(where: chance.contains) {
      resample(chance.filter(varied.contains))
    } else if hasStalls {
      // The failure may have outlived the removal of those sources by chance.
      var other: Trial = trial
      let sources: [Variation] = [.hashSeeds, .randomBytes].filter(common.contains)
      other.choice.varied = Variation.allCases.filter((varied + sources).contains)
      if shows(other) == false { resample(sources) }
    } else if !varied.isEmpty, !varied.contains(where: common.contains) {
      resample(chance.filter(common.contains))
    }
  }

  /// Tries other seeds with only some variations and no stalls, once; returns whether one of them fails.
  @discardableResult
  mutating func resample(_ sources: [Variation]) -> Bool {
    guard !sources.isEmpty, case let count = exchange(&resamples, with: 0), count > 0 else {
      return false
    }
    let tests: [String] = test.flatMap { canSelect ? [$0.selector] : nil } ?? trial.choice.tests
    let later: [UInt64] = (1...UInt64(count) * VariationRound.length).map { trial.seed &+ $0 }
    let seeds: [UInt64] = (failing.map(\.seed) + later).filter { seed in
      sources.allSatisfy(lab.trial(of: seed).choice.varied.contains)
    }
    let isEnough: Bool = seeds.prefix(count).contains { seed in
      attempt {
        ($0.seed, $0.choice.varied, $0.choice.stalls, $0.choice.tests) = (seed, sources, [], tests)
      }
    }
    // The usual numbers may fail too, and that would not make them any less the cause.
    if isEnough, sources.count > 1 { reduce { _ in true } }
    return isEnough
  }
}
