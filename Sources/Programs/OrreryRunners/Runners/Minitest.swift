import Text

/// Reads the totals of Ruby's Minitest.
struct Minitest: CountingRunner {
  static let ownsEarlierOutput: Bool = true

  static func totals(in line: OutputLine) -> TestCount? { line.count(ofTotal: ["runs"]) }
}
