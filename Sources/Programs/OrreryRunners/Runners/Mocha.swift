import Text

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
