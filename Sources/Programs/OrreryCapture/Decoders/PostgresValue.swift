import OrreryBase
import struct OrreryPlatform.CalendarDay

/// Turns values in the binary formats of PostgreSQL's usual types into text.
enum PostgresValue {
  /// How many parameters, columns or array elements are shown; more would seldom fit into a message's text.
  static let most: Int = 16

  /// The OIDs of the types that are read, under their names in the catalog `pg_type`.
  private enum OID {
    /// The type of a parameter that the client has not declared and the server has not described.
    static let unspecified: Int = 0
    static let bool: Int = 16
    static let int8: Int = 20
    static let int2: Int = 21
    static let int4: Int = 23
    static let oid: Int = 26
    static let float4: Int = 700
    static let float8: Int = 701
    static let date: Int = 1_082
    static let time: Int = 1_083
    static let timestamp: Int = 1_114
    static let timestamptz: Int = 1_184
    static let interval: Int = 1_186
    static let numeric: Int = 1_700
    static let uuid: Int = 2_950
    static let jsonb: Int = 3_802
  }

  /// The OIDs of the array types whose elements are shown.
  private static let arrays: [Int] = [
    199,  // json[]
    1_000,  // bool[]
    1_001,  // bytea[]
    1_005,  // int2[]
    1_007,  // int4[]
    1_009,  // text[]
    1_015,  // varchar[]
    1_016,  // int8[]
    1_021,  // float4[]
    1_022,  // float8[]
    1_028,  // oid[]
    1_115,  // timestamp[]
    1_182,  // date[]
    1_185,  // timestamptz[]
    1_231,  // numeric[]
    2_951,  // uuid[]
    3_807,  // jsonb[]
  ]
  /// The days from 1970-01-01 to 2000-01-01, from which PostgreSQL counts.
  private static let firstDay: Int = 10_957
  /// The days of the years 1 to 9999.
  private static let shownDays: ClosedRange<Int> = -730_119...2_921_939
  private static let microsecondsOfDay: Int = 86_400_000_000

  /// The texts of some values, given their types and format codes.
  ///
  /// A single format code applies to all values, and none means text.
  static func texts(_ values: [ArraySlice<UInt8>?], of types: [Int], in formats: [Int]) -> [String]
  {
    values.prefix(most).enumerated().map { index, bytes in
      guard let bytes else { return "NULL" }
      let isBinary: Bool = formats.at(formats.count == 1 ? 0 : index) == 1
      return (isBinary ? text(bytes, of: types.at(index) ?? OID.unspecified) : nil)
        ?? bytes.printable
    }
  }

  /// The text of one binary value; nil if its bytes are to be shown as they are.
  private static func text(_ bytes: ArraySlice<UInt8>, of type: Int) -> String? {
    var cursor: ByteCursor = ByteCursor(bytes)
    if type == OID.numeric { return numeric(from: &cursor) }
    if arrays.contains(type) { return array(from: &cursor) }
    // A version precedes the text of `jsonb`.
    if type == OID.jsonb { return bytes.dropFirst().printable }
    if type == OID.uuid, bytes.count == 16 {
      return [4, 2, 2, 2, 6].compactMap { cursor.take($0)?.hexadecimal }.joined(separator: "-")
    }
    if type == OID.interval, bytes.count == 16, let time = cursor.signed(8),
      let days = cursor.signed(4),
      let months = cursor.signed(4)
    {
      return (months == 0 ? "" : "\(months) mons ") + (days == 0 ? "" : "\(days) days ")
        + clock(time)
    }
    guard [1, 2, 4, 8].contains(bytes.count), let number = cursor.signed(bytes.count) else {
      return nil
    }
    switch type {
    case OID.bool: return number == 0 ? "false" : "true"
    case OID.int2, OID.int4, OID.int8, OID.oid: return "\(number)"
    case OID.float4: return "\(Float(bitPattern: UInt32(truncatingIfNeeded: number)))"
    case OID.float8: return "\(Double(bitPattern: UInt64(truncatingIfNeeded: number)))"
    case OID.date: return date(Int(Int32(truncatingIfNeeded: number)))
    case OID.time: return clock(number)
    case OID.timestamp, OID.timestamptz:
      let (days, time): (Int, Int) = number.quotientAndRemainder(dividingBy: microsecondsOfDay)
      return date(time < 0 ? days - 1 : days) + " "
        + clock(time < 0 ? time + microsecondsOfDay : time) + (type == OID.timestamptz ? "+00" : "")
    // Without a description, what is no text is most likely an integer.
    default: return type == OID.unspecified && !bytes.isText ? "\(number)" : nil
    }
  }

  private static func clock(_ microseconds: Int) -> String {
    let (seconds, rest): (Int, Int) = microseconds.quotientAndRemainder(dividingBy: 1_000_000)
    return (microseconds < 0 ? "-" : "") + String(seconds: abs(seconds), microseconds: abs(rest))
  }

  /// Formats a count of days since 2000-01-01 as a date.
  private static func date(_ days: Int) -> String {
    guard shownDays.contains(days) else { return days < 0 ? "-infinity" : "infinity" }
    return CalendarDay(daysSince1970: firstDay + days).description
  }

  /// Formats a `numeric`, whose digits are in base 10,000, and whose weight is the exponent of the first digit.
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

  /// Formats an array, with the elements of all its dimensions in one list.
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
