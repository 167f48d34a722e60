import Exploration
import Terminal

extension CampaignReview {
  /// The table of tests of each scenario whose test programs have reported any.
  var testTables: [TestTable] {
    result.judged.filter { $0.tally?.tests != nil }.map { TestTable(of: $0, in: self) }
  }

  /// The sentence that keeps a campaign from passing if all of its runs were focused; otherwise empty.
  var testsLeftOut: [String] {
    let tests: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    let count: Int = tests.count { $0.leftOut == $0.mentions }
    return count == 0
      ? []
      : [
        "every run was focused, and left out \(TextLayout.counted(count, noun: "test")); make more runs"
      ]
  }

  /// How many tests the test programs ran in all decided runs; nil if none has told.
  package var testsRun: Int? {
    let tests: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    guard !tests.isEmpty else { return nil }
    return Int(
      clamping: tests.flatMap { [$0.passed, $0.failed] }.reduce(Int128(0)) { $0 + Int128($1) })
  }
}
