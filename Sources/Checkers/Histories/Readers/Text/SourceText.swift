/// The bytes of a file, with a place to read on and errors that say where they are.
struct SourceText {
  /// Nesting beyond this depth is an error, so that no input can exhaust the stack.
  static var maximumDepth: Int { 100 }

  /// What some editors put before the text of a file in UTF-8.
  private static var byteOrderMark: [UInt8] { [0xEF, 0xBB, 0xBF] }

  let bytes: [UInt8]
  /// The next byte to read.
  var offset = 0

  /// Stands at the beginning of a text, after its byte order mark.
  init(_ bytes: [UInt8]) {
    self.bytes = bytes
    if bytes.starts(with: Self.byteOrderMark) { offset = Self.byteOrderMark.count }
  }

  /// The next byte, or nil at the end.
  var next: UInt8? { offset < bytes.count ? bytes[offset] : nil }

  /// The byte after the next one, or nil at the end.
  var second: UInt8? { offset + 1 < bytes.count ? bytes[offset + 1] : nil }

  /// Passes bytes as long as they satisfy a condition and returns where they are.
  mutating func pass(while condition: (UInt8) -> Bool) -> Range<Int> {
    let start = offset
    while offset < bytes.count, condition(bytes[offset]) { offset += 1 }
    return start..<offset
  }

  /// Passes bytes as long as they satisfy a condition and returns them as text.
  mutating func take(while condition: (UInt8) -> Bool) -> String {
    text(pass(while: condition))
  }

  /// Passes the next byte if it is the given one.
  mutating func skip(_ byte: UInt8) -> Bool {
    guard next == byte else { return false }
    offset += 1
    return true
  }

  /// Passes white space.
  mutating func skipSpace() {
    _ = pass { $0.isSpace }
  }

  /// Passes what is left of the line, but not the end of the line itself.
  mutating func skipLine() {
    _ = pass { $0 != UInt8(ascii: "\n") }
  }

  /// Passes a 64-bit whole number that ends where an atom does; nil, and nothing passed, for anything
  /// else.
  mutating func takeInteger() -> Int64? {
    var place = offset
    let isNegative = next == UInt8(ascii: "-")
    if isNegative { place += 1 }
    let first = place
    // Nineteen digits always fit.
    var number: UInt64 = 0
    while place < bytes.count, bytes[place].isDigit, place - first < 19 {
      number = number &* 10 &+ UInt64(bytes[place] &- UInt8(ascii: "0"))
      place += 1
    }
    guard place > first, place == bytes.count || bytes[place].endsAtom,
      let value = Int64(exactly: number)
    else { return nil }
    offset = place
    return isNegative ? -value : value
  }

  /// The text in a range of offsets.
  func text(_ range: Range<Int>) -> String {
    String(decoding: bytes[range], as: UTF8.self)
  }

  /// Whether a range of offsets holds just this text.
  func has(_ text: StaticString, in range: Range<Int>) -> Bool {
    guard range.count == text.utf8CodeUnitCount else { return false }
    return text.withUTF8Buffer { letters in
      letters.indices.allSatisfy { letters[$0] == bytes[range.lowerBound + $0] }
    }
  }

  /// Where the text begins, after its byte order mark.
  var start: Int { bytes.starts(with: Self.byteOrderMark) ? Self.byteOrderMark.count : 0 }

  /// An error at an offset; lines and columns are only counted here, in one pass over the text.
  func error(at place: Int, message: String, fix: String) -> HistoryError {
    var line = 1
    var column = 1
    for byte in bytes[min(start, place)..<min(place, bytes.count)] {
      if byte == UInt8(ascii: "\n") {
        line += 1
        column = 1
      } else if byte & 0xC0 != 0x80 {
        column += 1
      }
    }
    return HistoryError(line: line, column: column, message: message, fix: fix)
  }

  /// Reads four hexadecimal digits, as in a `\u` escape.
  mutating func takeHexadecimal() -> UInt32? {
    guard offset + 4 <= bytes.count else { return nil }
    var code: UInt32 = 0
    for byte in bytes[offset..<offset + 4] {
      guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else { return nil }
      code = code << 4 | UInt32(digit)
    }
    offset += 4
    return code
  }

  /// Reads what follows `\u`: one Unicode scalar, from two escapes if it is a surrogate pair.
  mutating func takeUnicodeEscape() -> Unicode.Scalar? {
    guard let first = takeHexadecimal() else { return nil }
    guard (0xD800..<0xDC00).contains(first) else { return Unicode.Scalar(first) }
    guard skip(UInt8(ascii: "\\")), skip(UInt8(ascii: "u")), let second = takeHexadecimal(),
      (0xDC00..<0xE000).contains(second)
    else { return nil }
    return Unicode.Scalar(0x10000 + (first - 0xD800) << 10 + (second - 0xDC00))
  }
}

extension UInt8 {
  /// Whether the byte is white space in every format read here.
  var isSpace: Bool { self == 0x20 || (0x09...0x0D).contains(self) }

  /// Whether the byte is a decimal digit.
  var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }

  /// Whether the byte is a letter of ASCII.
  var isLetter: Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20) }

  /// Whether the byte closes a collection.
  var isClosing: Bool {
    self == UInt8(ascii: "]") || self == UInt8(ascii: ")") || self == UInt8(ascii: "}")
  }

  /// Whether the byte cannot be part of a number, keyword or symbol: space, brackets and `",;`.
  var endsAtom: Bool {
    // A bit for each such byte, since most of a file passes through here.
    let below64: UInt64 = 0x0800_1305_0000_3E00
    let above64: UInt64 = 0x2800_0000_2800_0000
    let bits: UInt64 = self < 64 ? below64 : above64
    return self < 128 && bits >> UInt64(self & 63) & 1 == 1
  }
}
