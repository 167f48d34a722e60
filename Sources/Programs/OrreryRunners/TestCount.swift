/// How many tests ran and how many were skipped; an expected failure proves nothing, and counts as skipped.
package struct TestCount: Equatable {
  package var ran: Int
  package var skipped: Int

  package init(ran: Int = 0, skipped: Int = 0) {
    self.ran = ran
    self.skipped = skipped
  }

  /// Creates the count of a runner whose total includes the skipped tests.
  init(total: Int, skipped: Int) { self.init(ran: max(0, total - skipped), skipped: skipped) }

  package static func + (left: TestCount, right: TestCount) -> TestCount {
    TestCount(ran: left.ran + right.ran, skipped: left.skipped + right.skipped)
  }

  /// Picks, from several counts of the same tests, the one that has missed the fewest.
  package static func fuller(of counts: [TestCount?]) -> TestCount? {
    counts.compactMap(\.self).max { ($0.ran, $0.skipped) < ($1.ran, $1.skipped) }
  }
}
