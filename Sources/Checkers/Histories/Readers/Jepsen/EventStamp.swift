import Determinism

/// The `:index` or `:time` of an event, in a form that can be compared.
struct EventStamp {
  /// Decimals behind the point that count.
  private static var decimals: Int { 18 }
  private static var unit: Int128 { 1_000_000_000_000_000_000 }

  /// The number times `unit`, or the nanoseconds of a timestamp.
  let key: Int128
  /// Whether it is a timestamp, which cannot be compared with a number of unknown unit.
  let isTimestamp: Bool
  private let nanoseconds: Int64?

  /// Reads a number, a quoted number or an RFC 3339 timestamp; nil if there is none of these.
  init?(at place: Int?, of source: SourceText, in notation: JepsenNotation) {
    guard let place else { return nil }
    if let number = JepsenOrder.number(at: place, of: source) {
      (key, isTimestamp, nanoseconds) = (Int128(number) * Self.unit, false, number)
      return
    }
    // The quotes of a string or of `#inst "…"`, or else the whole form.
    let form = notation.text(at: place, of: source)
    let parts = form.split(separator: "\"", omittingEmptySubsequences: false)
    let word = parts.count == 3 ? parts[1] : form.dropLast("NM".contains(form.last ?? " ") ? 1 : 0)
    if let number = DecimalNumber(word)?.scaled(byPowerOfTen: Self.decimals) {
      (key, isTimestamp, nanoseconds) = (number, false, Int64(word))
    } else if let timestamp = Timestamp(String(word)) {
      (key, isTimestamp) = (timestamp.nanoseconds, true)
      nanoseconds = Int64(exactly: timestamp.nanoseconds)
    } else {
      return nil
    }
  }

  /// The time; whole numbers are nanoseconds, and the unit of others is not known.
  var instant: Instant? {
    guard let nanoseconds, nanoseconds >= 0 else { return nil }
    return Instant(nanosecondsSinceStart: UInt64(nanoseconds))
  }
}
