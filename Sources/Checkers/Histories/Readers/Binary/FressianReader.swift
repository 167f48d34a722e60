/// Reads values in Fressian, the binary notation in which Jepsen stores tests.
///
/// What has no counterpart among the values of operations becomes a literal of EDN; maps
/// become lists of `[key value]` pairs.
struct FressianReader {
  private struct Structure {
    var tag: String
    var fieldCount: Int
  }

  /// A value that later ones may refer to, with what each reference adds to their size and depth.
  private struct Cached {
    var value: Value
    var size: Int
    var height: Int
  }

  /// How many times larger than its bytes a block may get by references to cached values.
  private static var mostExpansion: Int { 256 }

  private let bytes: [UInt8]
  private var offset: Int
  private let end: Int
  /// Values that later ones refer to by number; nil while they are being read.
  private var cache: [Cached?] = []
  /// The bytes that references stood for so far, and how many they may.
  private var expansion = 0
  private let expansionLimit: Int
  /// The deepest level that the value which is being cached has reached.
  private var deepest = 0
  private var structures: [Structure] = []
  /// The sets in the value that was read last.
  private(set) var sets: SortedSets = SortedSets()

  init(_ bytes: [UInt8], in range: Range<Int>) {
    self.bytes = bytes
    offset = range.lowerBound
    end = range.upperBound
    expansionLimit = max(1 << 20, range.count * Self.mostExpansion)
  }

  /// Reads the next value, or returns nil at the end.
  mutating func next() throws(HistoryError) -> Value? {
    sets = SortedSets()
    return offset < end ? try value(depth: 0) : nil
  }

  private func damage(_ reason: String = "no Fressian value fits") -> HistoryError {
    SourceText(bytes).error(
      at: min(offset, bytes.count), message: "this file is damaged at byte \(offset): \(reason)",
      fix: "copy the file again, or use the history.edn beside it")
  }

  // MARK: Values

  private mutating func value(depth: Int) throws(HistoryError) -> Value {
    try reach(depth)
    let code = Int(try byte())
    switch code {
    case 0x00..<0x80, 0xF8, 0xFF: return .integer(try integer(code))
    case 0x80..<0xA0: return try cached(code - 0x80, depth: depth)
    case 0xA0..<0xB0: return try structure(number: code - 0xA0, depth: depth)
    case 0xB0...0xB5: return .list(try values(try count(), depth: depth))
    case 0xC0, 0xC1, 0xC3...0xCA:
      let tags = [
        "map", "set", "", "uuid", "regex", "uri", "bigint", "bigdec", "inst", "sym", "key",
      ]
      let hasTwoFields = [0xC7, 0xC9, 0xCA].contains(code)
      return try structure(tags[code - 0xC0], fieldCount: hasTwoFields ? 2 : 1, depth: depth)
    case 0xCC: return try cached(try count(), depth: depth)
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

  private mutating func reach(_ depth: Int) throws(HistoryError) {
    guard depth < SourceText.maximumDepth else {
      throw damage("values are nested more than \(SourceText.maximumDepth) deep")
    }
    deepest = max(deepest, depth)
  }

  private mutating func expand(by size: Int) throws(HistoryError) {
    expansion += size
    guard expansion > expansionLimit else { return }
    throw damage("references expand the block more than \(Self.mostExpansion) times")
  }

  private mutating func values(_ count: Int, depth: Int) throws(HistoryError) -> [Value] {
    // Every value takes a byte at least.
    guard (0...end - offset).contains(count) else { throw damage() }
    var values: [Value] = []
    values.reserveCapacity(min(count, 4_096))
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

  private mutating func cached(_ number: Int, depth: Int) throws(HistoryError) -> Value {
    guard cache.indices.contains(number), let cached = cache[number] else { throw damage() }
    try reach(depth + cached.height)
    try expand(by: cached.size)
    return cached.value
  }

  private mutating func remember(_ depth: Int) throws(HistoryError) -> Value {
    let (place, start, deepestBefore) = (cache.count, offset + expansion, deepest)
    cache.append(nil)
    deepest = depth
    let value = try value(depth: depth + 1)
    guard cache.indices.contains(place) else { throw damage() }
    cache[place] = Cached(value: value, size: offset + expansion - start, height: deepest - depth)
    deepest = max(deepest, deepestBefore)
    return value
  }

  private mutating func structure(number: Int, depth: Int) throws(HistoryError) -> Value {
    guard structures.indices.contains(number) else { throw damage() }
    try expand(by: structures[number].tag.utf8.count)
    return try structure(
      structures[number].tag, fieldCount: structures[number].fieldCount, depth: depth)
  }

  private mutating func structure(
    _ tag: String, fieldCount: Int, depth: Int
  ) throws(HistoryError) -> Value {
    let fields = try values(fieldCount, depth: depth)
    guard let value = FressianStructure.value(of: tag, fields: fields) else { throw damage() }
    if FressianStructure.setTags.contains(tag) { sets.add(value) }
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
    let count = try integer(Int(try byte()))
    guard count >= 0 else { throw damage() }
    return Int(count)
  }

  /// Text or bytes; long ones come in several chunks.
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
    guard isText else { return FressianStructure.value(ofBytes: content) }
    guard let text = Self.text(content) else { throw damage("a string is not Unicode") }
    return .text(text)
  }

  /// Decodes a string; Java writes the halves of a surrogate pair as three bytes each (CESU-8).
  private static func text(_ bytes: [UInt8]) -> String? {
    if let text = String(validating: bytes, as: UTF8.self) { return text }
    var units: [UInt16] = []
    var rest = bytes[...]
    while let first = rest.popFirst() {
      let ones = (~first).leadingZeroBitCount
      let following = rest.prefix(max(0, ones - 1))
      guard ones != 1, ones < 4, following.count >= ones - 1,
        following.allSatisfy({ $0 & 0xC0 == 0x80 })
      else { return nil }
      units.append(following.reduce(UInt16(first & (0x7F >> ones))) { $0 << 6 | UInt16($1 & 0x3F) })
      rest = rest.dropFirst(following.count)
    }
    return String(validating: units, as: UTF16.self)
  }
}
