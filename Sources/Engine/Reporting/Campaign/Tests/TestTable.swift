import Determinism
package import Exploration
import ProtocolKit

/// What a campaign says of each test of one scenario's test programs; the summary, JSON and JUnit all show this.
package struct TestTable {
  /// How a test fared in all judged runs together.
  package enum Standing: String, Encodable {
    /// It failed in some runs and passed in others, or passed only when its runner retried it.
    case flaky
    case alwaysFails = "always_fails"
    /// It never passed, and some runs skipped it or did not reach it.
    case failsWhenRun = "fails_when_run"
    case alwaysPasses = "always_passes"
    /// It never failed, and some runs skipped it or did not reach it.
    case passesWhenRun = "passes_when_run"
    case skipped
    /// It failed only for reasons that are Orrery's.
    case undecided
    /// It failed only under longer stalls than the user tolerates.
    case sensitiveToLoad = "sensitive_to_load"
    /// It failed only with errors that injected faults account for.
    case expectedErrors = "expected_errors"
    /// It failed in the control run, and no simulated run has a finding about it.
    case failsInControl = "fails_in_control_run"
    /// Only the control run has it, and it passed there.
    case passesInControl = "passes_in_control_run"

    package var isFailing: Bool {
      [.flaky, .alwaysFails, .failsWhenRun, .failsInControl].contains(self)
    }
  }

  /// A test that its runner has named.
  package struct Test {
    package let tally: TestTally
    /// The name with as much of its group as tells it from the other tests.
    package let name: String
    package let standing: Standing
    /// The findings that are failures of this test.
    package let findings: [CampaignResult.Group]
    /// Whether the baseline has all of those findings; nil without a baseline, and for a test that never failed.
    package let isKnown: Bool?
    /// Nil if it has had no laps.
    package let laps: LapTally?

    /// The number of runs and laps that it has passed.
    package var draws: Int { tally.passed.saturatingSum(with: laps?.passed ?? 0) }

    /// What its first failure needs; nil if that was not searched for.
    package var cause: FailureCause? { findings.first { !$0.standsForFurtherTests }?.cause }

    /// Why it failed in the control run, or else in the first run in which it did.
    package var message: String? {
      standing == .failsInControl || tally.failure == nil
        ? findings.first?.example.subject?.test?.message : tally.failure?.message
    }
  }

  /// The named tests, in the order of their groups and names.
  package let tests: [Test]
  /// The findings that are about no single test, such as a crash before the first test.
  package let otherFindings: [CampaignResult.Group]
  /// The number of runs that count: those with a verdict, and those in which only some tests were undecided.
  package let runs: Int
  /// The tests that runners have counted and not named, summed over the runs; nil if there are none.
  package let unnamed: TestTally?
  /// The extremes of the numbers of tests in one run; nil if no run has reported a test.
  package let suite: SuiteTally?
  /// Whether a run that does not name a test has not reached it; otherwise the test may have passed without a name.
  let namesPasses: Bool
  let scenario: String
  let review: CampaignReview

  package init(of judged: CampaignResult.Judged, in review: CampaignReview) {
    let result: CampaignResult = review.result
    let groups: [CampaignResult.Group] = (result.groups + result.loadSensitiveGroups).filter {
      $0.scenario == judged.scenario
    }
    let all: [TestTally] = judged.tally?.tests ?? []
    (self.review, scenario, suite) = (review, judged.scenario, judged.tally?.suite)
    unnamed = all.first(where: \.name.isEmpty)
    let touched: Set<String> = Set((review.caveats + review.caveatsOfRuns).flatMap(\.touches))
    let runs: Int = Self.runsThatCount(of: judged, in: result)
    var named: [TestTally] = Self.joiningSpellings(of: all.filter { !$0.name.isEmpty }, in: runs)
    let unseen: [TestName: Standing] = Self.addTests(onlyOf: result.control, to: &named)
    let ofControl: [TestName: [Int]] = Self.placesOfControlRun(in: groups, adding: &named)
    let namesPasses: Bool = unnamed?.passed ?? 0 == 0 && named.contains { $0.passed > 0 }
    let namesakes: [String: Int] = Dictionary(named.map { ($0.name, 1) }, uniquingKeysWith: +)
    let shared: [CampaignResult.Group] = groups.filter(\.standsForFurtherTests)
    (self.runs, self.namesPasses) = (runs, namesPasses)
    let index: FindingIndex = FindingIndex(of: groups.map(\.example))
    let laps: [TestName: LapTally] = Dictionary((result.laps ?? []).map { ($0.test, $0) }) { $1 }
    let leftovers: [Finding] = result.leftoverGroups.map(\.example)
    var owned: Set<Int> = []
    tests = named.map { tally in
      let places: [Int] = index.places(about: tally, after: ofControl[tally.id] ?? [])
      owned.formUnion(places)
      let own: [CampaignResult.Group] = places.map { groups[$0] }
      let findings: [CampaignResult.Group] = own.isEmpty && tally.failed > 0 ? shared : own
      let isDoubted: Bool =
        !findings.isEmpty && findings.allSatisfy { touched.contains($0.example.signature) }
      let isOfLeftovers: Bool = findings.isEmpty && leftovers.contains(where: tally.isSubject)
      let usual: Standing? = Self.standing(by: findings) ?? unseen[tally.id]
      let known: Standing? = isDoubted ? .undecided : isOfLeftovers ? .expectedErrors : usual
      return Test(
        tally: tally, name: Self.name(of: tally, isUnique: namesakes[tally.name] == 1),
        standing: known ?? Self.standing(of: tally, in: runs, namesPasses: namesPasses),
        findings: findings, isKnown: review.areKnown(findings.filter { !$0.isSensitiveToLoad }),
        laps: laps[tally.id])
    }
    otherFindings = groups.indices.filter { !owned.contains($0) }.map { groups[$0] }
      .filter { !$0.standsForFurtherTests }
  }

  private static func runsThatCount(of judged: CampaignResult.Judged, in result: CampaignResult)
    -> Int
  {
    // Undecided runs are counted for the whole campaign, and not for each scenario.
    result.judged.count == 1
      ? result.runs - result.unknown.count + (judged.tally?.suite?.undecidedRuns ?? 0)
      : judged.tally?.suite?.runs ?? judged.tally?.runs ?? 0
  }

  /// Adds the tests that only the control run has had, and has passed; returns their standings.
  private static func addTests(onlyOf control: ControlRun?, to tallies: inout [TestTally])
    -> [TestName: Standing]
  {
    let own: Set<TestName> = Set(control?.ownTests ?? []).subtracting(tallies.map(\.id))
    tallies = (tallies + own.map(TestTally.init(ofUnseen:))).sorted { $0.id < $1.id }
    return Dictionary(uniqueKeysWithValues: own.map { ($0, .passesInControl) })
  }

  /// Returns the places of the control run's findings by their tests, and adds the tests that only that run has named.
  private static func placesOfControlRun(
    in groups: [CampaignResult.Group], adding tallies: inout [TestTally]
  ) -> [TestName: [Int]] {
    guard groups.contains(where: \.example.isOfControlRun) else { return [:] }
    let index: TallyIndex = TallyIndex(of: tallies)
    var places: [TestName: [Int]] = [:]
    for (place, group) in groups.enumerated() where group.example.isOfControlRun {
      guard let test = group.example.subject?.test else { continue }
      let known: [Int] = index.places(of: group.example)
      let id: TestName = known.count == 1 ? tallies[known[0]].id : test.reportName ?? test.logName
      if known.count != 1, places[id] == nil { tallies.append(TestTally(ofUnseen: id)) }
      places[id, default: []].append(place)
    }
    tallies.sort { $0.id < $1.id }
    return places
  }

  private static func name(of test: TestTally, isUnique: Bool) -> String {
    guard test.isFromReport != true else { return test.id.dotted }
    return isUnique || test.group.isEmpty ? test.name : "\(test.name) (\(test.group))"
  }

  /// The standing of a test whose findings say more than the tally of its runs.
  private static func standing(by findings: [CampaignResult.Group]) -> Standing? {
    if findings.contains(where: \.example.isOfControlRun) { return .failsInControl }
    if findings.areOnlySensitiveToLoad { return .sensitiveToLoad }
    return findings.contains(where: \.example.isOfLaps) ? .flaky : nil
  }

  private static func standing(of test: TestTally, in runs: Int, namesPasses: Bool) -> Standing {
    let asked: Int = runs - (test.leftOut ?? 0)
    if test.failed > 0 {
      let mayHavePassed: Bool = !namesPasses && test.mentions < runs
      if test.passed > 0 || test.runs(with: .passedOnRetry) > 0 || mayHavePassed { return .flaky }
      return test.failed >= asked ? .alwaysFails : .failsWhenRun
    }
    if test.runs(with: .undecided) > 0 { return .undecided }
    if test.expected != nil { return .expectedErrors }
    return test.passed == 0 ? .skipped : test.passed >= asked ? .alwaysPasses : .passesWhenRun
  }

  /// Joins the tallies that one test has under two names, because some runs ended early.
  ///
  /// Such a run leaves no JUnit report, so only the log names its tests, and may not have said what their package is.
  private static func joiningSpellings(of tallies: [TestTally], in runs: Int) -> [TestTally] {
    var byLogName: [TestName: [Int]] = [:]
    for (index, tally) in tallies.enumerated() {
      if let name = tally.logName { byLogName[name, default: []].append(index) }
      let inLog: TestName = tally.logName ?? tally.id
      if !inLog.group.isEmpty { byLogName[TestName(inLog.name), default: []].append(index) }
    }
    var joined: [TestTally?] = tallies
    for (index, tally) in tallies.enumerated() where tally.isFromReport != true {
      guard let others = byLogName[tally.id], others.count == 1, let other = joined[others[0]],
        let own = joined[index], other.mentions <= runs - own.mentions
      else { continue }
      joined[others[0]]?.merge(own)
      joined[index] = nil
    }
    return joined.compactMap(\.self)
  }

  /// The number of runs that ended before a test; nil if the runner does not name the tests that pass.
  package func runsThatMissed(_ test: Test) -> Int? {
    namesPasses ? max(0, runs - test.tally.mentions) : nil
  }

  /// How many tests passed in every run; nil if the runner's counts and names do not tell.
  package var alwaysPassing: Int? {
    guard let suite, suite.unnamedPassed.most > 0 else {
      return tests.count { $0.standing == .alwaysPasses }
    }
    // If every run has attempted equally many tests and named all that failed, then the others have always passed.
    guard suite.runs == runs, suite.attempted.least == suite.attempted.most else { return nil }
    guard runs > 1 else { return suite.passed.least }
    guard suite.unnamedFailed.most == 0 else { return nil }
    return max(
      0,
      suite.attempted.most
        - tests.count {
          $0.tally.failed > 0
            || [.undecided, .expectedErrors, .failsInControl, .flaky].contains($0.standing)
        })
  }

  /// How many of the named tests have met a stall in some run, without those that are always skipped.
  package var stalled: Int { tests.count { $0.standing != .skipped && $0.tally.stalled != nil } }

  /// The same for faults.
  package var faulted: Int { tests.count { $0.standing != .skipped && $0.tally.faulted != nil } }

  /// The number of runs that were to run a test, which are all but the focused runs that left it out.
  package func runs(of test: Test) -> Int { max(0, runs - (test.tally.leftOut ?? 0)) }

  /// The number of runs in which a test passed or failed, as far as its runner tells.
  package func attempts(of test: Test) -> Int {
    let tally: TestTally = test.tally
    let named: Int = tally.passed.saturatingSum(with: tally.failed)
    return namesPasses ? named : named.saturatingSum(with: max(0, runs - tally.mentions))
  }

  /// How many tests no run has attempted, including the most that one run has skipped without naming them.
  package var skipped: Int {
    tests.count { $0.standing == .skipped } + (suite?.unnamedSkipped.most ?? 0)
  }

  /// The reason that most of the skipped tests have given; nil if none has given one.
  package var skipReason: String? {
    let named: [(String, Int)] = tests.filter { $0.standing == .skipped }
      .compactMap { test in test.tally.skipReason.map { ($0, 1) } }
    let others: [(String, Int)] =
      unnamed?.skipReason.map { [($0, suite?.unnamedSkipped.most ?? 0)] } ?? []
    let counts: [String: Int] = Dictionary(named + others, uniquingKeysWith: +)
    return (named + others).map(\.0).min { (counts[$1] ?? 0, $0) < (counts[$0] ?? 0, $1) }
  }

  /// The command that repeats the first failure of a test; nil if it has never failed.
  package func replay(of test: Test) -> String? {
    let own: CampaignResult.Group? = test.findings.first { !$0.standsForFurtherTests }
    return own.map(replay) ?? test.tally.failure.map { review.replayOfRun(scenario, $0.seed) }
  }

  /// The command that repeats the example of a finding, and tells its story.
  func replay(_ group: CampaignResult.Group) -> String {
    review.replayOfFinding?(group) ?? review.replayOfRun(scenario, group.example.seed)
  }
}

extension TestTally {
  /// The number of runs that have reported any outcome for the test.
  var mentions: Int {
    [failed, runs(with: .skipped), runs(with: .undecided), leftOut ?? 0].reduce(passed) {
      $0.saturatingSum(with: $1)
    }
  }
}

extension [CampaignResult.Group] {
  var areOnlySensitiveToLoad: Bool { !isEmpty && allSatisfy(\.isSensitiveToLoad) }
}

extension CampaignResult.Group {
  var isSensitiveToLoad: Bool { cause?.isBeyondTolerance == true }

  /// Whether this is the one finding that releases up to 0.6.0 stored for all failed tests beyond the hundredth.
  package var standsForFurtherTests: Bool { example.subject?.test?.furtherTests != nil }
}
