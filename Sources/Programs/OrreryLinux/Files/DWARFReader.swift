#if os(Linux)
/// Reads DWARF's encodings from a part of a file; beyond its end, everything is zero.
struct DWARFReader {
  private let bytes: UnsafeRawBufferPointer
  private(set) var next: Int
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

  func skipping(_ count: Int) -> DWARFReader {
    var rest: DWARFReader = self
    rest.take(count)
    return rest
  }

  /// Reads the element at an index of the table of `size`-byte numbers that begins at the reader's position.
  func element(_ index: Int, size: Int) -> Int {
    var rest: DWARFReader = skipping(index &* size)
    return rest.fixed(size)
  }

  /// Reads a value of a `DW_FORM`; nothing can be read after an unknown one.
  mutating func value(of form: Int, offsetSize: Int = 4) -> DWARFValue {
    var value: Int = next
    switch form {
    case 0x0b, 0x0c, 0x11, 0x25, 0x29: value = byte()
    case 0x05, 0x12, 0x26, 0x2a: value = fixed(2)
    case 0x27, 0x2b: value = fixed(3)
    case 0x06, 0x13, 0x1c, 0x28, 0x2c: value = fixed(4)
    case 0x01, 0x07, 0x14, 0x20, 0x24: value = fixed(8)
    case 0x0e, 0x10, 0x17, 0x1d, 0x1f: value = fixed(offsetSize)
    case 0x0d, 0x0f, 0x15, 0x1a, 0x1b, 0x22, 0x23: value = number(signed: form == 0x0d)
    case 0x08: while byte() != 0 {}
    case 0x09, 0x18: take(number())
    case 0x0a: take(byte())
    case 0x03, 0x04: take(fixed(form == 0x03 ? 2 : 4))
    case 0x19: value = 1
    case 0x1e: take(16)
    default: take(remaining)
    }
    return DWARFValue(form: form, number: value)
  }
}

struct DWARFValue {
  let form: Int
  /// The value, or for an inline string or block its offset in the file.
  let number: Int
}

/// The sections that a value may take its text from.
struct DWARFStrings {
  private let (whole, strings, lineStrings): (DWARFReader, DWARFReader, DWARFReader)
  /// The part of `.debug_str_offsets` that belongs to a unit.
  var offsets: DWARFReader

  init(of file: CodeFile) {
    whole = DWARFReader(file.bytes, file.bytes.indices)
    (strings, lineStrings) = (file.reader(of: ".debug_str"), file.reader(of: ".debug_line_str"))
    offsets = file.reader(of: ".debug_str_offsets")
  }

  func text(of value: DWARFValue) -> String {
    var reader: DWARFReader =
      switch value.form {
      case 0x08: whole.skipping(value.number)
      case 0x0e: strings.skipping(value.number)
      case 0x1f: lineStrings.skipping(value.number)
      default: strings.skipping(offsets.element(value.number, size: 4))
      }
    return reader.text()
  }
}
#endif
