/// The checksum of gzip, zip and Java (ISO 3309, reflected polynomial 0xEDB88320).
package struct CRC32 {
  private static let table: [UInt32] = (UInt32(0)..<256).map { byte in
    (0..<8).reduce(byte) { value, _ in value >> 1 ^ (value & 1 == 0 ? 0 : 0xEDB8_8320) }
  }

  private var state = UInt32.max

  /// Creates the checksum of nothing.
  package init() {}

  /// The checksum of everything that was added.
  package var value: UInt32 { ~state }

  /// Adds bytes.
  package mutating func add(_ bytes: ArraySlice<UInt8>) {
    let table = Self.table
    for byte in bytes { state = state >> 8 ^ table[Int((state ^ UInt32(byte)) & 0xFF)] }
  }
}
