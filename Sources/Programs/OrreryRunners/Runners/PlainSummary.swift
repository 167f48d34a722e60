import Text

/// Reads a summary such as `3 tests, 1 failure` or `3 tests, 1 failed`, which Jasmine, Bats and many scripts print.
///
/// It names no test, and proves nothing about the output before it.
struct PlainSummary: Runner {
  private static let nouns: [String] = ["spec", "specs", "test", "tests"]

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard line.counts(Self.nouns), line.text.has(", "),
      line.text.has(" failure") || line.text.has(" failed")
    else { return }
    let totals: TestCount = TestCount(
      total: line.sum(before: Self.nouns), skipped: line.countByOutcome.skipped,
      failed: line.sum(before: ["failure", "failures", "failed", "error", "errors"]))
    transcript.emit(.totals(totals))
  }
}
