/// The binary formats of PostgreSQL's usual types, which are known by their OIDs.
enum PostgresValue {
  /// How many parameters, columns or elements are shown.
  static let most: Int = 16

  /// The arrays of the types that are read below, and of texts.
  private static let arrays: [Int] = [
    199, 1_000, 1_001, 1_005, 1_007, 1_009, 1_015, 1_016, 1_021, 1_022, 1_028, 1_115, 1_182, 1_185,
    1_231,
    2_951, 3_807,
  ]
  private static let microsecondsOfDay: Int = 86_400_000_000

  /// A single format holds for all values, and none means text.
  static func texts(_ values: [ArraySlice<UInt8>?], of types: [Int], in formats: [Int]) -> [String]
  {
    values.prefix(most).enumerated().map { place, bytes in
      guard let bytes else { return "NULL" }
      let isBinary: Bool = formats.at(formats.count == 1 ? 0 : place) == 1
      return (isBinary ? text(bytes, of: types.at(place) ?? 0) : nil) ?? bytes.printable
    }
  }

  /// Nil if the bytes are shown as they are.
  private static func text(_ bytes: ArraySlice<UInt8>, of type: Int) -> String? {
    var cursor: ByteCursor = ByteCursor(bytes)
    if type == 1_700 { return numeric(from: &cursor) }
    if arrays.contains(type) { return array(from: &cursor) }
    // A version precedes the text of `jsonb`.
    if type == 3_802 { return bytes.dropFirst().printable }
    if type == 2_950, bytes.count == 16 {
      return [4, 2, 2, 2, 6].compactMap { cursor.take($0)?.hexadecimal }.joined(separator: "-")
    }
    if type == 1_186, bytes.count == 16, let time = cursor.signed(8), let days = cursor.signed(4),
      let months = cursor.signed(4)
    {
      return (months == 0 ? "" : "\(months) mons ") + (days == 0 ? "" : "\(days) days ")
        + clock(time)
    }
    guard [1, 2, 4, 8].contains(bytes.count), let number = cursor.signed(bytes.count) else {
      return nil
    }
    switch type {
    case 16: return number == 0 ? "false" : "true"
    case 20, 21, 23, 26: return "\(number)"
    case 700: return "\(Float(bitPattern: UInt32(truncatingIfNeeded: number)))"
    case 701: return "\(Double(bitPattern: UInt64(truncatingIfNeeded: number)))"
    case 1_082: return date(Int(Int32(truncatingIfNeeded: number)))
    case 1_083: return clock(number)
    case 1_114, 1_184:
      let (days, time): (Int, Int) = number.quotientAndRemainder(dividingBy: microsecondsOfDay)
      return date(time < 0 ? days - 1 : days) + " "
        + clock(time < 0 ? time + microsecondsOfDay : time) + (type == 1_184 ? "+00" : "")
    // Without a description, what is no text is most likely an integer.
    default: return type == 0 && !bytes.isText ? "\(number)" : nil
    }
  }

  private static func clock(_ microseconds: Int) -> String {
    let (seconds, rest): (Int, Int) = microseconds.quotientAndRemainder(dividingBy: 1_000_000)
    return (microseconds < 0 ? "-" : "") + String(seconds: abs(seconds), microseconds: abs(rest))
  }

  /// Days count from the year 2000; years that begin in March have their leap days last.
  private static func date(_ days: Int) -> String {
    let sinceYearZero: Int = days + 730_425
    guard (0..<3_650_000).contains(sinceYearZero) else {
      return days < 0 ? "-infinity" : "infinity"
    }
    let (era, ofEra): (Int, Int) = sinceYearZero.quotientAndRemainder(dividingBy: 146_097)
    let leaps: Int = ofEra / 1_460 - ofEra / 36_524 + ofEra / 146_096
    let year: Int = (ofEra - leaps) / 365
    let ofYear: Int = ofEra - 365 * year - year / 4 + year / 100
    let month: Int = (5 * ofYear + 2) / 153
    let day: Int = ofYear - (153 * month + 2) / 5 + 1
    let parts: [Int] = [400 * era + year + month / 10, (month + 2) % 12 + 1, day]
    return parts.map { String($0, width: 2) }.joined(separator: "-")
  }

  /// Its digits have the base 10,000, and the weight is the exponent of the first.
  private static func numeric(from cursor: inout ByteCursor) -> String? {
    guard let count = cursor.bigEndian(2), let weight = cursor.signed(2),
      let sign = cursor.bigEndian(2), let scale = cursor.bigEndian(2)
    else { return nil }
    guard sign < 0xc000 else {
      return sign == 0xc000 ? "NaN" : sign == 0xd000 ? "Infinity" : "-Infinity"
    }
    guard abs(weight) < 64, scale < 256 else { return nil }
    let digits: [Int] = (0..<min(count, 128)).compactMap { _ in cursor.bigEndian(2) }
    let group = { (exponent: Int) -> String in String(digits.at(weight - exponent) ?? 0, width: 4) }
    let whole: Substring = (0...max(0, weight)).reversed().map(group).joined().drop { $0 == "0" }
    let fraction: Substring = (0...scale / 4).map { group(-1 - $0) }.joined().prefix(scale)
    return
      "\(sign == 0 ? "" : "-")\(whole.isEmpty ? "0" : whole)\(scale == 0 ? "" : ".")\(fraction)"
  }

  /// The elements of all dimensions in one row.
  private static func array(from cursor: inout ByteCursor) -> String? {
    guard let dimensions = cursor.bigEndian(4), cursor.take(4) != nil,
      let type = cursor.bigEndian(4), !arrays.contains(type), cursor.take(8 * dimensions) != nil
    else { return nil }
    var elements: [String] = []
    while elements.count < most, let size = cursor.signed(4) {
      elements.append(cursor.take(size).map { text($0, of: type) ?? $0.printable } ?? "NULL")
    }
    return "{\(elements.joined(separator: ","))\(cursor.rest.isEmpty ? "" : ",...")}"
  }
}
