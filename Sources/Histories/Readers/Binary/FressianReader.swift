/// Reads values in Fressian, the binary notation in which Jepsen stores tests.
///
/// What has no counterpart among the values of operations becomes a text or an opaque number; maps and
/// records become lists of `[key value]` pairs.
struct FressianReader {
  private struct Structure {
    var tag: String
    var fieldCount: Int
  }

  private let bytes: [UInt8]
  private var offset: Int
  private let end: Int
  /// Values that later ones refer to by number; nil while they are being read.
  private var cache: [Value?] = []
  private var structures: [Structure] = []

  init(_ bytes: [UInt8], in range: Range<Int>) {
    self.bytes = bytes
    offset = range.lowerBound
    end = range.upperBound
  }

  /// Reads the next value, or returns nil at the end.
  mutating func next() throws(HistoryError) -> Value? {
    offset < end ? try value(depth: 0) : nil
  }

  private func damage() -> HistoryError {
    SourceText(bytes).error(
      at: min(offset, bytes.count), message: "byte \(offset) fits no value of Jepsen's",
      fix: "copy the file again, or use the history.edn beside it")
  }

  // MARK: Values

  private mutating func value(depth: Int) throws(HistoryError) -> Value {
    guard depth < SourceText.maximumDepth else { throw damage() }
    let code = Int(try byte())
    switch code {
    case 0x00..<0x80, 0xF8, 0xFF: return .integer(try integer(code))
    case 0x80..<0xA0: return try cached(code - 0x80)
    case 0xA0..<0xB0: return try structure(number: code - 0xA0, depth: depth)
    case 0xB0...0xB5: return .list(try values(try count(), depth: depth))
    case 0xC0, 0xC1, 0xC3...0xCA:
      let tags = [
        "map", "set", "", "uuid", "regex", "uri", "bigint", "bigdec", "inst", "sym", "key",
      ]
      let hasTwoFields = [0xC3, 0xC7, 0xC9, 0xCA].contains(code)
      return try structure(tags[code - 0xC0], fieldCount: hasTwoFields ? 2 : 1, depth: depth)
    case 0xCC: return try cached(try count())
    case 0xCD: return try remember(depth)
    case 0xCE:
      _ = try remember(depth)
      return try value(depth: depth + 1)
    case 0xD0..<0xDA, 0xDA..<0xE4: return try content(code)
    case 0xE4..<0xEC: return .list(try values(code - 0xE4, depth: depth))
    case 0xEC: return .list(try values(try count(), depth: depth))
    case 0xED, 0xEE: return .list(try openList(depth))
    case 0xEF:
      guard case .text(let tag) = try value(depth: depth + 1) else { throw damage() }
      structures.append(Structure(tag: tag, fieldCount: try count()))
      return try structure(number: structures.count - 1, depth: depth)
    case 0xF0: return try structure(number: try count(), depth: depth)
    case 0xF5, 0xF6: return .boolean(code == 0xF5)
    case 0xF7: return .none
    case 0xF9: return .number("##float-" + String(try bigEndian(4), radix: 16))
    case 0xFA: return .number("##double-" + String(try bigEndian(8), radix: 16))
    case 0xFB, 0xFC: return .number(code == 0xFB ? "0.0" : "1.0")
    case 0xFE:
      (cache, structures) = ([], [])
      return try value(depth: depth + 1)
    default: throw damage()
    }
  }

  private mutating func values(_ count: Int, depth: Int) throws(HistoryError) -> [Value] {
    // Every value takes a byte at least.
    guard (0...end - offset).contains(count) else { throw damage() }
    var values: [Value] = []
    values.reserveCapacity(count)
    for _ in 0..<count { values.append(try value(depth: depth + 1)) }
    return values
  }

  private mutating func openList(_ depth: Int) throws(HistoryError) -> [Value] {
    var values: [Value] = []
    while offset < end {
      if bytes[offset] == 0xFD {
        offset += 1
        break
      }
      values.append(try value(depth: depth + 1))
    }
    return values
  }

  private func cached(_ number: Int) throws(HistoryError) -> Value {
    guard cache.indices.contains(number), let value = cache[number] else { throw damage() }
    return value
  }

  private mutating func remember(_ depth: Int) throws(HistoryError) -> Value {
    let place = cache.count
    cache.append(nil)
    let value = try value(depth: depth + 1)
    guard cache.indices.contains(place) else { throw damage() }
    cache[place] = value
    return value
  }

  private mutating func structure(number: Int, depth: Int) throws(HistoryError) -> Value {
    guard structures.indices.contains(number) else { throw damage() }
    return try structure(
      structures[number].tag, fieldCount: structures[number].fieldCount, depth: depth)
  }

  private mutating func structure(
    _ tag: String, fieldCount: Int, depth: Int
  ) throws(HistoryError) -> Value {
    let fields = try values(fieldCount, depth: depth)
    guard let value = FressianStructure.value(of: tag, fields: fields) else { throw damage() }
    return value
  }

  // MARK: Bytes

  private mutating func byte() throws(HistoryError) -> UInt8 {
    guard offset < end else { throw damage() }
    defer { offset += 1 }
    return bytes[offset]
  }

  private mutating func bigEndian(_ count: Int) throws(HistoryError) -> UInt64 {
    var number: UInt64 = 0
    for _ in 0..<count { number = number << 8 | UInt64(try byte()) }
    return number
  }

  /// A whole number: small ones keep their highest bits in the code, around a zero of their own.
  private mutating func integer(_ code: Int) throws(HistoryError) -> Int64 {
    switch code {
    case 0x00..<0x40: return Int64(code)
    case 0xFF: return -1
    case 0xF8: return Int64(bitPattern: try bigEndian(8))
    default: break
    }
    let packings = [
      (0x60, 0x50, 1), (0x70, 0x68, 2), (0x74, 0x72, 3), (0x78, 0x76, 4),
      (0x7C, 0x7A, 5), (0x80, 0x7E, 6),
    ]
    guard let (_, zero, byteCount) = packings.first(where: { code < $0.0 }) else { throw damage() }
    return Int64(code - zero) << Int64(8 * byteCount) | Int64(try bigEndian(byteCount))
  }

  private mutating func count() throws(HistoryError) -> Int {
    guard case .integer(let count) = try value(depth: 0), count >= 0 else { throw damage() }
    return Int(count)
  }

  /// Text, or bytes as hexadecimal text; long ones come in several chunks.
  private mutating func content(_ first: Int) throws(HistoryError) -> Value {
    let isText = first >= 0xDA
    let base = isText ? 0xDA : 0xD0
    var content: [UInt8] = []
    var code = first
    while true {
      guard (base..<base + 10).contains(code) else { throw damage() }
      let length = code < base + 8 ? code - base : try count()
      guard length <= end - offset else { throw damage() }
      content += bytes[offset..<offset + length]
      offset += length
      if code != base + 8 { break }
      code = Int(try byte())
    }
    if isText { return .text(String(decoding: content, as: UTF8.self)) }
    let digits = content.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
    return .text(digits.joined())
  }
}
