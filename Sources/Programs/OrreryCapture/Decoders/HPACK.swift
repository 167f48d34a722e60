/// Decompresses the headers of one direction of an HTTP/2 connection, as RFC 7541 defines it.
struct HPACK {
  /// A header field.
  ///
  /// Its name and value may be cut short, so `nameLength` keeps the true length, from which the size of a table entry
  /// is computed.
  typealias Field = (name: String, value: String, nameLength: Int)

  /// The forms of an item in a header block; the raw value is how many bits of its first byte begin an integer.
  private enum Representation: Int {
    case indexed = 7
    case literalWithIndexing = 6
    case sizeUpdate = 5
    case literal = 4

    init(firstByte: UInt8) {
      self = Representation(rawValue: 7 - firstByte.leadingZeroBitCount) ?? .literal
    }
  }

  /// What RFC 7541 adds to the lengths of an entry's name and value to get its size in the dynamic table.
  private static let entryOverhead: Int = 32
  /// The capacity of the dynamic table until the sender changes it.
  private static let initialCapacity: Int = 4_096
  private static let longestCode: Int = 30
  /// For each length in bits, the symbols whose Huffman codes have that length, in the order of their codes.
  private static let symbols: [[Int]] = (0...longestCode).map { length in
    huffmanCodeLengths.indices.filter { huffmanCodeLengths[$0] == length }
  }

  /// The dynamic table, with the newest entry last.
  private var table: ArraySlice<(field: Field, size: Int)> = []
  private var size: Int = 0
  private var capacity: Int = initialCapacity

  /// Decodes a header block and updates the dynamic table; nil if the block is damaged.
  ///
  /// `read` gets the whole text of each name and value that the block spells out.
  mutating func fields(
    in block: ArraySlice<UInt8>, reading read: (ArraySlice<UInt8>) -> Void = { _ in }
  ) -> [Field]? {
    var (cursor, fields): (ByteCursor, [Field]) = (ByteCursor(block), [])
    while let first = cursor.rest.first {
      let form: Representation = Representation(firstByte: first)
      guard let number = Self.integer(of: form.rawValue, from: &cursor) else { return nil }
      if form == .sizeUpdate {
        capacity = number
      } else {
        let name: ArraySlice<UInt8>? =
          number == 0 && form != .indexed ? Self.string(from: &cursor) : nil
        guard var field = name.map({ Field($0.printable, "", $0.count) }) ?? entry(at: number),
          let value = form == .indexed ? [] : Self.string(from: &cursor)
        else { return nil }
        read(name ?? [])
        read(value)
        if form != .indexed { field.value = value.printable }
        if form == .literalWithIndexing {
          let entrySize: Int = field.nameLength + value.count + Self.entryOverhead
          table.append((field, entrySize))
          size += entrySize
        }
        fields.append(field)
      }
      while size > capacity { size -= table.removeFirst().size }
    }
    return fields
  }

  private func entry(at index: Int) -> Field? {
    guard index <= Self.staticTable.count else {
      return table.dropLast(index - Self.staticTable.count - 1).last?.field
    }
    return Self.staticTable.at(index - 1).map { ($0.name, $0.value, $0.name.utf8.count) }
  }

  /// Reads an integer that begins in the lowest `bits` bits of a byte, and continues in further bytes if those bits are
  /// all set.
  private static func integer(of bits: Int, from cursor: inout ByteCursor) -> Int? {
    let full: Int = 1 << bits - 1
    guard let start = cursor.bigEndian(1).map({ $0 & full }),
      let more = start < full ? 0 : cursor.varint(), (0..<1 << 32).contains(more)
    else { return nil }
    return start + more
  }

  /// Reads a string literal, and decodes it if it is in Huffman code.
  private static func string(from cursor: inout ByteCursor) -> ArraySlice<UInt8>? {
    let isCoded: Bool = (cursor.rest.first ?? 0) >= 128
    guard let length = integer(of: 7, from: &cursor), let bytes = cursor.take(length) else {
      return nil
    }
    guard isCoded else { return bytes }
    // The rank is the code so far, less the first code of its length; the code is complete, so 30 bits end one.
    var (text, rank, bits): (ArraySlice<UInt8>, Int, Int) = ([], 0, 0)
    for byte in bytes {
      for shift in (0..<8).reversed() {
        (rank, bits) = (2 * (rank - symbols[bits].count) + Int(byte >> shift & 1), bits + 1)
        guard let symbol = symbols[bits].at(rank) else { continue }
        guard symbol < 256 else { return nil }
        text.append(UInt8(symbol))
        (rank, bits) = (0, 0)
      }
    }
    return text
  }
}
