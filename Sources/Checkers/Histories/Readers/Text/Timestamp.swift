/// An instant in the notation of RFC 3339, such as `2026-03-01T10:00:00.5+01:00`.
///
/// Without an offset it is in UTC. As in EDN's `#inst`, parts may be left out from the right.
struct Timestamp: CustomStringConvertible {
  /// Nanoseconds since 1970.
  let nanoseconds: Int128

  private static var second: Int128 { 1_000_000_000 }

  init(nanoseconds: Int128) {
    self.nanoseconds = nanoseconds
  }

  /// Reads a timestamp; nil if the text is none.
  init?(_ text: String) {
    var source = SourceText(Array(text.utf8))
    guard let year = Self.digits(4, from: &source) else { return nil }
    var parts = [1, 1, 0, 0, 0]
    let fields = [("-", 1...12), ("-", 1...31), ("Tt ", 0...23), (":", 0...59), (":", 0...60)]
    for (place, (separators, range)) in fields.enumerated() {
      guard separators.utf8.contains(where: { source.skip($0) }) else { break }
      guard let part = Self.digits(2, from: &source), range.contains(part) else { return nil }
      parts[place] = part
    }
    var fraction = ""
    if ".,".utf8.contains(where: { source.skip($0) }) { fraction = source.take { $0.isDigit } }
    guard let offset = Self.offset(from: &source), source.next == nil,
      let rest = Int128((fraction + "000000000").prefix(9))
    else { return nil }
    let days = Self.days(year: year, month: parts[0]) + parts[1] - 1
    let seconds = ((days * 24 + parts[2]) * 60 + parts[3] - offset) * 60 + parts[4]
    nanoseconds = Int128(seconds) * Self.second + rest
  }

  /// The instant in UTC, with as many decimals as it needs.
  var description: String {
    let day = 86_400 * Self.second
    let within = (nanoseconds % day + day) % day
    let days = Int(clamping: (nanoseconds - within) / day)
    // The estimate is a year too high at most.
    var year = 1971 + days * 400 / 146_097
    while Self.days(year: year, month: 1) > days { year -= 1 }
    let month = (1...12).last { Self.days(year: year, month: $0) <= days } ?? 1
    let seconds = Int(within / Self.second)
    let padded = { (number: Int, width: Int) in
      String(repeating: "0", count: max(0, width - String(number).count)) + String(number)
    }
    var fraction = padded(Int(within % Self.second), 9)
    while fraction.count > 3, fraction.last == "0" { fraction.removeLast() }
    let date = [month, days - Self.days(year: year, month: month) + 1].map { padded($0, 2) }
    let time = [seconds / 3_600, seconds / 60 % 60, seconds % 60].map { padded($0, 2) }
    return "\(padded(year, 4))-\(date[0])-\(date[1])T\(time.joined(separator: ":")).\(fraction)Z"
  }

  /// The days from 1970 to the first of a month.
  private static func days(year: Int, month: Int) -> Int {
    // Years that begin in March end with their leap day.
    let years = month > 2 ? year : year - 1
    let months = (month + 9) % 12
    return years * 365 + years / 4 - years / 100 + years / 400 + (153 * months + 2) / 5 - 719_468
  }

  /// The minutes by which the local time is ahead of UTC.
  private static func offset(from source: inout SourceText) -> Int? {
    if source.next == nil || "Zz".utf8.contains(where: { source.skip($0) }) { return 0 }
    let isBehind = source.skip(UInt8(ascii: "-"))
    guard isBehind || source.skip(UInt8(ascii: "+")), let hours = digits(2, from: &source) else {
      return nil
    }
    _ = source.skip(UInt8(ascii: ":"))
    guard let minutes = source.next == nil ? 0 : digits(2, from: &source) else { return nil }
    return (hours * 60 + minutes) * (isBehind ? -1 : 1)
  }

  private static func digits(_ count: Int, from source: inout SourceText) -> Int? {
    var left = count
    let digits = source.take { byte in
      left -= 1
      return left >= 0 && byte.isDigit
    }
    return digits.utf8.count == count ? Int(digits) : nil
  }
}
