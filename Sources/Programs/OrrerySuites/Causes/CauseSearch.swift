import Determinism
import Exploration
import OrreryCapture
import OrreryRunners
import ProtocolKit
import Supervisor

/// Finds what one failure needs, by repeating a failing run with ever less of what its seed has drawn.
///
/// It first tries the hypotheses that a comparison of failing and passing runs suggests, which take a few reruns. The
/// later passes assume nothing, and take dozens.
///
/// The search is a list of passes over `trial`, which always shows the failure. A pass makes it smaller, or ends the
/// search with a cause. It need not watch the budget: a refused rerun is undecided, and so changes nothing.
///
/// Any change may move a race or a random number, and so remove a failure by chance. The search therefore looks for
/// what is enough to bring the failure about on the usual machine, and not for what removes it.
struct CauseSearch {
  /// Returns the cause, or nil to leave that to a later pass.
  private typealias Pass = @Sendable (inout CauseSearch) -> FailureCause?

  private static let passes: [Pass] = [
    { $0.causeInFaults() }, { $0.causeByHypothesis() }, { $0.dropAllStalls() },
    { $0.reduceVariations() }, { $0.reduceStalls() }, { $0.resampleIfInDoubt() },
    { $0.causeOnUsualMachine() }, { $0.causeInChangedOrder() },
  ]

  /// The number of failures to expect among the seeds that test whether chance alone is the cause.
  ///
  /// If it is, all of those seeds pass in one search of twenty.
  private static let expectedFailures: Int = 3
  /// A failure's rate is taken over at least so many runs, since a search begins as soon as one has failed.
  private static let leastRunsOfRate: Int = 4
  /// The most such seeds, for a rare failure.
  private static let mostResamples: Int = 24
  /// The variations in the order in which they are left out; of two that are each enough, the later one stays.
  private static let suspects: [Variation] = [
    .speed, .fileTimes, .shortTransfers, .ports, .processors, .packages, .timeOfDay, .timeZone,
    .date, .listings, .order, .focus,
    .schedule, .addresses, .randomBytes, .hashSeeds,
  ]

  /// What the passes have learned that the failure needs.
  enum Need { case open, faults, noStalls, stalls }

  let failure: SuiteFailure
  let lab: CauseLab
  /// The runs of the campaign that show the failure.
  let failing: [ChangedRun]
  /// The runs of the campaign in which the test has passed.
  let passing: [ObservedRun]
  /// The smallest run so far that shows the failure.
  var trial: ChangedRun
  var need: Need = .open
  /// The earlier tests that the failure was found to need.
  var polluters: [TestName] = []
  /// Whether something has stayed in the run only because a rerun without it was undecided.
  var isInDoubt: Bool = false
  /// False if the search has given up leaving out stalls.
  private(set) var hasFewestStalls: Bool = true
  /// The number of stalls in the cause; 0 unless the search has finished with some.
  private(set) var stallsInCause: Int = 0
  /// Whether the run is another if the clocks start a microsecond later.
  private(set) var isSeededFromClock: Bool = false
  /// The number of seeds that may still test whether chance alone is the cause.
  private var resamples: Int

  init(
    for failure: SuiteFailure, failingIn failing: [ChangedRun], passingIn passing: [ObservedRun],
    in lab: CauseLab
  ) {
    (self.failure, self.failing, self.passing, self.lab) = (failure, failing, passing, lab)
    trial = failing[0]
    resamples = min(
      Self.mostResamples,
      Self.expectedFailures * max(lab.runs, Self.leastRunsOfRate) / failure.count)
  }

  mutating func run() -> FailureCause {
    var cause: FailureCause = runPasses()
    guard isInDoubt, !cause.kinds.isEmpty else { return cause }
    cause.text += "; it may need less, since a rerun with less was undecided"
    cause.isBeyondTolerance = false
    return cause
  }

  private mutating func runPasses() -> FailureCause {
    for pass in Self.passes {
      let cause: FailureCause? = pass(&self)
      // What a pass concludes from refused reruns is not known.
      if lab.reruns.isExhausted { return causeSoFar }
      if let cause { return cause }
    }
    return conclude()
  }

  /// What a search knows that was cut off; it may have come close enough.
  private var causeSoFar: FailureCause {
    guard need != .faults else { return anyFault }
    let isClose: Bool =
      need != .open && trial.choice.stalls != nil && !isOnUsualMachine
      && trial.choice.varied.count <= 1 && stalls.count <= 1
    return isClose && !hasExcessOfStalls ? cause : unknown
  }

  /// Makes the run quick to replay, and says what the search has shown.
  mutating func conclude() -> FailureCause {
    checkWhetherClockOnlySeeds()
    selectTest()
    attempt { $0.choice.varied.removeAll { $0 == .focus } }
    // A replay has the seed's own budget.
    attempt { $0.choice.allowsOverload = true }
    stallsInCause = stalls.count
    return hasFewestStalls || !hasExcessOfStalls ? cause : manyStalls
  }
}

// MARK: Asking for reruns

extension CauseSearch {
  /// Whether a run shows the failure; nil if it is undecided, or was refused.
  func shows(_ run: ChangedRun, before next: [ChangedRun] = []) -> Bool? {
    lab.reruns.report(of: run, before: next)?.answer(about: failure).showsFailure
  }

  /// The first of some runs that shows the failure, or that is known not to.
  func first(of runs: [ChangedRun], failing: Bool) -> ChangedRun? {
    lab.reruns.first(of: runs) { $0.answer(about: failure).showsFailure == failing }
  }

  /// Changes the run, and keeps the change if the failure still shows.
  @discardableResult
  mutating func attempt(_ change: (inout ChangedRun) -> Void) -> Bool {
    let changed: ChangedRun = trial.with(change)
    guard changed == trial || shows(changed) == true else { return false }
    trial = changed
    return true
  }

  /// Goes on with the first of some runs that shows the failure; returns whether there is one.
  mutating func attempt(anyOf runs: [ChangedRun]) -> Bool {
    guard let found = first(of: runs, failing: true) else { return false }
    trial = found
    return true
  }

  /// As `attempt`, for a change whose refusal the cause will rest on.
  private mutating func decide(_ change: (inout ChangedRun) -> Void) -> Bool {
    if attempt(change) { return true }
    if lacksAnswer(to: trial.with(change)) { isInDoubt = true }
    return false
  }

  /// Whether a run was made, and is undecided.
  func lacksAnswer(to run: ChangedRun) -> Bool {
    lab.reruns.report(of: run)?.answer(about: failure) == .undecided
  }

  /// The fewest of some items whose run fails, or else passes, as that of all does; the first are dropped first.
  mutating func fewest<Item>(
    of items: [Item], mayBeNone: Bool = true, failing: Bool = true,
    in run: ([Item]) -> ChangedRun
  ) -> [Item] {
    let reduction: Reduction<Item> = Reduction(
      of: items, mayBeNone: mayBeNone, lookahead: lab.reruns.lookahead
    ) { kept, next in
      let shown: Bool? = shows(run(kept), before: next.map(run))
      return lab.reruns.isExhausted ? .exhausted : .init(isEnough: shown.map { $0 == failing })
    }
    if reduction.isFinished, !reduction.isMinimal { isInDoubt = true }
    if failing, reduction.kept.count < items.count { trial = run(reduction.kept) }
    return reduction.kept
  }

  private mutating func selectTest() {
    guard let unit = failure.unit, trial.choice.tests == lab.draws.variations.choice.tests,
      canSelect
    else { return }
    attempt { $0.choice.tests = [unit.selector] }
  }

  var canSelect: Bool { lab.command.canSelect(under: lab.machine(of: trial).suite.order) }
}

// MARK: Faults

extension CauseSearch {
  /// Finds the fault that a failure needs; nil if it also comes without faults.
  private mutating func causeInFaults() -> FailureCause? {
    guard lab.command.faults != .none else { return nil }
    let calm: ChangedRun = lab.withoutFaults(trial)
    guard let showsWithout = shows(calm) else { return unknown(because: "a rerun was undecided") }
    if showsWithout {
      // No replay can leave out a plan of faults.
      if lab.command.faults == .aimed { trial = calm }
      return nil
    }
    need = .faults
    return lab.command.faults == .aimed ? causeInAimedFaults() : anyFault
  }

  private mutating func causeInAimedFaults() -> FailureCause {
    let ownName: String? = failure.test?.verdict == .afterHeal ? nil : failure.unit?.name
    if ownName.map({ name in attempt { $0.choice.faultedTests = [name] } }) != true {
      let whole: ChangedRun = trial
      let faulted: [String] = lab.reruns.report(of: whole)?.faults.map(\.test) ?? []
      // `fewest` has nothing to try for a single fault.
      if faulted.count == 1 { attempt { $0.choice.faultedTests = faulted } }
      _ = fewest(of: faulted, mayBeNone: false) { kept in
        whole.with { $0.choice.faultedTests = kept }
      }
    }
    guard trial.choice.faultedTests?.count == 1 else { return anyFault }
    if !attempt({ ($0.choice.stalls, $0.choice.varied) = ([], []) }) {
      attempt { $0.choice.stalls = [] }
    }
    guard let (name, fault) = lab.reruns.report(of: trial)?.faults.first else { return anyFault }
    var cause: FailureCause = described(
      fault + (name == ownName ? "" : ", during \(name)"), as: [FailureCause.faultKind])
    cause.test = name == ownName ? nil : name
    return cause
  }
}

// MARK: Variations and chance

extension CauseSearch {
  /// Whether the run needs a certain hash seed or certain random numbers.
  var needsChance: Bool { trial.choice.varied.contains { $0 == .hashSeeds || $0 == .randomBytes } }

  /// The variations that every failing run has had, among which a single cause must be.
  var common: [Variation] {
    Variation.allCases.filter { variation in
      failing.allSatisfy { $0.choice.varied.contains(variation) }
    }
  }

  private mutating func dropAllStalls() -> FailureCause? {
    guard need == .open else { return nil }
    let needsNone: Bool = decide { $0.choice.stalls = [] }
    if !lab.reruns.isExhausted { need = needsNone ? .noStalls : .stalls }
    return nil
  }

  private mutating func reduceVariations() -> FailureCause? {
    guard need == .noStalls else { return nil }
    if !attempt({ $0.choice.varied.removeAll { !$0.isRandomSource } }) {
      let common: [Variation] = common
      attempt { $0.choice.varied.removeAll { !common.contains($0) } }
      reduce { !$0.isRandomSource }
    }
    reduce(variationsWhere: \.isRandomSource)
    resampleIfSeededFromClock()
    return nil
  }

  /// Leaves out as many as possible of the variations that a condition accepts.
  private mutating func reduce(variationsWhere isSuspect: (Variation) -> Bool) {
    let whole: ChangedRun = trial
    let others: [Variation] = whole.choice.varied.filter { !isSuspect($0) }
    _ = fewest(of: Self.suspects.filter { whole.choice.varied.contains($0) && isSuspect($0) }) {
      kept in whole.with { $0.choice.varied = others + kept }
    }
  }

  /// Looks for a seed in which chance is enough, if all else that the run needs may only have moved its numbers.
  private mutating func resampleIfInDoubt() -> FailureCause? {
    let varied: [Variation] = trial.choice.varied
    let hasStalls: Bool = trial.choice.stalls?.isEmpty == false
    // A generator may be seeded from the clock's seconds.
    let chance: [Variation] = [.hashSeeds, .randomBytes] + (hasStalls ? [.timeOfDay] : [])
    if hasStalls || varied.count > 1, varied.contains(where: chance.contains) {
      resample(chance.filter(varied.contains))
    } else if hasStalls {
      // The failure may have outlived the removal of those sources by chance.
      let sources: [Variation] = [.hashSeeds, .randomBytes].filter(common.contains)
      if shows(trial.with { $0.choice.varied += sources }) == false { resample(sources) }
    } else if !varied.isEmpty, !varied.contains(where: common.contains) {
      resample(chance.filter(common.contains))
    }
    return nil
  }

  /// Tries other seeds with only some variations and no stalls, once; returns whether one of them fails.
  @discardableResult
  private mutating func resample(_ sources: [Variation]) -> Bool {
    guard !sources.isEmpty, case let count = exchange(&resamples, with: 0), count > 0 else {
      return false
    }
    let tests: [String] =
      failure.unit.flatMap { canSelect ? [$0.selector] : nil } ?? trial.choice.tests
    let later: [UInt64] = (1...UInt64(count) * VariationRound.length).map { trial.seed &+ $0 }
    var runs: [ChangedRun] = []
    for seed in failing.map(\.seed) + later
    where runs.count < count && sources.allSatisfy(lab.run(of: seed).choice.varied.contains) {
      runs.append(
        trial.with {
          ($0.seed, $0.choice.varied) = (seed, sources)
          ($0.choice.stalls, $0.choice.tests) = ([], tests)
        })
    }
    guard attempt(anyOf: runs) else { return false }
    isInDoubt = false
    // The usual numbers may fail too, and that would not make them any less the cause.
    if sources.count > 1 { reduce { _ in true } }
    return true
  }
}

// MARK: Stalls

extension CauseSearch {
  /// The most reruns that leave out stalls; a failure that needs many small ones is better told by their sum.
  private static let mostStallReruns: Int = 24
  /// The number of the longest stalls that are each tried in place of all.
  private static let mergeCandidates: Int = 2

  /// The stalls of the smallest failing run, as they have occurred in it.
  var stalls: [RerunReport.Stall] {
    trial.choice.stalls?.isEmpty == false ? lab.reruns.report(of: trial)?.stalls ?? [] : []
  }

  /// Whether the stalls exceed the tolerance, and no rerun has shown that they must.
  private var hasExcessOfStalls: Bool {
    guard StallLengths.heldTime(by: stalls) > lab.tolerance else { return false }
    let shorter: [FixedStall] = stalls.map { FixedStall(key: $0.key, length: lab.tolerance) }
    return stalls.count > 1 || shows(trial.with { $0.choice.stalls = shorter }) != false
  }

  /// Finds the fewest and shortest stalls; gives up if the run does not show the failure again, or has no stalls.
  private mutating func reduceStalls() -> FailureCause? {
    guard need == .stalls else { return nil }
    selectTestIfItNeedsStalls()
    if resampleIfSeededFromClock() { return nil }
    guard fixStalls() else {
      return unknown(because: isInDoubt ? "a rerun was undecided" : "a rerun did not fail")
    }
    if !attempt({ $0.choice.varied = [] }) {
      // A stall moves the numbers that Go's runtime draws, and so may seem to cause what only needs a hash seed.
      let needsHashSeed: Bool =
        trial.choice.varied.contains(.hashSeeds)
        && !attempt { $0.choice.varied.removeAll { $0 == .hashSeeds } }
      if needsHashSeed, resample([.hashSeeds]) { return nil }
      attempt { $0.choice.varied.removeAll { !$0.isRandomSource } }
    }
    selectTestIfItNeedsStalls()
    if !mergeStalls(upTo: lab.tolerance) {
      dropStalls()
      mergeStalls(upTo: StallLengths.heldTime(by: stalls))
    }
    shortenStalls()
    reduce { _ in true }
    return nil
  }

  /// Lists the stalls that the seed draws, if possible only those of the test; returns whether the run then fails.
  private mutating func fixStalls() -> Bool {
    guard shows(trial) == true, let all = lab.reruns.report(of: trial)?.stalls, !all.isEmpty else {
      return false
    }
    let fixed: ChangedRun = trial.with { $0.choice.stalls = all.map(FixedStall.init) }
    if all.count < CapturedStall.mostRecorded { lab.reruns.equate(fixed, with: trial) }
    guard attempt(anyOf: [fixed]) else { return false }
    let name: String? = failure.unit?.name
    let own: [RerunReport.Stall] = all.filter { stall in
      stall.test.map { TestName($0).selectable.name == name } == true
    }
    if !own.isEmpty { attempt { $0.choice.stalls = own.map(FixedStall.init) } }
    return true
  }

  /// Runs the test alone, which makes every later rerun quicker, unless it then fails without stalls too.
  private mutating func selectTestIfItNeedsStalls() {
    let whole: ChangedRun = trial
    selectTest()
    if shows(trial.with { $0.choice.stalls = [] }) != false { trial = whole }
  }

  /// Tries one stall in place of several, as long as all of them together; returns whether only one is left.
  @discardableResult
  private mutating func mergeStalls(upTo limit: Nanoseconds) -> Bool {
    let all: [RerunReport.Stall] = stalls
    guard all.count > 1 else { return true }
    let length: Nanoseconds = min(limit, StallLengths.heldTime(by: all))
    let longest: [RerunReport.Stall] = all.filter { !$0.isTick }.sorted { $0.length > $1.length }
    let merged: [ChangedRun] = longest.prefix(Self.mergeCandidates).map { stall in
      trial.with { $0.choice.stalls = [FixedStall(key: stall.key, length: length)] }
    }
    return length > .zero && attempt(anyOf: merged)
  }

  private mutating func dropStalls() {
    let (whole, all): (ChangedRun, [RerunReport.Stall]) = (trial, stalls)
    let run = { (places: [Int]) -> ChangedRun in
      whole.with { $0.choice.stalls = places.sorted().map { FixedStall(all[$0]) } }
    }
    var (smallest, left): (ChangedRun, Int) = (whole, Self.mostStallReruns)
    var met: Set<UInt64> = []
    // Long stalls matter most often, so the short ones are left out first.
    let reduction: Reduction<Int> = Reduction(
      of: all.indices.sorted { all[$0].length < all[$1].length }, lookahead: lab.reruns.lookahead,
      isUsed: { met.contains(all[$0].key) },
      by: { kept, next in
        left -= 1
        guard left >= 0, let report = lab.reruns.report(of: run(kept), before: next.map(run))
        else { return .exhausted }
        let shown: Bool? = report.answer(about: failure).showsFailure
        if shown == true { (smallest, met) = (run(kept), Set(report.stalls.map(\.key))) }
        return .init(isEnough: shown)
      })
    (trial, hasFewestStalls) = (smallest, reduction.isFinished)
    if reduction.isFinished, !reduction.isMinimal { isInDoubt = true }
  }

  /// Bisects for the shortest of a few round lengths with which the stalls still bring the failure about.
  mutating func shortenStalls() {
    let all: [RerunReport.Stall] = stalls
    let total: Nanoseconds = StallLengths.heldTime(by: all)
    guard !all.contains(where: \.isTick), total > .zero else { return }
    var lengths: ArraySlice<Nanoseconds> = StallLengths.round(
      below: total, including: lab.tolerance)[...]
    // The tolerance comes first, since it decides the verdict.
    var next: Int? = lengths.firstIndex(of: lab.tolerance)
    while !lengths.isEmpty {
      let index: Int = next.take() ?? (lengths.startIndex + lengths.endIndex) / 2
      let scaled: [FixedStall] = all.map {
        let length: Int128 = Int128($0.length.count) * Int128(lengths[index].count)
        return FixedStall(
          key: $0.key, length: Nanoseconds(max(1, Int64(length / Int128(total.count)))))
      }
      lengths = decide { $0.choice.stalls = scaled } ? lengths[..<index] : lengths[(index + 1)...]
    }
  }
}

extension FixedStall {
  init(_ stall: RerunReport.Stall) { self.init(key: stall.key, length: stall.length) }
}

// MARK: The clock

/// Tells a failure that depends on the time from one whose random numbers are only seeded from the clock.
extension CauseSearch {
  /// A shift of the clocks that no deadline notices, and that gives a generator seeded from them other numbers.
  static let nudge: Nanoseconds = .microseconds(1)
  /// A failure in more than one run of so many gets a second nudge, since other numbers may well fail too.
  private static let frequentOneIn: Int = 8
  /// From this second of a minute on, a failure that goes with a later clock may be about the change of the minute.
  private static let lastClearSecond: Int = 55
  /// How many later seconds are then tried for a second failure.
  private static let laterSeconds: Int64 = 8

  /// Whether the run differs from the usual one only in when its clock starts.
  var needsOnlyClock: Bool {
    !trial.choice.varied.isEmpty
      && trial.choice.varied.allSatisfy { $0 == .date || $0 == .timeOfDay }
      && stalls.isEmpty
  }

  /// Random numbers may also fail after a nudge, so a date or a time of day is blamed only after some more.
  private mutating func checkWhetherClockOnlySeeds() {
    guard !isSeededFromClock, needsOnlyClock else { return }
    isSeededFromClock = passes(ifClockIsAhead: Self.nudge * 3) || dependsOnSecondsOfClock
  }

  private var dependsOnLastDigitsOfClock: Bool {
    passes(ifClockIsAhead: Self.nudge)
      || failing.count * Self.frequentOneIn > lab.runs && passes(ifClockIsAhead: Self.nudge * 2)
  }

  /// Whether the failure comes and goes with the clock's seconds, as it does if they seed a generator.
  private var dependsOnSecondsOfClock: Bool {
    guard let gap: Int64 = (1...2).first(where: { passes(ifClockIsAhead: .seconds($0)) }) else {
      return false
    }
    // At a minute's end, one second more may be another hour or day; only random numbers would then fail again.
    return lab.machine(of: trial).start.seconds % 60 < Self.lastClearSecond
      || (gap + 1...gap + Self.laterSeconds).contains { seconds in
        var later: ChangedRun = trial
        later.choice.clockOffset = .seconds(seconds)
        return shows(later) == true
      }
  }

  private var dependsOnWallClock: Bool {
    [Self.nudge, Self.nudge * 2].contains { offset in
      var nudged: ChangedRun = trial
      (nudged.choice.clockOffset, nudged.choice.keepsUptime) = (offset, true)
      return shows(nudged) == false
    }
  }

  /// Whether the failure goes with the other hash seed; older versions of Go mix the monotonic clock into theirs.
  private var dependsOnHashSeed: Bool {
    var other: ChangedRun = trial
    other.choice.varied = Variation.allCases.filter {
      trial.choice.varied.contains($0) != ($0 == .hashSeeds)
    }
    return common.contains(.hashSeeds) && shows(other) == false
  }

  func passes(ifClockIsAhead offset: Nanoseconds) -> Bool {
    var nudged: ChangedRun = trial
    nudged.choice.clockOffset = offset
    return shows(nudged) == false && shows(trial) == true
  }

  /// Looks for a time of day that is enough, if the run depends on the clock's last digits; returns whether one is.
  @discardableResult
  private mutating func resampleIfSeededFromClock() -> Bool {
    isSeededFromClock = dependsOnLastDigitsOfClock
    // Chance is now the likely cause, so it is worth more seeds.
    if isSeededFromClock { resamples *= 2 }
    if isSeededFromClock, !dependsOnWallClock, dependsOnHashSeed {
      isSeededFromClock = false
      return resample([.hashSeeds])
    }
    return isSeededFromClock && lab.draws.variations.choice.varied.contains(.timeOfDay)
      && resample([.timeOfDay])
  }
}

// MARK: The usual machine

/// Explains a failure that needs neither a variation nor a stall, by what the passing runs have.
extension CauseSearch {
  /// The number of passing seeds that are tried to see what mends the failure.
  private static let passingSeeds: Int = 3

  private var isOnUsualMachine: Bool {
    trial.choice.varied.isEmpty && trial.choice.stalls?.isEmpty == true
  }

  private mutating func causeOnUsualMachine() -> FailureCause? {
    guard isOnUsualMachine else { return nil }
    guard !isSeededFromClock else { return seedingFromClock }
    let passes: [ChangedRun] = passing.map { lab.run(of: $0.seed) }
    // Anything may mend a race by chance, so a variation counts only if every passing run has had it.
    let common: [Variation] = Variation.allCases.filter { variation in
      !variation.isRandomSource && passes.allSatisfy { $0.choice.varied.contains(variation) }
    }
    // A few runs have much in common by chance.
    let groups: [[Variation]] =
      passes.count < Self.passingSeeds
      ? [Variation.randomSources, common] : [common, Variation.randomSources]
    let starts: [ChangedRun] = groups.filter { !$0.isEmpty }.flatMap {
      varied in
      passes.prefix(Self.passingSeeds).map { pass in
        pass.with {
          $0.choice.stalls = []
          $0.choice.varied.removeAll { !varied.contains($0) }
        }
      }
    }
    guard let start = first(of: starts, failing: false) else {
      guard !passes.isEmpty else {
        return described("unknown; it also fails on the usual machine", as: [])
      }
      guard !starts.contains(where: lacksAnswer) else {
        return unknown(because: "a rerun was undecided")
      }
      return described(
        "the usual timing; it fails without any stall, and passes in other schedules",
        as: [Variation.schedule.rawValue])
    }
    let mended = { (kept: [Variation]) -> ChangedRun in start.with { $0.choice.varied = kept } }
    let mending: [Variation] = fewest(
      of: Self.suspects.filter(start.choice.varied.contains), failing: false, in: mended)
    if mending == [.order], let cause = causeInUsualOrder(mendedBy: mended(mending)) {
      return cause
    }
    selectTest()
    return cause(mendedBy: mended(mending))
  }
}
