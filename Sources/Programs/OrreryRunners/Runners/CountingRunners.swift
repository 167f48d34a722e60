import Text

/// A runner of which Orrery reads only the totals, so that its failures are known by the program's last error.
protocol CountingRunner: Runner {
  /// Whether the totals prove that the output before them is this runner's, and so names no other runner's tests.
  static var ownsEarlierOutput: Bool { get }

  /// The count in the runner's summary; nil for any other line.
  static func totals(in line: OutputLine) -> TestCount?
}

extension CountingRunner {
  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard let totals = Self.totals(in: line) else { return }
    transcript.emit(.totals(totals))
    if Self.ownsEarlierOutput { transcript.endRun() }
  }
}

/// Reads the totals of `dotnet test`.
struct DotNetTest: CountingRunner {
  static let ownsEarlierOutput: Bool = true

  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.has("- Failed: "), line.text.has(", Total: ") else { return nil }
    return TestCount(total: line.sum(after: ["Total"]), skipped: line.sum(after: ["Skipped"]))
  }
}

/// Reads the totals of PHPUnit after a run with failures or skips.
struct PHPUnit: CountingRunner {
  static let ownsEarlierOutput: Bool = true

  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.hasPrefix("Tests: "), line.text.has(", Assertions: ") else { return nil }
    return TestCount(
      total: line.sum(after: ["Tests"]), skipped: line.sum(after: ["Skipped", "Incomplete"]))
  }
}

/// Reads the totals of Ruby's Minitest.
struct Minitest: CountingRunner {
  static let ownsEarlierOutput: Bool = true

  static func totals(in line: OutputLine) -> TestCount? { line.count(ofTotal: ["runs"]) }
}

/// Reads the totals of Perl's `prove`, whose verbose output is the TAP of its tests.
struct Prove: CountingRunner {
  static let ownsEarlierOutput: Bool = false

  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.hasPrefix("Files="), line.text.has(", Tests=") else { return nil }
    return TestCount(ran: line.sum(after: ["Tests"]))
  }
}

/// Reads a summary such as `3 tests, 1 failure`, which Jasmine, Bats and many scripts print.
struct PlainSummary: CountingRunner {
  static let ownsEarlierOutput: Bool = false

  static func totals(in line: OutputLine) -> TestCount? {
    line.count(ofTotal: ["spec", "specs", "test", "tests"])
  }
}

/// Counts the lines of CTest, which quotes the output of the runners that it starts.
struct CTest: Runner {
  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard text.hasSuffix(" sec"), text.after(" Test ")?.trimmed.hasPrefix("#") == true else {
      return
    }
    transcript.emit(.counted(isSkipped: text.has("***Skipped") || text.has("***Not Run")))
  }
}

/// Reads the totals of Mocha, which take a line for each outcome and precede the reports of failures.
struct Mocha: Runner {
  private var isInSummary: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let isFirst: Bool = line.counts(["passing"]) && line.text.hasSuffix(")")
    isInSummary = isFirst || isInSummary && line.counts(["pending", "failing"])
    guard isInSummary else { return }
    let ran: Int = line.sum(before: ["passing", "failing"])
    transcript.emit(.totals(TestCount(ran: ran, skipped: line.sum(before: ["pending"]))))
    transcript.endRun(coveringLaterLines: line.counts(["failing"]))
  }
}
