import Determinism

/// How the engines write numbers, entries and checksums.
extension [UInt8] {
  /// LEB128.
  mutating func append(number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(rest))
  }

  mutating func append(count: Int) { append(number: UInt64(count)) }

  /// Four bytes, the lowest first.
  mutating func append(word: UInt32) {
    for shift in 0..<4 { append(UInt8(truncatingIfNeeded: word >> (8 * shift))) }
  }

  /// The key, the length of the value plus one or zero for a tombstone, and the value.
  mutating func append(entry: StorageMutation) {
    append(number: entry.key)
    append(count: entry.value.map { $0.count + 1 } ?? 0)
    if let value = entry.value { append(contentsOf: value) }
  }

  mutating func append(entries: [StorageMutation]) {
    // Without it a short record is moved several times.
    if isEmpty { reserveCapacity(entries.reduce(8) { $0 + $1.size }) }
    append(count: entries.count)
    for entry in entries { append(entry: entry) }
  }

  /// Appends the checksum of everything from `start` on.
  mutating func seal(from start: Int = 0, at place: BlockPlace) {
    append(word: place.checksum(of: self[start...]))
  }

  func word(at offset: Int) -> UInt32 {
    (0..<4).reduce(0) { $0 | UInt32(self[offset + $1]) << (8 * $1) }
  }

  /// Whether a range ends with the checksum of the rest of it.
  func isSealed(_ range: Range<Int>, at place: BlockPlace) -> Bool {
    guard range.count >= 4, range.upperBound <= count else { return false }
    let end = range.upperBound - 4
    return word(at: end) == place.checksum(of: self[range.lowerBound..<end])
  }
}

/// Where a block belongs.
///
/// Its checksum covers that, so a misdirected write is not valid elsewhere.
struct BlockPlace {
  let file: Int
  let offset: Int

  func checksum(of bytes: ArraySlice<UInt8>) -> UInt32 {
    // Never zero for a block of zeros, which is what a hole in a file reads as.
    var checksum = Checksum(
      continuing: UInt32(truncatingIfNeeded: (file &* 0x9E37_79B1) ^ offset) | 1 << 31)
    checksum.add(bytes)
    return checksum.value
  }
}

/// Reads what was written so; bytes that make no sense throw, and never trap.
struct ByteCursor {
  private let bytes: [UInt8]
  private let end: Int
  private let file: String
  private(set) var offset: Int

  init(_ bytes: [UInt8], in range: Range<Int>? = nil, of file: String) {
    (self.bytes, self.file) = (bytes, file)
    (offset, end) = (range?.lowerBound ?? 0, range?.upperBound ?? bytes.count)
  }

  var isAtEnd: Bool { offset >= end }

  mutating func number() throws(StorageFailure) -> UInt64 {
    var (number, shift): (UInt64, UInt64) = (0, 0)
    while offset < end, shift < 64 {
      let byte = bytes[offset]
      offset += 1
      number |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return number }
      shift += 7
    }
    throw malformed
  }

  mutating func count() throws(StorageFailure) -> Int {
    let number = try number()
    guard number <= Int32.max else { throw malformed }
    return Int(number)
  }

  mutating func take(_ count: Int) throws(StorageFailure) -> [UInt8] {
    try skip(count)
    return Array(bytes[offset - count..<offset])
  }

  mutating func entry() throws(StorageFailure) -> StorageMutation {
    let (key, length) = (try number(), try count())
    return StorageMutation(key: key, value: length == 0 ? nil : try take(length - 1))
  }

  mutating func entries() throws(StorageFailure) -> [StorageMutation] {
    let count: Int = try count()
    var entries: [StorageMutation] = []
    entries.reserveCapacity(min(count, end - offset))
    for _ in 0..<count { entries.append(try entry()) }
    return entries
  }

  /// Appends the remaining entries whose keys are in a range, without copying the others.
  mutating func collect(
    _ range: ClosedRange<UInt64>, into entries: inout [StorageMutation]
  ) throws(StorageFailure) {
    while !isAtEnd {
      let (key, length) = (try number(), try count())
      guard key <= range.upperBound else { return }
      if key < range.lowerBound {
        try skip(max(0, length - 1))
      } else {
        entries.append(StorageMutation(key: key, value: length == 0 ? nil : try take(length - 1)))
      }
    }
  }

  private mutating func skip(_ count: Int) throws(StorageFailure) {
    guard count <= end - offset else { throw malformed }
    offset += count
  }

  private var malformed: StorageFailure { StorageFailure(file: file, reason: "malformed data") }
}
