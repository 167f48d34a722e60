import Determinism
import ProtocolKit
import Text

/// Joins what one run of pytest says about each test in its progress, its summary and its totals.
///
/// pytest counts reports and not tests: one for a test's body, and more for its teardown and its subtests.
struct PytestSession {
  /// One thing that the run says about a test.
  private enum Mention {
    case attempt(PytestProgress.Attempt)
    case subtestFailure(line: Int)
    case summarisedFailure(isError: Bool)
    case summarisedSubtestFailure
    case summarisedPass
  }

  /// All that the run says about a test.
  private struct Record {
    let test: TestID
    /// The number of the line at which `pytest -v` names the test in its live results; nil if those give it no outcome.
    var line: Int?
    var words: [PytestProgress.Word] = []
    var reason: String?
    /// How many failures of the test or its subtests `pytest -v` has shown while the tests ran.
    var shown: Int = 0
    /// How many failures of the test or its subtests pytest's short summary lists.
    var listed: Int = 0
    var hasFailedBody: Bool = false
    var hasFailedSubtest: Bool = false
    var hasPassed: Bool = false

    var isSkipped: Bool { words.contains(.skipped) || words.contains(.expectedFailure) }
  }

  /// A skip takes its reason from at most so many lines of the summary, which keeps the work linear.
  private static let mostReasons: Int = 100

  let start: Int
  let hasBanner: Bool
  var progress: PytestProgress = PytestProgress()
  /// Whether the run has reached its summary or its totals.
  private(set) var hasSummary: Bool = false
  private var totals: OutputLine?
  private var summary: [(name: String, mention: Mention)] = []
  private var skips: [(file: String, reason: String, line: Int)] = []
  private var teardownTitles: [String] = []
  /// The number of files that were skipped as a whole.
  private var skippedFiles: Int = 0
  /// Whether `pytest.exit` or an interrupt has ended the run, which prints its totals nevertheless.
  private var isInterrupted: Bool = false
  /// For each test function that the plugin `flaky` has tried again, whether it passed in the end.
  private var retriedFunctions: SortedMap<String, Bool> = SortedMap()

  init(start: Int, hasBanner: Bool = false) { (self.start, self.hasBanner) = (start, hasBanner) }

  var hasTotals: Bool { totals != nil }

  /// Notes the start of pytest's short summary, and discards any earlier summary and totals as the output of a test.
  mutating func beginSummary() { (hasSummary, totals, summary, skips) = (true, nil, [], []) }

  mutating func read(totals line: OutputLine) { (hasSummary, totals) = (true, line) }

  /// Reads a line that may be about the collection or an early end, or part of the report of `flaky`.
  mutating func read(remark line: OutputLine) {
    if progress.attempts.isEmpty, line.words.prefix(2).contains("collected") {
      skippedFiles = line.sum(before: ["skipped"])
    } else if line.text.hasPrefix("!"),
      [".Exit", "KeyboardInterrupt"].contains(where: line.text.has)
    {
      isInterrupted = true
    } else if let name = line.text.before(" failed ("), line.text.has(" runs remaining out of ") {
      retriedFunctions[name] = true
    } else if let name = line.text.before(" failed; it passed ") {
      retriedFunctions[name] = false
    }
  }

  mutating func note(title: String) {
    if Pytest.fixtureSigns.teardown.contains(where: title.hasPrefix) {
      teardownTitles.append(title)
    }
  }

  mutating func note(failure name: String, isError: Bool) {
    summary.append((name, .summarisedFailure(isError: isError)))
  }

  mutating func note(failedSubtestOf name: String) {
    summary.append((name, .summarisedSubtestFailure))
  }

  mutating func note(pass name: String) { summary.append((name, .summarisedPass)) }

  mutating func note(skipIn file: String, because reason: String, at line: Int) {
    skips.append((file, reason, line))
  }

  /// The outcomes that `pytest -v` has shown while the tests ran, and the totals, each with its line number.
  ///
  /// The events of the short summary's own lines are recorded as those are read, and so are not among them.
  var events: [Transcript.Entry] {
    // Other programs print lines that look like a test's name too.
    let isPytest: Bool = hasBanner || hasSummary || progress.attempts.contains(where: \.isCertain)
    guard isPytest else { return [] }
    let records: [Record] = self.records
    let outcomes: [Transcript.Entry] = self.outcomes(of: records)
    guard let totals else { return outcomes + death(after: outcomes) }
    var count: TestCount = self.count(of: records, with: outcomes, in: totals)
    let namedSkips: Int = outcomes.count { $0.event.status == .skipped }
    // The totals count skipped subtests too.
    if !outcomes.isEmpty,
      totals.words.contains("subtests") || records.contains(where: \.hasFailedSubtest)
    {
      count.skipped = min(count.skipped, namedSkips + skippedFiles)
    }
    // Files are skipped while they are collected, so the summary lists them first.
    let isVerbose: Bool = !outcomes.isEmpty || skippedFiles > 0
    let files: [Transcript.Entry] = skips.prefix(isVerbose ? max(0, count.skipped - namedSkips) : 0)
      .prefix(outcomes.isEmpty ? skippedFiles : Self.mostReasons)
      .filter { skip in !records.contains { $0.test.name.hasPrefix(skip.file + "::") } }
      .map {
        Transcript.Entry(line: $0.line, event: .skipped(TestID(name: $0.file), reason: $0.reason))
      }
    // An end before any result leaves an empty suite, and is no fault of the first test.
    return outcomes + files + (isInterrupted && count.ran > 0 ? unfinished : [])
      + [Transcript.Entry(line: totals.number, event: .totals(count))]
  }

  /// The events of the tests that have begun and have no result.
  private var unfinished: [Transcript.Entry] {
    progress.unfinished.map {
      Transcript.Entry(line: $0.line, event: .unfinished(TestID(name: $0.name)))
    }
  }

  /// The records of all named tests, in the order of their names.
  private var records: [Record] {
    let shown: [(name: String, mention: Mention)] =
      progress.attempts.map { ($0.name, Mention.attempt($0)) }
      + progress.subtestFailures.map { ($0.name, Mention.subtestFailure(line: $0.line)) }
    var records: [Record] = []
    for (name, mention) in (shown + summary).sorted(by: { $0.name < $1.name }) {
      if records.last?.test.name != name { records.append(Record(test: TestID(name: name))) }
      Self.add(mention, to: &records[records.count - 1])
    }
    return records
  }

  private static func add(_ mention: Mention, to record: inout Record) {
    switch mention {
    case .attempt(let attempt):
      guard let word = attempt.word else { return }
      record.words.append(word)
      (record.line, record.reason) = (attempt.line, attempt.reason ?? record.reason)
      if word == .failed || word == .error { record.shown += 1 }
      if word == .passed || word == .unexpectedPass { record.hasPassed = true }
      if word == .failed { record.hasFailedBody = true }
    case .subtestFailure(let line):
      (record.line, record.shown, record.hasFailedSubtest) = (
        record.line ?? line, record.shown + 1, true
      )
    case .summarisedFailure(let isError):
      (record.listed, record.hasFailedBody) = (record.listed + 1, record.hasFailedBody || !isError)
    case .summarisedSubtestFailure:
      (record.listed, record.hasFailedSubtest) = (record.listed + 1, true)
    case .summarisedPass: record.hasPassed = true
    }
  }

  /// The outcome that `pytest -v` has shown for each test, except for the tests that the short summary lists as failed.
  private func outcomes(of records: [Record]) -> [Transcript.Entry] {
    // If the summary has all failures that the totals count, any other was printed by a test.
    let listed: Int = records.reduce(0) { $0 + $1.listed }
    let isListComplete: Bool = totals.map { Self.failures(in: $0) <= listed } ?? false
    let function = { (record: Record) -> String in
      record.test.name.split(separator: "::").last.map(String.init) ?? ""
    }
    var namesakes: SortedMap<String, Int> = SortedMap()
    for record in records
    where !retriedFunctions.isEmpty && retriedFunctions[function(record)] == true {
      namesakes[function(record), default: 0] += 1
    }
    return records.compactMap { record -> Transcript.Entry? in
      guard let line = record.line, record.listed == 0 else { return nil }
      let isRetried: Bool =
        record.words.contains { $0 == .rerun || $0 == .retry }
        || !namesakes.isEmpty && namesakes[function(record)] == 1
      var event: TestEvent?
      if record.shown > 0, !isListComplete {
        event = .failed(record.test, .unknown)
      } else if record.hasPassed {
        event = isRetried ? .passedOnRetry(record.test) : .passed(record.test)
      } else if record.isSkipped {
        event = .skipped(record.test, reason: reason(of: record))
      }
      return event.map { Transcript.Entry(line: line, event: $0) }
    }
  }

  /// Why a test was skipped; the summary has the whole reasons, but only with their files.
  private func reason(of record: Record) -> String? {
    if record.words.contains(.expectedFailure) {
      return "expected failure" + (record.reason.map { ": " + $0 } ?? "")
    }
    guard record.reason?.hasSuffix("...") ?? true else { return record.reason }
    let stem: String = String(record.reason?.dropLast("...".count) ?? "")
    let fitting: [(file: String, reason: String, line: Int)] =
      skips.prefix(Self.mostReasons).filter { $0.reason.hasPrefix(stem) }
    let own: [String] = fitting.filter { record.test.name.hasPrefix($0.file + "::") }.map(\.reason)
    let reasons: [String] = own.isEmpty ? fitting.map(\.reason) : own
    return reasons.allSatisfy { $0 == reasons.first }
      ? reasons.first ?? record.reason : record.reason
  }

  /// The events of a run without totals, if that is because its program has crashed, exited or hung.
  private func death(after outcomes: [Transcript.Entry]) -> [Transcript.Entry] {
    guard !hasSummary, !progress.isClosed, let last = progress.attempts.last else { return [] }
    var blamed: [Transcript.Entry] = unfinished
    // After a result, the program has died in a teardown. Without a banner there would be no totals either.
    if blamed.isEmpty, hasBanner {
      blamed = [Transcript.Entry(line: start, event: .unfinished(.unnamed(at: start)))]
    }
    let count: TestCount = TestCount(of: outcomes.compactMap(\.event.status))
    return blamed + [Transcript.Entry(line: last.line, event: .totals(count))]
  }

  /// Converts pytest's final totals, which count a test's teardown and subtests separately, into a count of tests.
  private func count(of records: [Record], with outcomes: [Transcript.Entry], in totals: OutputLine)
    -> TestCount
  {
    let hasListed: Bool = Self.failures(in: totals) <= records.reduce(0) { $0 + $1.listed }
    let failing: [Record] = records.filter { $0.listed > 0 || $0.shown > 0 && !hasListed }
    let unnamed: Int =
      Self.failures(in: totals) - failing.reduce(0) { $0 + max($1.listed, $1.shown) }
    let failed: Int = failing.count + max(0, unnamed)
    let passedFirst: Int = failing.count { record in
      let titles: [String] = Pytest.titles(of: record.test.name, isError: true)
      return record.hasPassed
        || record.words.isEmpty && !record.hasFailedBody
          && (record.hasFailedSubtest || titles.contains(where: teardownTitles.contains))
    }
    let skippedFirst: Int = failing.count(where: \.isSkipped)
    let passed: Int = max(0, totals.sum(before: ["passed", "xpassed"]) - passedFirst)
    // If no test has failed in the end, then a rerun has made one pass.
    let hasRerun: Bool = failed == 0 && totals.sum(before: ["rerun", "retried"]) > 0
    let retried: Int = max(
      outcomes.count { $0.event.status == .passedOnRetry }, retriedFunctions.values.count { $0 },
      hasRerun ? 1 : 0)
    return TestCount(
      ran: passed + failed, skipped: max(0, totals.countByOutcome.skipped - skippedFirst),
      failed: failed, retried: min(retried, passed))
  }

  private static func failures(in totals: OutputLine) -> Int {
    totals.sum(before: ["failed", "error", "errors"])
  }
}
