import ProtocolKit
import Text

/// Reads the output of pytest: a banner, progress signs, a report for each failure, a summary, and the totals.
///
/// Only the summary names tests. What a test printed stands among the progress signs, or in its report after a
/// line such as `--- Captured stdout call ---`, and may even be the whole output of another pytest.
struct Pytest: Runner {
  /// The part of the output that is being read.
  private enum Section {
    /// Outside a run, or among its progress signs.
    case progress
    case reports
    case capturedOutput
    case summary
  }

  /// The exit code of pytest if it has collected no test.
  private static let emptyExitCode: Int32 = 5

  private var section: Section = .progress
  private var hasBanner: Bool = false
  /// The first line that may belong to the current run.
  private var start: Int = 1
  /// Whether a test of the latest run has printed, so that the totals which ended the run may be a test's too.
  private var hasCapturedOutput: Bool = false
  /// The width of the rule above the reports; pytest pads each title to it.
  private var width: Int = 0
  /// Whether the current reports are about tests that did not fail, as under `-rP`.
  private var reportsPasses: Bool = false
  /// The titles of the reports that no line of the summary has claimed yet.
  private var titles: [(text: String, line: Int)] = []

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    if let totals = Self.totals(in: line) {
      read(totals, into: &transcript)
    } else if line.text.hasPrefix("===") {
      read(rule: line, into: &transcript)
    } else if let title = Self.title(in: line.text) {
      read(title: title, in: line, into: &transcript)
    } else if Self.beginsCapturedOutput(line.text), transcript.isInRun {
      (section, hasCapturedOutput) = (.capturedOutput, true)
    } else if section != .capturedOutput || !transcript.isInRun {
      read(progress: line, into: &transcript)
      // Without a banner the lines may be an excerpt that lacks the rule above the summary.
      if section == .summary ? line.indentation == 0 : !hasBanner {
        read(summary: line, into: &transcript)
      }
    }
  }

  private mutating func begin(at line: Int, hasBanner: Bool, in transcript: inout Transcript) {
    transcript.beginRun(hasBanner: hasBanner)
    self = Pytest()
    self.hasBanner = hasBanner
    start = hasBanner ? line : transcript.lineAfterPreviousRun
  }

  /// Goes on with the latest run if it seemed to end inside a test's output.
  private func resume(in transcript: inout Transcript) {
    guard !transcript.isInRun, hasCapturedOutput else { return }
    transcript.resumeRun(containing: transcript.lineAfterPreviousRun - 1)
    transcript.withdraw(since: start) { $0.event.isTotals }
  }

  private mutating func read(_ totals: TestCount, into transcript: inout Transcript) {
    if section == .capturedOutput { resume(in: &transcript) }
    transcript.emit(.totals(totals))
    transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    transcript.endRun()
    hasBanner = false
    // Totals directly in a test's output are either the real ones, or are followed by more of that output.
    if section != .capturedOutput { section = .progress }
  }

  /// Reads a line such as `=== FAILURES ===`, which begins a section.
  private mutating func read(rule line: OutputLine, into transcript: inout Transcript) {
    let isInTestOutput: Bool = section == .capturedOutput && transcript.isInRun
    if line.text.has(" test session starts ") {
      if !isInTestOutput { begin(at: line.number, hasBanner: true, in: &transcript) }
    } else if line.text.has(" short test summary info ") {
      resume(in: &transcript)
      if !transcript.isInRun { begin(at: line.number, hasBanner: false, in: &transcript) }
      transcript.recogniseRun()
      transcript.withdraw(since: start) { $0.event.test != nil }
      section = .summary
    } else if ["FAILURES", "ERRORS"].contains(line.words.first ?? "") {
      if !transcript.isInRun || section == .summary {
        begin(at: line.number, hasBanner: false, in: &transcript)
      }
      transcript.extendRun()
      (section, width, reportsPasses) = (.reports, max(width, line.text.count), false)
    } else if ["PASSES", "XFAILURES", "XPASSES"].contains(line.words.first ?? "") {
      (section, reportsPasses) = (.reports, true)
    }
  }

  private mutating func read(title: String, in line: OutputLine, into transcript: inout Transcript)
  {
    guard section != .capturedOutput || line.text.count >= width else { return }
    resume(in: &transcript)
    guard section != .progress || !hasBanner else { return }
    section = .reports
    guard !reportsPasses else { return }
    titles.append((title, line.number))
    if title.has("test") { transcript.emit(.reportTitle(title)) }
  }

  /// Counts the signs of a line such as `.sF [100%]`, which is all that `-qq` prints about tests that pass.
  private mutating func read(progress line: OutputLine, into transcript: inout Transcript) {
    guard let signs = Self.signs(in: line.text) else { return }
    if !transcript.isInRun || section == .summary {
      begin(at: line.number, hasBanner: false, in: &transcript)
    }
    for sign in signs {
      transcript.emit(
        .counted("sx".contains(sign) ? .skipped : "FE".contains(sign) ? .failed : .passed))
    }
  }

  private mutating func read(summary line: OutputLine, into transcript: inout Transcript) {
    if let name = Self.failedTest(in: line.text) {
      let test: TestID = TestID(name: name.trimmed)
      let isError: Bool = line.text.hasPrefix("ERROR")
      // The reports are in the order of the summary, which decides between equal titles.
      let own: [String] = Self.titles(of: test.name, isError: isError)
      if let index = titles.firstIndex(where: { own.contains($0.text) }) {
        transcript.emit(.reportBegan(test), at: titles.remove(at: index).line)
      }
      transcript.emit(.failed(test, .bySign(isError ? "E" : "F")))
    } else if let rest = line.text.following("PASSED "), rest.has("::") {
      transcript.emit(.passed(TestID(name: rest.after("scenario/") ?? rest)))
    } else if let reason = line.text.following("SKIPPED [")?.after(": ") {
      transcript.emit(.skipped(nil, reason: reason))
    }
  }
}
