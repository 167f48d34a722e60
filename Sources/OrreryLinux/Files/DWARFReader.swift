#if os(Linux)
/// Reads DWARF's encodings from a part of a file; beyond its end, everything is zero.
struct DWARFReader {
  private let bytes: UnsafeRawBufferPointer
  private var next: Int
  private let end: Int

  init(_ bytes: UnsafeRawBufferPointer, _ range: Range<Int>) {
    let safe: Range<Int> = range.clamped(to: bytes.indices)
    (self.bytes, next, end) = (bytes, safe.lowerBound, safe.upperBound)
  }

  var remaining: Int { end - next }
  var isEmpty: Bool { next == end }

  mutating func byte() -> Int {
    guard next < end else { return 0 }
    next += 1
    return Int(bytes[next - 1])
  }

  mutating func fixed(_ size: Int) -> Int { (0..<size).reduce(0) { $0 | byte() << (8 * $1) } }

  /// A number in LEB128.
  mutating func number(signed: Bool = false) -> Int {
    var (value, shift, last): (Int, Int, Int) = (0, 0, 0x80)
    while last >= 0x80 {
      last = byte()
      value |= (last & 0x7f) << shift
      shift += 7
    }
    return signed && last >= 0x40 ? value | -1 << shift : value
  }

  mutating func text() -> String {
    let letters: Slice<UnsafeRawBufferPointer> = bytes[next..<end].prefix { $0 != 0 }
    take(letters.count + 1)
    return String(decoding: letters, as: UTF8.self)
  }

  /// Passes over some bytes, and returns a reader of them.
  @discardableResult mutating func take(_ count: Int) -> DWARFReader {
    let start: Int = next
    next = (0...remaining).contains(count) ? next + count : end
    return DWARFReader(bytes, start..<next)
  }
}
#endif
