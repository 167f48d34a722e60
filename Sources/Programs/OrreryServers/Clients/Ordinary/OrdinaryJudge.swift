import Determinism
import OrreryRunners
import ProtocolKit
import Text

/// Decides which tests of a pass are findings, by three oracles that read the run's traffic.
///
/// * A test that has failed is a finding if it was given a wrong answer (`TestTraffic+Answers`).
/// * One that has passed is a finding if a write was applied twice (`TestTraffic+Writes`).
/// * Tests that go on failing against healthy servers are one finding (`RecoveryWatch`).
struct OrdinaryJudge {
  private let suite: TestEpisodes
  /// The failures of the first pass that are no findings, each with the words that the summary shows.
  private var excused: [(test: FailedTest, words: String)] = []
  /// What may be a mistake, but is too often harmless to be a finding, by the names that the runner announces.
  private var warnings: SortedMap<String, String> = SortedMap()
  /// The tests whose failures in the first pass are findings.
  private var failed: [TestName] = []
  /// The episodes whose tests have failed, and so may have left their data behind, in their order.
  private var interrupted: [Int] = []
  private var hasExcusedCommand: Bool = false
  /// The first fault that has hit each test, by the names that the runner announces.
  private var faults: SortedMap<String, String> = SortedMap()
  /// Why the tests of the run cannot be said to pass, if none is a finding.
  private(set) var doubt: String?
  /// How many tests the runner itself has skipped in the last pass.
  private(set) var skipped: Int = 0

  init(of suite: TestEpisodes) { self.suite = suite }

  /// Leaves only the findings in the outcome of a pass; `hasHung` says that the runner had to be killed.
  mutating func judge(_ outcome: inout SuiteOutcome, hasHung: Bool) {
    skipped = outcome.count?.skipped ?? 0
    suite.closePass()
    guard !suite.isOver else { return judge(afterHeal: &outcome) }
    for episode in suite.episodes { faults[episode.name] = faults[episode.name] ?? episode.fault }
    let all: [FailedTest] = outcome.failures.map(\.test).filter { !isLeftOut($0) }
    interrupted = all.map { suite.places(of: name(of: $0)).first ?? 0 }.sorted()
    let stuck: FailedTest? = lastWitness(among: all)
    let verdicts: [FailedTest?] = all.map {
      $0 == stuck ? $0.judged(.afterHeal) : finding(in: $0, hasHung: hasHung)
    }
    outcome.reconsider { test in
      guard let place = all.firstIndex(of: test) else { return nil }
      // Go fails a test with its subtests.
      let subtests: [Int] = all.indices.filter {
        test.hasFailedSubtest && all[$0].name.hasPrefix(test.name + "/")
      }
      if let found = verdicts[place],
        test == stuck || subtests.isEmpty || subtests.contains(where: { verdicts[$0] != nil })
      {
        return found
      }
      let fault: String? = suite.places(of: name(of: test)).compactMap {
        suite.episodes[$0].fault
      }.first
      excused.append((test, "\(test.message ?? test.course), under \(fault ?? "an earlier fault")"))
      return nil
    }
    judgeWrites(in: &outcome)
    failed = outcome.failures.map(\.test.logName)
  }

  private func name(of test: FailedTest) -> String { test.logName.selectable.name }

  private func isLeftOut(_ test: FailedTest) -> Bool {
    suite.options.failing.contains(test.logName.name)
  }

  /// What a failure is a finding as; nil if faults account for it.
  private func finding(in test: FailedTest, hasHung: Bool) -> FailedTest? {
    let own: TestTraffic = TestTraffic(of: name(of: test), in: suite)
    guard own.episodes.last?.followsFault == true else { return test }
    let start: Int = own.episodes.startIndex
    let lastInterrupted: Int? = interrupted.last { $0 < start }
    let followsInterruption: Bool = lastInterrupted != nil
    if hasHung, test.status == .unfinished {
      return !suite.options.isStrict && own.explainsHang(afterInterruption: followsInterruption)
        ? nil : test
    }
    // Without a fault of its own, it may be the first to show what went wrong in a test that has passed.
    let isWitness: Bool =
      own.troubles.isEmpty && suite.episodes[start].beginsWell
      && suite.episodes[(lastInterrupted.map { $0 + 1 } ?? 0)..<start].contains { $0.fault != nil }
    let isMisled: Bool = own.isMisled(test) && (own.fault != nil || isWitness)
    guard isMisled else { return suite.options.isStrict ? test : nil }
    var found: FailedTest = test.judged(.wrongAnswer)
    found.followsInterruption = followsInterruption && !suite.options.isStrict ? true : nil
    return found
  }

  /// The last of the tests that show an application never to have recovered; nil if none is stuck.
  ///
  /// That is usually the same test in each run, and so one finding.
  private mutating func lastWitness(among failures: [FailedTest]) -> FailedTest? {
    for var lapse in suite.recovery.lapses where lapse.isLasting {
      let tests: [(episode: Int, test: FailedTest)] = lapse.witnesses.compactMap { episode in
        guard let test = failures.first(where: { name(of: $0) == suite.episodes[episode].name }),
          case let own = TestTraffic(of: name(of: test), in: suite), own.fault == nil
        else { return nil }
        // On another connection a test may have met the data of an earlier one, before it came to the application.
        let work: [Exchange] = own.exchanges.filter { own.isOwn($0) && $0.isWork }
        let mayBeMisled: Bool =
          work.contains { [.refused, .failed].contains($0.end?.how) }
          || TestTraffic.isAboutAnswer(test)
            && work.contains { !$0.isWrite && $0.sent.place.phase == .body }
        return suite.isOfTests(lapse.link) && mayBeMisled ? nil : (episode, test)
      }
      lapse.witnesses = tests.map(\.episode)
      guard lapse.isLasting, let last = tests.last else { continue }
      // A fixture that has used the server may hold a session, whichever connection its pool has given that.
      let mayBeOfFixture: Bool =
        suite.isOfTests(lapse.link)
        && suite.traffic.exchanges.contains {
          $0.link == lapse.link && $0.isWork && $0.sent.place.phase == .setup
        }
      guard lapse.isOfFixture || mayBeOfFixture else { return last.test }
      warnings[suite.episodes[lapse.episode].name] =
        "\(tests.count) later tests failed, since a connection was never reopened; it may be a fixture's"
    }
    return nil
  }

  private mutating func judgeWrites(in outcome: inout SuiteOutcome) {
    for result in outcome.tests where result.status == .passed {
      guard case let name = (result.logName ?? result.id).name, !name.isEmpty, faults[name] != nil
      else { continue }
      let own: TestTraffic = TestTraffic(of: name, in: suite)
      guard let words = own.repeatedWrite else {
        warnings[name] =
          warnings[name] ?? own.lostWrite.map { "\($0), under \(own.fault ?? "a fault")" }
        continue
      }
      var test: FailedTest = FailedTest(of: result).judged(.wrongWrite)
      (test.error, test.message) = ("\"a write was applied twice\"", words)
      test.followsInterruption = interrupted.contains { $0 < own.episodes.startIndex } ? true : nil
      outcome.reject(test)
    }
  }

  /// A test may fail from the data of an interrupted one, so a failure then counts only beside a service that is stuck.
  private mutating func judge(afterHeal outcome: inout SuiteOutcome) {
    if let usual = suite.options.skipped, skipped > usual {
      doubt = "more tests were skipped after the heal than without faults: \(skipped), not \(usual)"
    }
    let isStuck: Bool = suite.recovery.lapses.contains {
      // A runner that announces no tests gives no witnesses.
      !$0.isOver && !suite.isOfTests($0.link) && (!$0.witnesses.isEmpty || suite.options.count == 0)
    }
    outcome.reconsider { test in
      guard !isLeftOut(test), !failed.contains(test.logName),
        !suite.options.unrepeatable.contains(test.logName.name),
        interrupted.isEmpty || isStuck || test.status == .unfinished
      else { return nil }
      return test.judged(.afterHeal)
    }
  }

  /// Returns whether faults account for the failure of a command that names no failed test.
  mutating func excuseCommand() -> Bool {
    guard !suite.isOver, !suite.options.isStrict, suite.episodes.last?.followsFault == true else {
      return false
    }
    hasExcusedCommand = !TestTraffic(of: nil, in: suite).isMisled(FailedTest(""))
    return hasExcusedCommand
  }

  /// Adds to a test's result the fault that it has met, its expected error and its warning.
  func annotate(_ result: inout TestResult) {
    let name: String = (result.logName ?? result.id).selectable.name
    if name.isEmpty, hasExcusedCommand, result.status.isFailure { result.status = .skipped }
    result.fault = name.isEmpty ? nil : faults[name]
    result.warning = name.isEmpty ? nil : warnings[(result.logName ?? result.id).name]
    result.expectedError = excused.first { $0.test.isSubject(of: result) }?.words
    guard result.status == .skipped else { return }
    if result.expectedError != nil { result.message = "it had an expected error" }
    if suite.options.failing.contains((result.logName ?? result.id).name) {
      result.message = "it fails without faults"
    }
  }
}

extension FailedTest {
  fileprivate init(of result: TestResult) {
    let name: TestName = result.logName ?? result.id
    self.init(name.name)
    (suite, place) = (name.group.isEmpty ? nil : name.group, result.source)
    reportName = result.isFromReport == true ? result.id : nil
  }

  fileprivate func judged(_ verdict: Verdict) -> FailedTest {
    var test: FailedTest = self
    test.verdict = verdict
    return test
  }
}
