import Checking
import Histories

/// What a counter may hold: all acknowledged additions, and any of those with an unknown outcome.
struct PossibleSums {
  /// Subset sum is NP-hard; beyond so many ranges only the outer bounds are kept.
  private static var mostRanges: Int { 1 << 16 }

  /// Disjoint, in ascending order.
  private var ranges: [ClosedRange<Int128>]
  /// Whether every number in the ranges is a possible sum.
  private(set) var isExact = true

  init(initial: Int64, additions: [ConvergenceHistory.Write]) {
    let amount = { (write: ConvergenceHistory.Write) in Int128(write.value.integer ?? 0) }
    let certain = additions.filter(\.isAcknowledged).map(amount).reduce(Int128(initial), +)
    ranges = [certain...certain]
    // Small amounts first close the gaps that large ones would multiply.
    let optional = additions.filter { !$0.isAcknowledged }.map(amount)
    for amount in optional.sorted(by: { $0.magnitude < $1.magnitude }) { allow(amount) }
  }

  /// Whether the counter may hold a number.
  func contains(_ number: Int64) -> Bool { ranges.contains { $0.contains(Int128(number)) } }

  /// The sums in words, such as `3` or `3 to 5 or 9`.
  var words: String {
    let listed = ranges.prefix(4).map { range in
      range.lowerBound == range.upperBound
        ? "\(range.lowerBound)" : "\(range.lowerBound) to \(range.upperBound)"
    }
    return listed.joined(separator: " or ") + (ranges.count > listed.count ? " or ..." : "")
  }

  private mutating func allow(_ amount: Int128) {
    let shifted = ranges.map { ($0.lowerBound + amount)...($0.upperBound + amount) }
    var merged: [ClosedRange<Int128>] = []
    for range in (ranges + shifted).sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = merged.last, range.lowerBound <= last.upperBound + 1 {
        merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    ranges = merged
    guard merged.count > Self.mostRanges, let first = merged.first, let last = merged.last else {
      return
    }
    (ranges, isExact) = ([first.lowerBound...last.upperBound], false)
  }
}
