/// How many tests ran, and how many did not; an expected failure proves nothing, and counts as skipped.
struct TestCount: Equatable {
  var ran: Int = 0
  var skipped: Int = 0

  static func + (left: TestCount, right: TestCount) -> TestCount {
    TestCount(ran: left.ran + right.ran, skipped: left.skipped + right.skipped)
  }

  /// Of two accounts of the same tests, the one that has missed fewer.
  static func fuller(of counts: [TestCount?]) -> TestCount? {
    counts.compactMap(\.self).max { ($0.ran, $0.skipped) < ($1.ran, $1.skipped) }
  }
}
