import Text

/// Reads the totals of Perl's `prove`, whose verbose output is the TAP of its tests.
struct Prove: CountingRunner {
  static let ownsEarlierOutput: Bool = false

  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.hasPrefix("Files="), line.text.has(", Tests=") else { return nil }
    return TestCount(ran: line.sum(after: ["Tests"]))
  }
}
