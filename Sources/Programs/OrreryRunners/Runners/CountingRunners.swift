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

/// Reads a summary such as `3 tests, 1 failure`, which Jasmine, Bats and many scripts print.
struct PlainSummary: CountingRunner {
  static let ownsEarlierOutput: Bool = false

  static func totals(in line: OutputLine) -> TestCount? {
    line.count(ofTotal: ["spec", "specs", "test", "tests"])
  }
}
