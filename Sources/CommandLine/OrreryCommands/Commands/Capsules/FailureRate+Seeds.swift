import Scenarios

/// How a failure rate is measured, and how many seeds it takes to rule its bug out.
extension FailureRate {
  static let mostRuns: Int = 40
  /// So many runs are made even after the time for shrinking is over.
  static let fewestRuns: Int = 3
  private static let enoughFailures: Int = 3
  private static let acceptedRisk: Double = 0.01

  var isSettled: Bool { failed >= Self.enoughFailures || runs >= Self.mostRuns }

  /// The fewest seeds, within bounds, that an unfixed bug passes with a probability of at most 1 %.
  ///
  /// The rate is an estimate from few runs, so each clean seed lowers it (Laplace's rule of succession).
  func seedsNeeded(within bounds: ClosedRange<Int>) -> Int {
    var risk: Double = 1
    var seeds: Int = 0
    while seeds < bounds.upperBound, seeds < bounds.lowerBound || risk > Self.acceptedRisk {
      risk *= 1 - Double(failed + 1) / Double(runs + seeds + 2)
      seeds += 1
    }
    return seeds
  }
}
