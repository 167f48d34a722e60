/// Conversions between integers and their bytes in memory, for socket options and control messages.
extension [UInt8] {
  package init(words: [Int32]) { self = words.withUnsafeBytes { [UInt8]($0) } }

  /// An integer in the byte order of the machine.
  @inlinable package init(integer: some FixedWidthInteger) {
    self = Swift.withUnsafeBytes(of: integer) { [UInt8]($0) }
  }

  /// These bytes with zeros appended, up to a size.
  package func padded(to size: Int) -> [UInt8] {
    self + [UInt8](repeating: 0, count: Swift.max(0, size - count))
  }

  /// The integer at an offset; bytes beyond the end count as zero.
  @inlinable package func integer<Value: FixedWidthInteger>(_ type: Value.Type, at offset: Int = 0)
    -> Value
  {
    dropFirst(offset).prefix(Value.bitWidth / 8).reversed().reduce(0) { $0 << 8 | Value($1) }
  }
}
