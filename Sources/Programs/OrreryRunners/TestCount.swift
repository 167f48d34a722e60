import ProtocolKit

/// How many tests ran and how many were skipped; an expected failure proves nothing, and counts as skipped.
///
/// Each test counts once, however often it was tried. One that began and did not end is not counted.
package struct TestCount: Equatable {
  /// The tests that passed, failed or passed on a retry.
  package var ran: Int
  package var skipped: Int
  /// How many of the tests that ran have failed.
  package var failed: Int
  /// How many of the tests that ran have passed only on a retry.
  package var retried: Int

  package init(ran: Int = 0, skipped: Int = 0, failed: Int = 0, retried: Int = 0) {
    self.ran = ran
    self.skipped = skipped
    self.failed = failed
    self.retried = retried
  }

  /// Creates the count of a runner whose total includes the skipped tests.
  init(total: Int, skipped: Int, failed: Int = 0, retried: Int = 0) {
    self.init(ran: max(0, total - skipped), skipped: skipped, failed: failed, retried: retried)
  }

  /// Counts some outcomes.
  init(of outcomes: [TestResult.Status]) {
    self.init(
      total: outcomes.count { $0 != .unfinished }, skipped: outcomes.count { $0 == .skipped },
      failed: outcomes.count { $0 == .failed }, retried: outcomes.count { $0 == .passedOnRetry })
  }

  package static func + (left: TestCount, right: TestCount) -> TestCount {
    TestCount(
      ran: left.ran + right.ran, skipped: left.skipped + right.skipped,
      failed: left.failed + right.failed, retried: left.retried + right.retried)
  }

  /// Picks, from several counts of the same tests, the first with the most tests run, and then the most skipped.
  static func fuller(of counts: [TestCount?]) -> TestCount? {
    counts.compactMap(\.self).max { ($0.ran, $0.skipped) < ($1.ran, $1.skipped) }
  }
}
