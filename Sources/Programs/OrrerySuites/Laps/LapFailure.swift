import Determinism
import Exploration
import ProtocolKit
import Supervisor

/// Decides by experiments whether a test that has failed in a lap is flaky, or only cannot be repeated.
///
/// Laps share their process, so a test may fail because of what earlier ones left, which its users may never see. It is
/// flaky in three cases:
///
/// * The failing lap also fails alone. Stalls and random bytes are keyed by the lap, so that they come again.
/// * The failure moves to another lap if only the wall clock is set ahead.
/// * Without stalls, the first failing lap is far apart in different seeds. That is how chance behaves, as with a
///   generator that was seeded before the test, while something that piles up fails at about the same lap each time.
struct LapFailure {
  enum Verdict {
    case flaky(Finding, FailureCause)
    /// It needs earlier laps, as these words say.
    case repetition(String)
    /// It fails alone without any lap, which is for the runs in other orders to report.
    case needsOtherTests
    case undecided
  }

  /// A run of the test alone that has stopped at the failure.
  private struct Sighting {
    let run: ChangedRun
    let lap: Int
    let finding: Finding
  }

  /// The number of seeds in which the test runs alone.
  static let seeds: Int = 3
  static let wordsOfTwoLaps: String = "fails if the tests run twice in one process"
  /// Each of those seeds gets so many times the laps within which the failure has come, or at least so many laps.
  private static let (patience, fewestLaps): (Int, Int) = (2, 64)
  /// Two first failing laps are about the same if they differ by at most the later one divided by this.
  private static let spreadDivisor: Int = 4

  /// A prime number of seconds, so that no period of a test hides it.
  private static let shift: Nanoseconds = .seconds(1_009)

  private let failure: SuiteFailure
  private let test: TestName
  private let laps: ClosedRange<Int>
  private let lab: CauseLab

  init(_ failure: SuiteFailure, of test: TestName, seenWithin draws: Int, in lab: CauseLab) {
    (self.failure, self.test, self.lab) = (failure, test, lab)
    laps = 1...min(ClosedRange.lastLap, max(Self.fewestLaps, draws * Self.patience))
  }

  /// `runs` are the one that has failed, and others with further seeds.
  func verdict(by runs: [ChangedRun]) -> Verdict {
    lab.reruns.beginSearch(allowing: .max)
    let alone: [ChangedRun] = runs.map {
      $0.with { ($0.choice.tests, $0.choice.laps) = ([test.selector], laps) }
    }
    let plain: ChangedRun = alone[0].with {
      ($0.choice.laps, $0.choice.stalls, $0.choice.varied) = (1...1, [], [])
    }
    guard answer(of: plain) != .sameFailure else { return .needsOtherTests }
    let quiet: [ChangedRun] = alone.map {
      $0.with {
        ($0.choice.stalls, $0.choice.varied) = ([], $0.choice.varied.filter(\.isRandomSource))
      }
    }
    var seen: Sighting?
    for (stalled, unstalled) in zip(alone, quiet) {
      guard let sighting = sighting(in: stalled) else { continue }
      if let verdict = verdict(ofOnly: sighting) { return verdict }
      seen = sighting
      if self.sighting(in: unstalled) != nil { break }
    }
    if seen != nil, let verdict = verdictWithoutStalls(in: quiet) { return verdict }
    guard !lab.reruns.isExhausted, alone.contains(where: { answer(of: $0) != .undecided }) else {
      return .undecided
    }
    return .repetition(
      seen.map { "fails in lap \($0.lap) of one process under stalls, and not in that lap alone" }
        ?? "failed while other tests were repeated too, and passes its laps alone")
  }

  private func answer(of run: ChangedRun) -> RerunAnswer {
    lab.reruns.report(of: run)?.answer(about: failure) ?? .undecided
  }

  private func sighting(in run: ChangedRun) -> Sighting? {
    guard let report = lab.reruns.report(of: run), let first = run.choice.laps?.lowerBound,
      let finding = report.findings.first(where: { $0.signature == failure.signature })
    else { return nil }
    let begun: Int = max(1, report.laps[test.name]?.count ?? 1)
    return Sighting(run: run, lap: first + begun - 1, finding: finding)
  }

  /// The verdict if a failing lap needs no earlier one.
  private func verdict(ofOnly sighting: Sighting) -> Verdict? {
    let only: ChangedRun = sighting.run.with { $0.choice.laps = sighting.lap...sighting.lap }
    guard let again = self.sighting(in: only) else { return verdict(byTimeOf: sighting) }
    lab.reruns.beginSearch(allowing: SuiteFailures.rerunsPerSearch)
    var search: CauseSearch = CauseSearch(for: failure, failingIn: [only], passingIn: [], in: lab)
    var cause: FailureCause = search.run()
    // The whole seed does not show it, so a cause without a short name gets that of the lap.
    if cause.runName == nil { (cause.seed, cause.runName) = (only.seed, name(of: only)) }
    return .flaky(again.finding, cause)
  }

  /// The verdict if the failure leaves its lap when nothing changes but the whole seconds on the wall clock.
  private func verdict(byTimeOf sighting: Sighting) -> Verdict? {
    let run: ChangedRun = sighting.run.with { $0.choice.laps = 1...sighting.lap }
    let later: ChangedRun = run.with {
      ($0.choice.clockOffset, $0.choice.keepsUptime) = (Self.shift, true)
    }
    guard answer(of: later) != .undecided, self.sighting(in: later)?.lap != sighting.lap else {
      return nil
    }
    var cause: FailureCause = FailureCause(
      "the time at which it runs, as with random numbers that are seeded from the clock",
      kinds: [Variation.randomBytes, .laps].map(\.rawValue), seed: run.seed)
    cause.runName = name(of: run)
    return .flaky(sighting.finding, cause)
  }

  /// The verdict if the failure needs no stall.
  private func verdictWithoutStalls(in runs: [ChangedRun]) -> Verdict? {
    var laps: [Int?] = []
    var earliest: Sighting?
    for run in runs {
      let sighting: Sighting? = sighting(in: run)
      guard sighting != nil || answer(of: run) == .passed else { continue }
      laps.append(sighting?.lap)
      if let sighting, sighting.lap < earliest?.lap ?? .max { earliest = sighting }
      guard let earliest else { continue }
      let latest: Int = laps.map { $0 ?? .max }.max() ?? 0
      // A failure that always comes within so few laps would have shown in as many runs, if it needed none before it.
      if latest > lab.runs, latest - earliest.lap > latest / Self.spreadDivisor {
        return .flaky(earliest.finding, chance(behind: earliest))
      }
    }
    guard let earliest else { return nil }
    guard laps.count > 1 else { return .undecided }
    return .repetition(
      earliest.lap == 2 ? Self.wordsOfTwoLaps : "fails in lap \(earliest.lap) of one process")
  }

  /// The source of chance is the first whose change moves the failing lap.
  private func chance(behind sighting: Sighting) -> FailureCause {
    let run: ChangedRun = sighting.run.with { $0.choice.laps = 1...sighting.lap }
    let moves = { (change: (inout ChangedRun) -> Void) -> Bool in
      let other: ChangedRun = run.with(change)
      return other != run && self.answer(of: other) != .undecided
        && self.sighting(in: other)?.lap != sighting.lap
    }
    let needs = { (source: Variation) in moves { $0.choice.varied.removeAll { $0 == source } } }
    let words = { (source: Variation) -> (String, [Variation]) in
      (CauseSearch.clauses(of: self.lab.machine(of: run), among: [source]).joined(), [source])
    }
    // Any other change shifts the clock too.
    let (text, kinds): (String, [Variation]) =
      needs(.randomBytes)
      ? words(.randomBytes)
      : moves { ($0.choice.clockOffset, $0.choice.keepsUptime) = (.microseconds(1), true) }
        ? ("random numbers that are seeded from the clock", [.randomBytes])
        : [.hashSeeds, .addresses, .schedule].first(where: needs).map(words) ?? ("chance", [])
    var cause: FailureCause = FailureCause(
      "\(text); it failed in lap \(sighting.lap) of one process, and may need what earlier laps left",
      kinds: (kinds + [.laps]).map(\.rawValue), seed: run.seed)
    cause.runName = name(of: run)
    return cause
  }

  /// The name of a run of the test alone, with all of its stalls, however many they are.
  private func name(of run: ChangedRun) -> String {
    var name: RunName = RunName(showing: failure.signature)
    (name.tests, name.laps) = ([RunName.code(of: test.selector)], run.choice.laps)
    name.varied = run.choice.varied
    name.stalls = lab.reruns.report(of: run)?.stalls.map(FixedStall.init) ?? []
    return name.text
  }
}
