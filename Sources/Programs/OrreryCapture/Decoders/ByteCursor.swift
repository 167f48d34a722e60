/// Reads bytes that anybody may have sent: whatever is not there is nil.
struct ByteCursor {
  private static let longestLine: Int = 65_536

  private(set) var rest: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  /// The next byte as a character, which stays.
  var letter: Character? { rest.first.map { Character(Unicode.Scalar($0)) } }

  mutating func take(_ count: Int) -> ArraySlice<UInt8>? {
    guard (0...rest.count).contains(count) else { return nil }
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count)
  }

  /// The bytes after a big-endian length of so many bytes.
  mutating func take(sizedBy count: Int) -> ArraySlice<UInt8>? {
    bigEndian(count).flatMap { take($0) }
  }

  /// Takes what there is of a last frame; as opaque bytes, a login would show its password.
  mutating func cutShort(of size: Int) -> Decoded {
    defer { rest = rest.suffix(0) }
    return Decoded("\(rest.count) of \(size) bytes", as: .oneWay)
  }

  mutating func bigEndian(_ count: Int) -> Int? { take(count)?.reduce(0) { $0 &<< 8 | Int($1) } }

  mutating func littleEndian(_ count: Int) -> Int? {
    take(count)?.reversed().reduce(0) { $0 &<< 8 | Int($1) }
  }

  /// In two's complement.
  mutating func signed(_ count: Int, isBigEndian: Bool = true) -> Int? {
    let unused: Int = Int.bitWidth - 8 * count
    return (isBigEndian ? bigEndian(count) : littleEndian(count)).map { ($0 << unused) >> unused }
  }

  /// Seven bits in each byte, the lowest first, as in Protocol Buffers, Kafka and HPACK.
  mutating func varint() -> Int? {
    var number: Int = 0
    for shift in stride(from: 0, to: Int.bitWidth, by: 7) {
      guard let byte = rest.popFirst() else { return nil }
      number |= Int(byte & 127) << shift
      if byte < 128 { return number }
    }
    return nil
  }

  /// The bytes before a terminator, which is taken too.
  mutating func take(until terminator: UInt8, within limit: Int = .max) -> ArraySlice<UInt8>? {
    rest.prefix(limit).firstIndex(of: terminator).flatMap { take($0 - rest.startIndex + 1) }?
      .dropLast()
  }

  /// A line without its ending.
  mutating func line() -> ArraySlice<UInt8>? {
    take(until: 10, within: Self.longestLine).map { $0.last == 13 ? $0.dropLast() : $0 }
  }

  /// A text that ends with a zero.
  mutating func string() -> String? { take(until: 0)?.printable }
}

extension ArraySlice<UInt8> {
  /// Whether it has no control characters but white space.
  package var isText: Bool { allSatisfy { $0 >= 32 && $0 != 127 || [9, 10, 13].contains($0) } }

  /// Its beginning as one line, with a dot for what cannot be printed; only ASCII unless it is UTF-8.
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

  /// The number that it spells.
  func number(radix: Int = 10) -> Int? { Int(printable, radix: radix) }

  func has(_ text: String) -> Bool { place(of: Array(text.utf8)) != nil }

  /// The first index of some bytes at which a test holds too.
  package func place(of part: [UInt8], where holds: (Int) -> Bool = { _ in true }) -> Int? {
    guard let first = part.first, count >= part.count else { return nil }
    return (startIndex...endIndex - part.count).first {
      self[$0] == first && self[$0...].starts(with: part) && holds($0)
    }
  }
}

extension Unicode.Scalar {
  /// Whether it neither steers a terminal nor turns the direction of a text.
  fileprivate var isPrintable: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator: false
    default: true
    }
  }
}
