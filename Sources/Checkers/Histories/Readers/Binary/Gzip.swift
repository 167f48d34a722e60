/// Unpacks files that gzip has packed (RFC 1952), such as `history.edn.gz`.
enum Gzip {
  /// The shortest header and trailer.
  private static var smallestMember: Int { 18 }

  /// Whether a file begins like one of gzip's.
  static func isCompressed(_ bytes: [UInt8]) -> Bool { bytes.starts(with: [0x1F, 0x8B]) }

  /// The content of all members of a file, one after the other.
  static func unpacked(_ bytes: [UInt8]) throws(HistoryError) -> [UInt8] {
    var inflater = Inflater(bytes)
    while inflater.offset < bytes.count {
      let start = inflater.offset
      try skipHeader(&inflater)
      let contentStart = inflater.output.count
      try inflater.run()
      var checksum = CRC32()
      checksum.add(inflater.output[contentStart...])
      let expected = try inflater.littleEndian()
      let length = try inflater.littleEndian()
      let found = UInt32(truncatingIfNeeded: inflater.output.count - contentStart)
      guard expected == checksum.value, length == found else {
        throw inflater.damage(at: start)
      }
      // Some tools fill the rest of the file with zeros.
      if bytes[inflater.offset...].allSatisfy({ $0 == 0 }) { break }
    }
    return inflater.output
  }

  /// Passes the header of a member with its optional fields (section 2.3).
  private static func skipHeader(_ inflater: inout Inflater) throws(HistoryError) {
    let start = inflater.offset
    let bytes = inflater.bytes
    guard bytes.count - start >= smallestMember, bytes[start] == 0x1F, bytes[start + 1] == 0x8B,
      bytes[start + 2] == 8
    else { throw inflater.damage(at: start) }
    let flags = bytes[start + 3]
    inflater.offset += 10
    if flags & 4 != 0, bytes.count - inflater.offset >= 2 {
      inflater.offset += 2 + Int(bytes[inflater.offset]) + Int(bytes[inflater.offset + 1]) << 8
    }
    // The name of the file and a comment, each with a zero behind it.
    for flag: UInt8 in [8, 16] where flags & flag != 0 {
      while inflater.offset < bytes.count, bytes[inflater.offset] != 0 { inflater.offset += 1 }
      inflater.offset += 1
    }
    if flags & 2 != 0 { inflater.offset += 2 }
    guard inflater.offset < bytes.count else { throw inflater.damage(at: start) }
  }
}
