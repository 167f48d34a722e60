import Determinism
package import ProtocolKit

/// How one test has fared in laps, in which `orrery test` repeats it many times in one process.
package struct LapTally: Codable, Hashable, Sendable {
  package let test: TestName
  /// The number of laps that it has passed.
  package var passed: Int = 0
  /// How it fails because of earlier laps, in words; that is no finding, since its users may never repeat it.
  package var repetition: String?
  /// True if it has failed in a lap, and it is open whether it needs earlier ones for that.
  package var isUndecided: Bool?

  package init(of test: TestName) { self.test = test }

  /// One tally for each test, in the order of their names.
  static func merged(_ tallies: [LapTally]) -> [LapTally] {
    tallies.sorted { $0.test < $1.test }.reduce(into: []) { all, tally in
      guard var both = all.last, both.test == tally.test else { return all.append(tally) }
      both.passed = both.passed.saturatingSum(with: tally.passed)
      both.repetition = [both.repetition, tally.repetition].compactMap(\.self).min()
      both.isUndecided = both.isUndecided ?? tally.isUndecided
      all[all.count - 1] = both
    }
  }
}

/// What some laps have shown.
package struct LapResults: Sendable {
  package var tallies: [LapTally] = []
  /// The flaky failures, each with the cause that names its run.
  package var findings: [(finding: Finding, cause: FailureCause)] = []

  package init() {}
}
