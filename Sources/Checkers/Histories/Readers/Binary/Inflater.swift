/// Unpacks data in the format deflate (RFC 1951).
struct Inflater {
  /// The first length or distance that a symbol stands for, and how many bits follow that add to it.
  private typealias Base = (first: Int, extraBits: Int)

  private static let lengths: [Base] =
    (0..<8).map { (3 + $0, 0) } + groups(from: 11, count: 5, size: 4) + [(258, 0)]
  private static let distances: [Base] =
    (0..<4).map { (1 + $0, 0) } + groups(from: 5, count: 13, size: 2)
  /// The order in which the lengths of the words for lengths of words come (3.2.7).
  private static let lengthOrder = [
    16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15,
  ]

  let bytes: [UInt8]
  /// The next byte that has not been looked at.
  var offset = 0
  private(set) var output: [UInt8] = []
  private var bits: UInt64 = 0
  private var bitCount = 0

  init(_ bytes: [UInt8]) {
    self.bytes = bytes
  }

  /// Groups of symbols with the same number of extra bits, which grows by one from group to group.
  private static func groups(from start: Int, count: Int, size: Int) -> [Base] {
    var first = start
    return (1...count).flatMap { extraBits in
      (0..<size).map { _ in
        defer { first += 1 << extraBits }
        return (first, extraBits)
      }
    }
  }

  /// Unpacks blocks up to the last one, and stands at the first whole byte behind it.
  mutating func run() throws(HistoryError) {
    var isLast = false
    while !isLast {
      isLast = try take(1) == 1
      switch try take(2) {
      case 0: try copyStored()
      case 1:
        let lengths = (0..<288).map { UInt8($0 < 144 ? 8 : $0 < 256 ? 9 : $0 < 280 ? 7 : 8) }
        try unpack(try code(lengths[...]), distances: try code(ArraySlice(repeating: 5, count: 30)))
      case 2: try unpackDynamic()
      default: throw damage(at: offset)
      }
    }
    offset -= bitCount / 8
    (bits, bitCount) = (0, 0)
  }

  /// The next four bytes as a number, the lowest first; only between blocks.
  mutating func littleEndian() throws(HistoryError) -> UInt32 {
    guard bytes.count - offset >= 4 else { throw damage(at: offset) }
    defer { offset += 4 }
    return (0..<4).reduce(0) { $0 | UInt32(bytes[offset + $1]) << UInt32(8 * $1) }
  }

  /// The error for data that deflate cannot have written.
  func damage(at place: Int) -> HistoryError {
    SourceText(bytes).error(
      at: place, message: "the compressed data is damaged at byte \(place), or cut off",
      fix: "copy or compress the file again")
  }

  private func code(_ lengths: ArraySlice<UInt8>) throws(HistoryError) -> HuffmanCode {
    guard let code = HuffmanCode(lengths: lengths) else { throw damage(at: offset) }
    return code
  }

  // MARK: Blocks

  private mutating func copyStored() throws(HistoryError) {
    offset -= bitCount / 8
    (bits, bitCount) = (0, 0)
    let lengths = try littleEndian()
    let count = Int(lengths & 0xFFFF)
    guard lengths >> 16 == ~lengths & 0xFFFF, bytes.count - offset >= count else {
      throw damage(at: offset)
    }
    output += bytes[offset..<offset + count]
    offset += count
  }

  private mutating func unpackDynamic() throws(HistoryError) {
    let literalCount = 257 + Int(try take(5))
    let distanceCount = 1 + Int(try take(5))
    let lengthCount = 4 + Int(try take(4))
    var wordLengths = [UInt8](repeating: 0, count: Self.lengthOrder.count)
    for place in Self.lengthOrder.prefix(lengthCount) { wordLengths[place] = UInt8(try take(3)) }
    let lengthCode = try code(wordLengths[...])
    var lengths: [UInt8] = []
    while lengths.count < literalCount + distanceCount {
      switch try symbol(of: lengthCode) {
      case 16:
        guard let last = lengths.last else { throw damage(at: offset) }
        lengths += repeatElement(last, count: 3 + Int(try take(2)))
      case 17: lengths += repeatElement(0, count: 3 + Int(try take(3)))
      case 18: lengths += repeatElement(0, count: 11 + Int(try take(7)))
      case let length: lengths.append(UInt8(length))
      }
    }
    guard lengths.count == literalCount + distanceCount else { throw damage(at: offset) }
    try unpack(try code(lengths[..<literalCount]), distances: try code(lengths[literalCount...]))
  }

  private mutating func unpack(
    _ literals: HuffmanCode, distances: HuffmanCode
  ) throws(HistoryError) {
    while true {
      let symbol = try symbol(of: literals)
      if symbol < 256 {
        output.append(UInt8(symbol))
      } else if symbol == 256 {
        return
      } else {
        let length = try number(symbol - 257, of: Self.lengths)
        let distance = try number(try self.symbol(of: distances), of: Self.distances)
        guard distance <= output.count else { throw damage(at: offset) }
        // What is copied may overlap what it becomes.
        for _ in 0..<length { output.append(output[output.count - distance]) }
      }
    }
  }

  private mutating func number(_ symbol: Int, of bases: [Base]) throws(HistoryError) -> Int {
    guard symbol < bases.count else { throw damage(at: offset) }
    return bases[symbol].first + Int(try take(bases[symbol].extraBits))
  }

  // MARK: Bits

  private mutating func refill() {
    while bitCount <= 48, offset < bytes.count {
      bits |= UInt64(bytes[offset]) << UInt64(bitCount)
      bitCount += 8
      offset += 1
    }
  }

  /// The next bits as a number, the lowest first.
  private mutating func take(_ count: Int) throws(HistoryError) -> UInt64 {
    if bitCount < count { refill() }
    guard bitCount >= count else { throw damage(at: offset) }
    defer {
      bits >>= UInt64(count)
      bitCount -= count
    }
    return bits & (1 << UInt64(count) - 1)
  }

  private mutating func symbol(of code: HuffmanCode) throws(HistoryError) -> Int {
    if bitCount < HuffmanCode.longestWord { refill() }
    guard let (symbol, length) = code.symbol(in: bits), length <= bitCount else {
      throw damage(at: offset)
    }
    bits >>= UInt64(length)
    bitCount -= length
    return symbol
  }
}
