import ProtocolKit

@testable import OrreryRunners

extension SuiteOutcome {
  /// Reads a log whose lines end with a line break or `¶`, and the JUnit reports of the same run.
  init(reading text: String, reports: [String] = [], excuses: [String] = []) {
    var log = TestLog()
    for line in text.split(whereSeparator: "¶\n".contains) { log.add(String(line)) }
    self.init(
      of: log.results, reports: reports.map { JUnitReader(Array($0.utf8)) }, excuses: excuses)
  }

  /// A line for each result, such as `shop.TestPay failed`, or `3 passed` for tests without names.
  var summary: [String] {
    tests.map { "\($0.name.isEmpty ? String($0.count) : $0.id.dotted) \($0.status.rawValue)" }
  }
}
