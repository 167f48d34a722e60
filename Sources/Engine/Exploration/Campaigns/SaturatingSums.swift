import Determinism

extension FixedWidthInteger {
  /// The sum of two counts, or the largest number if that is too large.
  package func saturatingSum(with other: Self) -> Self {
    let (sum, overflows) = addingReportingOverflow(other)
    return overflows ? .max : sum
  }
}

extension Nanoseconds {
  /// The same for spans: a long campaign simulates more than the 292 years that fit.
  func saturatingSum(with other: Nanoseconds) -> Nanoseconds {
    Nanoseconds(count.saturatingSum(with: other.count))
  }
}
