import OrreryBase

/// Reads fields from untrusted bytes; a read returns nil if the bytes are too few, and never traps.
struct ByteCursor {
  /// How many bytes are searched for the end of a line, so that data without newlines is not scanned again and again.
  private static let longestLine: Int = 65_536

  private(set) var rest: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  /// The next byte as a character, without consuming it.
  var letter: Character? { rest.first.map { Character(Unicode.Scalar($0)) } }

  mutating func take(_ count: Int) -> ArraySlice<UInt8>? {
    guard (0...rest.count).contains(count) else { return nil }
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count)
  }

  /// Reads a big-endian length of `count` bytes, and then takes as many bytes as that length says.
  mutating func take(sizedBy count: Int) -> ArraySlice<UInt8>? {
    bigEndian(count).flatMap { take($0) }
  }

  /// Consumes the remains of a frame that was not sent in full, and returns a message that gives only their size.
  ///
  /// Shown as opaque bytes, a partial login would reveal its password.
  mutating func cutShort(of size: Int) -> Decoded {
    defer { rest = rest.suffix(0) }
    return Decoded("\(rest.count) of \(size) bytes", as: .oneWay)
  }

  mutating func bigEndian(_ count: Int) -> Int? { take(count)?.reduce(0) { $0 &<< 8 | Int($1) } }

  mutating func littleEndian(_ count: Int) -> Int? {
    take(count)?.reversed().reduce(0) { $0 &<< 8 | Int($1) }
  }

  /// Reads a signed integer of `count` bytes in two's complement.
  mutating func signed(_ count: Int, isBigEndian: Bool = true) -> Int? {
    let unused: Int = Int.bitWidth - 8 * count
    return (isBigEndian ? bigEndian(count) : littleEndian(count)).map { ($0 << unused) >> unused }
  }

  /// Reads an integer that has seven bits in each byte, the lowest first, as in Protocol Buffers, Kafka and HPACK.
  mutating func varint() -> Int? {
    var number: Int = 0
    for shift in stride(from: 0, to: Int.bitWidth, by: 7) {
      guard let byte = rest.popFirst() else { return nil }
      number |= Int(byte & 127) << shift
      if byte < 128 { return number }
    }
    return nil
  }

  /// Takes the bytes before a terminator, and consumes the terminator too.
  mutating func take(until terminator: UInt8, within limit: Int = .max) -> ArraySlice<UInt8>? {
    rest.prefix(limit).firstIndex(of: terminator).flatMap { take($0 - rest.startIndex + 1) }?
      .dropLast()
  }

  /// Takes a line, and returns it without its LF or CRLF.
  mutating func line() -> ArraySlice<UInt8>? {
    take(until: 10, within: Self.longestLine).map { $0.last == 13 ? $0.dropLast() : $0 }
  }

  /// Takes a string that ends with a zero byte, and returns it in printable form.
  mutating func string() -> String? { take(until: 0)?.printable }
}

extension ArraySlice<UInt8> {
  /// Whether the bytes contain no control characters other than tabs and line endings.
  package var isText: Bool { allSatisfy { $0 >= 32 && $0 != 127 || [9, 10, 13].contains($0) } }

  /// The start of the bytes as one line, with a dot for each unprintable character.
  ///
  /// Bytes outside ASCII are printable only if the whole line is valid UTF-8.
  var printable: String {
    let words = prefix(Decoded.longest).split { $0 == 32 || (9...13).contains($0) }
    let line: [UInt8] = Array(words.joined(separator: [32]))
    let end: String = count > Decoded.longest ? "..." : ""
    if line.contains(where: { $0 > 127 }) {
      var scalars: [Unicode.Scalar] = Array(String(decoding: line, as: UTF8.self).unicodeScalars)
      if !end.isEmpty, scalars.last == "\u{fffd}" { scalars.removeLast() }
      if !scalars.contains("\u{fffd}") {
        return String(String.UnicodeScalarView(scalars.map { $0.isPrintable ? $0 : "." })) + end
      }
    }
    return String(decoding: line.map { (32..<127).contains($0) ? $0 : 46 }, as: UTF8.self) + end
  }

  var hexadecimal: String { map { String(Int($0), width: 2, radix: 16) }.joined() }

  /// The number that the bytes spell as text; nil if they spell none.
  func number(radix: Int = 10) -> Int? { Int(printable, radix: radix) }

  func has(_ text: String) -> Bool { place(of: Array(text.utf8)) != nil }

  /// The first index at which `part` occurs and `holds` is true; nil if there is none.
  package func place(of part: [UInt8], where holds: (Int) -> Bool = { _ in true }) -> Int? {
    guard let first = part.first, count >= part.count else { return nil }
    return (startIndex...endIndex - part.count).first {
      self[$0] == first && self[$0...].starts(with: part) && holds($0)
    }
  }
}

extension Unicode.Scalar {
  /// Whether the character is safe to print: it neither controls a terminal nor changes the direction of text.
  fileprivate var isPrintable: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator: false
    default: true
    }
  }
}
