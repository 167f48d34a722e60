/// The unit in which instants are written: milliseconds, or seconds once those would have five digits.
///
/// Both keep a tenth of a millisecond, so that a request and its reply have different times late in a run too.
package struct TimeScale {
  private static let firstInSeconds: UInt64 = 10_000_000_000
  private static let firstInMinutes: UInt64 = 120_000_000_000

  let isInSeconds: Bool

  /// The scale for instants up to this one, in nanoseconds.
  package init(upTo latest: UInt64) { isInSeconds = latest >= Self.firstInSeconds }

  var unit: String { isInSeconds ? "s" : "ms" }

  /// An instant without its unit, as a column shows it.
  func number(of ns: UInt64) -> String {
    let tenths: UInt64 = (ns + 50_000) / 100_000
    guard isInSeconds else { return "\(tenths / 10).\(tenths % 10)" }
    return "\(tenths / 10_000).\(String(10_000 + tenths % 10_000).dropFirst())"
  }

  /// An instant with its unit.
  package func time(_ ns: UInt64) -> String { "\(number(of: ns)) \(unit)" }

  /// A length of time, with less precision the longer it is.
  package static func duration(_ ns: UInt64) -> String {
    guard ns >= firstInSeconds else { return TimeScale(upTo: ns).time(ns) }
    guard ns >= firstInMinutes else {
      let tenths: UInt64 = (ns + 50_000_000) / 100_000_000
      return "\(tenths / 10).\(tenths % 10) s"
    }
    let seconds: UInt64 = (ns + 500_000_000) / 1_000_000_000
    return "\(seconds / 60) min" + (seconds.isMultiple(of: 60) ? "" : " \(seconds % 60) s")
  }
}
