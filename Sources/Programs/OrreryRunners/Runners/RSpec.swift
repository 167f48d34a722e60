import Determinism
import OrreryBase
import Text

/// Reads RSpec's own formatters: the pending and failed examples, the totals, and a command for each failure.
struct RSpec: Runner {
  /// The numbered report about a pending or failed example.
  private struct Report {
    let line: Int
    let name: String
    let isPending: Bool
    /// The first lines of the failure's message, which precede the backtrace.
    var details: [String] = []
    /// The report's lines that begin with `#`, without it: the backtrace, after the reason if the example is pending.
    var comments: [String] = []
  }

  /// How many lines are kept of a report's message, and of its backtrace; the first tell the reason and the location.
  private static let mostLines: Int = 4
  private static let titleIndentation: Int = 2

  /// Whether the totals have been printed, so that later rerun commands such as `rspec ./a_spec.rb:3` are RSpec's own.
  private var hasTotals: Bool = false
  /// True in RSpec's section of pending examples, false in that of failed ones, and nil outside both.
  private var listsPending: Bool?
  private var reports: [Report] = []
  /// The failure reports not yet matched to the rerun commands that RSpec prints, in the same order, after its totals.
  private var failures: ArraySlice<Report> = []
  /// The files that raised an error when they were loaded.
  private var brokenFiles: [(path: String, line: Int)] = []

  static func isStarted(by command: [String]) -> Bool {
    command.starts(anyOf: ["rspec"], with: ["ruby"])
      && !command.hasOption(["-h", "--help", "-v", "--version", "--init", "--dry-run"])
      && !command.hasOption(["--bisect", "-X", "--drb"])
  }

  static func namingEveryTest(in command: [String]) -> [String] {
    Listener.rspec.added(to: command)
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if let totals = line.count(ofTotal: ["example", "examples"]) {
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      end(with: totals, at: line, in: &transcript)
    } else if let name = Self.failedTest(in: text) {
      // Each example is listed once, so equal descriptions are different examples.
      let file: Substring? = text.following("rspec ")?.drop { $0 == "'" }
        .prefix { !":[ ".contains($0) }
      transcript.suiteNames[line.number] = file.map(String.init)
      let test: TestID = TestID(name: name.trimmed, scope: line.number)
      transcript.emit(.failed(test, .bySign("F")))
      if let report = failures.popFirst(), report.name == test.name {
        let reason: FailureReason = FailureReason(
          message: report.details.joined(separator: " "), frames: report.comments)
        transcript.emit(.explained(test, reason), at: report.line)
      }
      if hasTotals { transcript.extendRun() }
    } else if text != "Failed examples:" {
      hasTotals = false
      read(report: line)
    }
  }

  private mutating func read(report line: OutputLine) {
    let text: String = line.text
    if let section = Self.listsPending(after: text) {
      listsPending = section
      // What came before was printed by a test, or by another runner.
      reports.removeAll { section || !$0.isPending }
    } else if let path = text.following("An error occurred while loading ") {
      brokenFiles.append((String(path.dropLast()), line.number))
    } else if text.hasPrefix("Finished in ") {
      listsPending = nil
    } else if let listsPending {
      if line.indentation == Self.titleIndentation, Int(text.before(") ") ?? "") != nil {
        reports.append(
          Report(line: line.number, name: text.after(") ") ?? "", isPending: listsPending))
      } else if let last = reports.indices.last, reports[last].comments.count < Self.mostLines {
        if let comment = text.following("# ") {
          reports[last].comments.append(comment)
        } else if reports[last].details.count < Self.mostLines {
          reports[last].details.append(text)
        }
      }
    }
  }

  /// Ends the run at its totals; a file that could not be loaded counts as a failed test.
  private mutating func end(
    with totals: TestCount, at line: OutputLine, in transcript: inout Transcript
  ) {
    for (path, number) in brokenFiles {
      transcript.emit(.failed(TestID(name: path), .unknown), at: number)
    }
    for report in reports where report.isPending {
      let test: TestID = TestID(name: report.name, scope: report.line)
      transcript.suiteNames[report.line] = report.comments.dropFirst().first?.before(":")
      transcript.emit(.skipped(test, reason: report.comments.first), at: report.line)
      transcript.emit(.reportBegan(test), at: report.line)
    }
    let failed: Int = line.sum(before: ["failure", "failures"]) + brokenFiles.count
    transcript.emit(
      .totals(
        TestCount(ran: totals.ran + brokenFiles.count, skipped: totals.skipped, failed: failed)))
    transcript.endRun()
    let ofFailures: [Report] = reports.filter { !$0.isPending }
    self = RSpec()
    (hasTotals, failures) = (true, ofFailures[...])
  }

  /// A message from the exception or the expectation on, which RSpec's own report prints below the failed statement.
  static func withoutStatement(_ message: String) -> String {
    guard let words = message.following("Failure/Error: ")?.split(separator: " ") else {
      return message
    }
    let start: Int? = words.indices.dropFirst().first { index in
      words[index].hasPrefix("expected")
        || words[index].hasSuffix(":") && String(words[index]).namesException
    }
    return start.map { words[$0...].joined(separator: " ") } ?? message
  }

  /// Whether a line heads the reports of pending examples or those of failed ones; nil if it heads neither.
  static func listsPending(after text: String) -> Bool? {
    text == "Failures:" ? false : text.hasPrefix("Pending: (Failures listed here") ? true : nil
  }

  static func failedTest(in text: String) -> String? { text.following("rspec ")?.after(" # ") }
}
