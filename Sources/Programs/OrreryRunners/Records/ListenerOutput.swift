import OrreryCapture
import Text

/// Reads the records that a `Listener` prints into the log, if a command has loaded it.
///
/// The output of the framework's own reporter lies between the first and the last of them.
struct ListenerOutput: Runner {
  static let name: String = "Mocha or RSpec"

  /// Nil outside a run.
  private var run: RecordedRun?
  /// The failed and the skipped tests, in the order in which Mocha's or RSpec's own reporter numbers its reports.
  private var reported: (failed: [TestID], skipped: [TestID]) = ([], [])
  /// Whether the reporter is listing the skipped tests.
  private var listsSkips: Bool = false

  /// Progress characters of the framework's own reporter, such as dots, may come first on the line.
  private static func record(in text: String) -> TestRecord? {
    text.after(Listener.mark).flatMap(TestRecord.init)
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard let record = Self.record(in: line.text) else {
      return read(reporter: line, into: &transcript)
    }
    if record.kind == .started, run == nil {
      run = RecordedRun(startedBy: record, base: line.number)
      return transcript.beginRun(hasBanner: true)
    }
    if record.kind == .ended, run != nil {
      transcript.endRun(coveringLaterLines: true)
      return settle(at: line.number, isComplete: true, in: &transcript)
    }
    for event in run?.read(record, at: line.number) ?? [] {
      transcript.emit(event)
      guard case .described(let test, let facts) = event else { continue }
      if let reason = facts.reason { transcript.emit(.explained(test, reason)) }
      if record.kind == .failed { reported.failed.append(test) }
      if record.kind == .skipped { reported.skipped.append(test) }
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    settle(at: transcript.runs.last?.last ?? 0, isComplete: false, in: &transcript)
  }

  /// Reads a line of Mocha's or RSpec's own reporter, and notes which test a heading such as `1) adds` is about.
  private mutating func read(reporter line: OutputLine, into transcript: inout Transcript) {
    guard let isInTest = run?.isInTest else { return }
    transcript.extendRun()
    guard !isInTest else { return }
    listsSkips = RSpec.listsPending(after: line.text) ?? listsSkips
    let tests: [TestID] = listsSkips ? reported.skipped : reported.failed
    guard let number = line.text.before(") ").flatMap({ UInt32($0) }),
      tests.indices.contains(Int(number) - 1)
    else { return }
    transcript.emit(.reportBegan(tests[Int(number) - 1]))
  }

  private mutating func settle(at end: Int, isComplete: Bool, in transcript: inout Transcript) {
    guard let run else { return }
    run.nameSuites(in: &transcript)
    for entry in run.ending(at: end, isComplete: isComplete) {
      transcript.emit(entry.event, at: entry.line)
    }
    self = ListenerOutput()
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.has(Listener.mark + "began") ? [.boundary] : []
  }

  static func boundary(in line: LiveLine) -> TestBoundary? {
    guard line.isWhole, let record = record(in: line.text), [.began, .lap].contains(record.kind)
    else {
      return nil
    }
    return .next(record.name)
  }
}
