import Text

/// Reads the totals of PHPUnit after a run with failures or skips.
struct PHPUnit: CountingRunner {
  static let ownsEarlierOutput: Bool = true

  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.hasPrefix("Tests: "), line.text.has(", Assertions: ") else { return nil }
    return TestCount(
      total: line.sum(after: ["Tests"]), skipped: line.sum(after: ["Skipped", "Incomplete"]))
  }
}
