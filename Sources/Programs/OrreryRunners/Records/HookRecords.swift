import Determinism
import OrreryCapture
import ProtocolKit
import Text

/// The records that hooks have written beside a log, which decide the outcomes in place of their runners' output.
///
/// The output still has the reports from which the signatures of failures come. It also stands in if a hook has not
/// loaded.
struct HookRecords {
  /// A record with its runner's index in `Runners.all`, and the process that has written it.
  struct Line {
    let runner: Int
    let process: String
    var record: TestRecord

    private static let runners: [String] = Runners.all.map { $0.name }

    init?(_ text: String) {
      guard let runner = text.before("\t").flatMap(Self.runners.firstIndex),
        let rest = text.after("\t"),
        let process = rest.before("\t"), let record = rest.after("\t").flatMap(TestRecord.init)
      else { return nil }
      (self.runner, self.process, self.record) = (runner, process, record)
    }
  }

  private struct Run {
    let runner: Int
    let process: String
    /// The lines of the log at which its first and its latest record were written.
    var lines: ClosedRange<Int>
    var course: RecordedRun
    var entries: [Transcript.Entry] = []
    var isComplete: Bool = false
  }

  private typealias Reading = Attribution.Reading

  /// The distance between the scopes of two runs, which exceeds the numbers of tests and of lines.
  private static let scopesPerRun: Int = 1 << 32

  private var runs: [Run] = []
  /// The names that have become equal when their secrets were masked.
  private var spellings: SortedMap<String, [String]> = SortedMap()

  /// Whether a runner has left tests out because others have failed.
  private(set) var hasStopped: Bool = false

  /// Takes a record that was written while the line with that number was unfinished.
  mutating func add(_ text: String, at number: Int, moment: Moment?, hiding secrets: Secrets) {
    guard var line = Line(secrets.withoutWords.masking(text)) else { return }
    if line.record.kind == .started {
      let course: RecordedRun = RecordedRun(
        startedBy: line.record, base: (runs.count + 1) * Self.scopesPerRun)
      return runs.append(
        Run(runner: line.runner, process: line.process, lines: number...number, course: course))
    }
    guard
      let index = runs.lastIndex(where: { $0.process == line.process && $0.runner == line.runner }),
      !runs[index].isComplete
    else { return }
    runs[index].lines = runs[index].lines.lowerBound...number
    guard line.record.kind != .ended else {
      runs[index].isComplete = true
      return hasStopped = hasStopped || line.record.suite == Listener.stop
    }
    if !secrets.isEmpty, let spelling = Line(text)?.record.name {
      line.record.name += suffix(of: spelling, masked: secrets.masking(spelling))
    }
    let events: [TestEvent] = runs[index].course.read(line.record, at: number, moment: moment)
    runs[index].entries += events.map { Transcript.Entry(line: number, event: $0) }
  }

  /// The number that keeps a test apart from those whose names differ only in a secret.
  private mutating func suffix(of spelling: String, masked: String) -> String {
    guard masked != spelling else { return "" }
    let known: [String] = spellings[masked] ?? []
    let index: Int = known.firstIndex(of: spelling) ?? known.count
    if index == known.count { spellings[masked] = known + [spelling] }
    return index == 0 ? "" : " (\(index + 1))"
  }

  func nameSuites(in transcripts: inout [Transcript]) {
    for run in runs { run.course.nameSuites(in: &transcripts[run.runner]) }
  }

  /// Returns the events of a log with those of the records in place of what they say better.
  ///
  /// `owners` gives the runners that may have written a line. A run inside that of another runner is a test's work.
  func replacing(_ readings: [Attribution.Reading], owners: (Int) -> [Int]) -> [Attribution.Reading]
  {
    var (text, recorded): ([Reading], [Reading]) = (readings, [])
    for runner in Runners.all.indices where runs.contains(where: { $0.runner == runner }) {
      let own: [Run] = runs.filter { run in
        let possible: [Int] = owners(run.lines.lowerBound)
        return run.runner == runner && (possible.isEmpty || possible.contains(runner))
      }
      // A hook has missed a run, or its end, if the output shows more that came to their totals.
      let shown: Int = text.count { $0.runner == runner && $0.event.isTotals }
      let isCutOff: Bool = own.contains { !$0.isComplete } && endsNormally(runner, in: text)
      guard !own.isEmpty, shown <= own.count, !isCutOff else { continue }
      let entries: [Transcript.Entry] = own.flatMap { run in
        run.entries + run.course.ending(at: run.lines.upperBound, isComplete: run.isComplete)
      }
      let tests: SortedMap<String, [(test: TestID, status: TestResult.Status)]> = Self.tests(
        in: entries)
      text = text.compactMap { $0.runner == runner ? Self.agreeing($0, with: tests) : $0 }
      recorded += entries.map {
        Reading(runner: runner, line: $0.line, event: $0.event, isRecorded: true)
      }
    }
    return recorded.isEmpty ? text : (recorded + text).sorted { $0.line < $1.line }
  }

  /// Whether the output of a runner has totals, and shows no test that did not end.
  private func endsNormally(_ runner: Int, in readings: [Reading]) -> Bool {
    let events: [TestEvent] = readings.filter { $0.runner == runner }.map(\.event)
    return events.count(where: \.isTotals) >= runs.count { $0.runner == runner }
      && !events.contains { $0.status == .unfinished }
  }

  private static func tests(in entries: [Transcript.Entry])
    -> SortedMap<String, [(test: TestID, status: TestResult.Status)]>
  {
    var tests: SortedMap<String, [(test: TestID, status: TestResult.Status)]> = SortedMap()
    for outcome in Attempts.outcomes(of: entries.map(\.event)) {
      tests[outcome.test.name, default: []].append(outcome)
    }
    return tests
  }

  /// An event of the output as one about the recorded test of the same name; nil if the records replace it.
  private static func agreeing(
    _ reading: Reading, with tests: SortedMap<String, [(test: TestID, status: TestResult.Status)]>
  ) -> Reading? {
    guard let name = reading.event.test?.name else {
      switch reading.event {
      case .totals, .counted, .reportTitle: return nil
      default: return reading
      }
    }
    guard let known = tests[name], known.count == 1 else { return nil }
    // A plugin may retry a test in a worker, where no hook sees it.
    let status: TestResult.Status = reading.event.status ?? known[0].status
    guard status == known[0].status || status == .passedOnRetry && known[0].status == .passed else {
      return nil
    }
    var agreeing: Reading = reading
    agreeing.event = reading.event.about(known[0].test)
    return agreeing
  }
}
