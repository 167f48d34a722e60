import Determinism
import OrreryBase
package import OrreryCapture
package import ProtocolKit
import Text

/// What the log of a test program says about its tests, in words that are the same for every seed.
///
/// `SuiteOutcome` reconciles it with the run's JUnit reports.
package struct TestResults {
  /// A failed test, with the assertion and the time span that the detailed account of a failing run shows.
  package struct Failure {
    package var test: FailedTest
    /// The assertion that failed; nil if the runner's report shows none.
    package let assertion: TestAssertion?
    /// When in the simulation the test ran; nil if the times of the output were not recorded, or do not tell.
    package let span: ClosedRange<Moment>?
  }

  /// How a test that the log names has ended.
  struct Outcome {
    let id: TestID
    var result: TestResult
  }

  private let log: TestLog
  private let readings: [Attribution.Reading]
  private let names: TestNames
  private let facts: SortedMap<TestID, TestFacts>
  /// The numbers of the lines that report each failed test.
  private let failureLines: SortedMap<TestID, [Int]>
  /// The name of a runner whose banner or summary the log has; nil if it has none.
  package let runner: String?

  init(of log: TestLog, transcripts: [Transcript]) {
    self.log = log
    let attribution: Attribution = Attribution(of: transcripts)
    readings = log.records.replacing(
      TestNames.numberingSecretTwins(in: attribution.readings, of: log), owners: attribution.owners)
    var named: [Transcript] = transcripts
    log.records.nameSuites(in: &named)
    names = TestNames(in: readings, transcripts: named)
    facts = Self.facts(in: readings)
    failureLines = Self.failureLines(in: readings)
    runner = zip(Runners.all, transcripts).first { $1.runs.contains(where: \.isRecognised) }?.0.name
  }

  /// The runners' own totals, or the sum of their progress signs if that is more; nil if the log has neither.
  package var count: TestCount? {
    var totals: TestCount?
    var signs: [TestResult.Status] = []
    var hasEmptyPackage: Bool = false
    for reading in readings {
      switch reading.event {
      case .totals(let count): totals = (totals ?? TestCount()) + count
      case .counted(let status): signs.append(status)
      case .foundNoTests: hasEmptyPackage = true
      default: continue
      }
    }
    return TestCount.fuller(of: [totals, signs.isEmpty ? nil : TestCount(of: signs)])
      ?? (hasEmptyPackage && !hasUncountedTests ? TestCount() : nil)
  }

  /// Whether a runner says that tests have run, without saying how many.
  package var hasUncountedTests: Bool {
    readings.contains { if case .ranUncountedTests = $0.event { true } else { false } }
  }

  /// Whether a package of Go has succeeded without any output.
  package var hasSilentPackage: Bool {
    readings.contains { if case .silentPackage = $0.event { true } else { false } }
  }

  /// The packages or tasks whose results a runner took from its cache, so that their tests did not run.
  package var cachedSuites: [String] {
    readings.compactMap {
      if case .cached(let suite) = $0.event { log.secrets.masking(suite) } else { nil }
    }
  }

  /// The reason that most of the skipped tests have given; nil if none has given one.
  package var skipReason: String? {
    readings.compactMap { reading -> String? in
      if case .skipped(_, let reason?) = reading.event { reason.trimmed } else { nil }
    }.commonest.map { log.secrets.masking($0) }
  }

  /// The exit code by which the last runner would say that it has found no test.
  package var emptyExitCode: Int32 {
    for reading in readings.reversed() {
      if case .exitsWithoutTests(let code) = reading.event { return code }
    }
    return 0
  }

  /// The outcome of every test that the log names with one, in the order of their names.
  var outcomes: [Outcome] {
    let titles: [TestEvent] = failureLines.filter(\.value.isEmpty).map { .failed($0.key, .unknown) }
    var mentions: SortedMap<TestID, (position: Int, skipReason: String?)> = SortedMap()
    // Many records may come at one line, so each counts as a line of its own.
    var records: Int = 0
    let named: [(id: TestID, event: TestEvent, position: Int)] = readings.compactMap { reading in
      if reading.isRecorded { records += 1 }
      return reading.event.test.map { ($0, reading.event, reading.line + records) }
    }
    // The sort is stable, and makes each insertion an append.
    for (id, event, position) in named.sorted(by: { $0.id < $1.id }) {
      if !mentions.contains(key: id) { mentions[id] = (position, nil) }
      if case .skipped(_, let reason?) = event, mentions[id]?.skipReason == nil {
        mentions[id]?.skipReason = log.secrets.masking(reason.trimmed)
      }
    }
    let printed: SortedMap<TestID, Int64> = printedDurations
    let all: [(test: TestID, status: TestResult.Status)] = Attempts.outcomes(
      of: readings.map(\.event) + titles)
    return all.filter { !$0.test.name.isEmpty }.map { id, status in
      let name: TestName = names.test(id, hiding: log.secrets).logName
      var result: TestResult = TestResult(name.name, in: name.group, status: status)
      result.position = mentions[id]?.position
      result.source = facts[id]?.source.map {
        SourceLine($0.line, of: log.secrets.masking($0.file))
      }
      result.duration = facts[id]?.duration ?? printed[id]
      if status == .skipped { result.message = mentions[id]?.skipReason ?? "" }
      return Outcome(id: id, result: result)
    }
  }

  /// The nanoseconds that the line of each test's outcome states after its name.
  private var printedDurations: SortedMap<TestID, Int64> {
    let all: [(test: TestID, time: Nanoseconds)] = readings.compactMap { reading in
      let index: Int = reading.line - log.droppedLines - 1
      guard !reading.isRecorded, reading.event.status != nil, let test = reading.event.test,
        log.lines.indices.contains(index), let rest = log.lines[index].after(test.name)
      else { return nil }
      return Nanoseconds(endOf: rest).map { (test, $0) }
    }
    var times: SortedMap<TestID, Int64> = SortedMap()
    for (test, time) in all.sorted(by: { $0.test < $1.test }) { times[test] = time.count }
    return times
  }

  /// The failed tests whose own output has one of some phrases, and whether a phrase stands apart from any test.
  ///
  /// A line belongs to the test that was last mentioned, if that has begun or failed. After a pass or a skip it
  /// belongs to the next test, which has printed it before its result. The reason for a skip and a section about
  /// other tests excuse no failure.
  func failedTests(mentioning phrases: [String]) -> (tests: [TestID], isGeneral: Bool) {
    let mentions: [Attribution.Reading] = readings.filter { $0.event.test != nil && !$0.isRecorded }
    var found: (tests: [TestID], isGeneral: Bool) = ([], false)
    let skips: SortedMap<Int, Bool> = SortedMap(
      setOf: readings.filter { $0.event.status == .skipped && !$0.isRecorded }.map(\.line))
    var (next, endOfReports): (Int, Int) = (0, 0)
    for (index, text) in log.lines.enumerated() where !phrases.isEmpty {
      let line: Int = log.droppedLines + index + 1
      if Pytest.endsReportsOfFailures(text) { endOfReports = line }
      guard phrases.contains(where: text.has), !skips.contains(key: line) else { continue }
      while next < mentions.count, mentions[next].line <= line { next += 1 }
      let previous: Attribution.Reading? = mentions[..<next].last
      if let previous, previous.line < endOfReports { continue }
      let hasEnded: Bool = previous?.event.status.map { !$0.isFailure } ?? false
      let isOfNext: Bool = previous == nil || hasEnded && previous?.line != line
      let owner: Attribution.Reading? = isOfNext ? mentions[next...].first : previous
      if isOfNext, owner?.event.followsOtherTests(afterResult: hasEnded) == true { continue }
      guard let test = owner?.event.test else {
        found.isGeneral = true
        continue
      }
      if failureLines[test] != nil, found.tests.last != test { found.tests.append(test) }
    }
    for (test, told) in facts where failureLines[test] != nil {
      let lines: [String] = told.reason.map { [$0.message] + $0.continuation } ?? []
      if lines.contains(where: { phrases.contains(where: $0.has) }) { found.tests.append(test) }
    }
    found.tests += parents(failingOnlyWith: found.tests)
    return found
  }

  /// The Go tests that have failed only through subtests among `tests`, directly or through further levels of subtests.
  private func parents(failingOnlyWith tests: [TestID]) -> [TestID] {
    guard tests.contains(where: { $0.name.has("/") }) else { return [] }
    let failed: [TestID] = Array(failureLines.keys)
    var excused: SortedMap<TestID, Bool> = SortedMap(setOf: tests)
    var parents: [TestID] = []
    // Subtests sort after their parent, so in reverse order they are settled first.
    for index in failed.indices.reversed() where names.isGoTest(failed[index]) {
      let subtests: [TestID] = failed[(index + 1)...].prefix {
        $0.name.hasPrefix(failed[index].name)
      }
      .filter { GoTest.isSubtest($0, of: failed[index]) }
      guard !subtests.isEmpty, subtests.allSatisfy(excused.contains(key:)) else { continue }
      excused[failed[index]] = true
      parents.append(failed[index])
    }
    return parents
  }

  private static func facts(in readings: [Attribution.Reading]) -> SortedMap<TestID, TestFacts> {
    let all: [(test: TestID, facts: TestFacts)] = readings.compactMap {
      if case .described(let test, let facts) = $0.event { (test, facts) } else { nil }
    }
    var joined: SortedMap<TestID, TestFacts> = SortedMap()
    // In sorted order each insertion is at the end of the map.
    for (test, facts) in all.sorted(by: { $0.test < $1.test }) {
      joined[test, default: TestFacts()].add(facts)
    }
    return joined
  }

  private static func failureLines(in readings: [Attribution.Reading]) -> SortedMap<TestID, [Int]> {
    var (named, titled): ([(test: TestID, line: Int)], [TestID]) = ([], [])
    for reading in readings {
      if case .reportTitle(let title) = reading.event { titled.append(TestID(name: title)) }
      guard reading.event.status?.isFailure == true, let test = reading.event.test else { continue }
      // No line reports the failure of a record.
      if !test.name.isEmpty { named.append((test, reading.isRecorded ? 0 : reading.line)) }
    }
    // In sorted order each insertion is at the end of the map.
    var lines: SortedMap<TestID, [Int]> = SortedMap()
    for (test, line) in named.sorted(by: <) { lines[test, default: []].append(line) }
    for test in titled.sorted() where named.isEmpty { lines[test] = [] }
    return lines
  }

  /// Whether the runner has stopped after some failures; see `EarlyStop`.
  func stopsAfter(failures: Int, under command: [String]) -> Bool {
    log.records.hasStopped || EarlyStop.isTold(in: log.lines)
      || EarlyStop.limit(in: command, log: log.lines, of: runner).map { failures >= $0 } == true
  }

  /// What is looked up for each failed test, so that thousands of them cost one pass over the log.
  struct FailureSearch {
    fileprivate let headings: ReportHeadings
    /// The first reason that the parser of its runner's output has extracted for each test.
    fileprivate var reasons: SortedMap<TestID, FailureReason> = SortedMap()
    fileprivate let spans: TestTimeline.FailureSpans?
    /// The reports that mention the name last sought, which serve all tests of that name.
    fileprivate var latest: (name: String, reports: [TestAssertion.Report])?

    init(in results: TestResults) {
      headings = ReportHeadings(in: results.log.lines)
      spans = results.log.timeline?.spans(ofFailuresAt: Array(results.failureLines.values.joined()))
      for reading in results.readings {
        guard case .explained(let id, let reason) = reading.event, !reasons.contains(key: id)
        else { continue }
        reasons[id] = reason
      }
    }
  }

  /// Finds the runner's report about a failed test, and the time at which the test ran.
  func failure(of id: TestID, by search: inout FailureSearch) -> Failure {
    // The names of subtests begin with their parent's and a slash, after which `0` comes.
    let below: Range<Int> = failureLines.positions(
      in: TestID(name: id.name + "/", scope: .min)..<TestID(name: id.name + "0", scope: .min))
    let hasFailedSubtest: Bool =
      names.isGoTest(id) && failureLines.keys[below].contains { GoTest.isSubtest($0, of: id) }
    let name: String = names.test(id).name
    if search.latest?.name != name {
      search.latest = (
        name, TestAssertion.reports(of: name, below: search.headings, hiding: log.secrets)
      )
    }
    let reports: [TestAssertion.Report] = search.latest?.reports ?? []
    let reported: TestAssertion? =
      lastLogged(by: id, among: reports)
      ?? reports.filter { report in
        guard let owner = names.owner(ofLine: heading(of: report)) else { return true }
        return owner == id || names.isGoTest(id) && GoTest.isSubtest(owner, of: id)
      }.best
    let assertion: TestAssertion? =
      search.reasons[id].map { TestAssertion($0, hiding: log.secrets) } ?? reported
      ?? facts[id]?.reason.map { TestAssertion($0, hiding: log.secrets) }
    var test: FailedTest = names.test(id, hiding: log.secrets)
    assertion?.describe(&test)
    test.hasFailedSubtest = hasFailedSubtest
    test.errorClass = facts[id]?.errorClass.map { log.secrets.masking($0) }
    let span: ClosedRange<Moment>? =
      search.spans?.span(
        ofFailureAt: failureLines[id] ?? [], hasSecondSign: Pytest.signsTwice(for: test))
      ?? facts[id]?.span
    test.refusals = span.flatMap { log.timeline?.refusals(during: $0) }
    return Failure(test: test, assertion: assertion, span: span?.withWholeFirstStep)
  }

  /// What a test of Go has last logged before its failure; its output has a part for each time that it went on.
  private func lastLogged(by id: TestID, among reports: [TestAssertion.Report]) -> TestAssertion? {
    guard names.isGoTest(id), let end = failureLines[id]?.first else { return nil }
    return reports.last { heading(of: $0) < end && names.owner(ofLine: heading(of: $0)) == id }?
      .assertion
  }

  /// The number of a report's first line.
  private func heading(of report: TestAssertion.Report) -> Int {
    log.droppedLines + report.index + 1
  }
}

extension TestEvent {
  /// Whether the event is in the reports after all tests, so that the lines before it may be any test's.
  ///
  /// A failure in a summary without earlier results may be one of the collection, whose report names no test.
  fileprivate func followsOtherTests(afterResult: Bool) -> Bool {
    switch self {
    case .reportBegan: true
    case .failed(_, .bySign): afterResult
    default: false
    }
  }
}

extension [String] {
  /// The text that occurs most often, and of several such the first in alphabetical order; empty ones do not count.
  package var commonest: String? {
    var best: (text: String?, count: Int) = (nil, 0)
    var current: (text: String?, count: Int) = (nil, 0)
    for text in sorted() where !text.isEmpty {
      current = (text, current.text == text ? current.count + 1 : 1)
      if current.count > best.count { best = current }
    }
    return best.text
  }
}
