import OrreryBase

import struct OrreryPlatform.CalendarDay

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
      let days = CalendarDay(year: year, month: parts[0], number: parts[1])?.daysSince1970
    else { return nil }
    var (rest, unit): (Int, Int) = (0, Int(Self.second))
    for digit in fraction.utf8.prefix(9) {
      unit /= 10
      rest += Int(digit - UInt8(ascii: "0")) * unit
    }
    let seconds = ((days * 24 + parts[2]) * 60 + parts[3] - offset) * 60 + parts[4]
    nanoseconds = Int128(seconds) * Self.second + Int128(rest)
  }

  /// The instant in UTC, with as many decimals as it needs.
  var description: String {
    let within: Int128 = (nanoseconds % Self.second + Self.second) % Self.second
    var fraction: String = String(within, width: 9)
    while fraction.count > 3, fraction.last == "0" { fraction.removeLast() }
    return "\(CalendarDay.text(ofInstant: Int((nanoseconds - within) / Self.second))).\(fraction)Z"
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
