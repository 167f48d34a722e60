import Exploration

extension CampaignReview {
  /// The table of tests of each scenario whose test programs have reported any.
  var testTables: [TestTable] {
    result.judged.filter { $0.tally?.tests != nil }.map { TestTable(of: $0, in: self) }
  }

  /// How many tests the test programs ran in all decided runs; nil if none has told.
  package var testsRun: Int? {
    let tests: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    guard !tests.isEmpty else { return nil }
    return Int(
      clamping: tests.flatMap { [$0.passed, $0.failed] }.reduce(Int128(0)) { $0 + Int128($1) })
  }
}
