import OrreryPlatform

/// Paths as strings, although a name on Linux may have any bytes.
///
/// In a name that is not UTF-8, each byte beyond ASCII stands as one of the last 128 code points, which are for
/// private use. So does each such byte of a name that has one of those code points, and no two names meet.
package enum FileName {
  private static let base: UInt32 = 0x10_ff00

  /// Converts a path's bytes to a string.
  ///
  /// This overload exists for speed, since another module could not specialise the generic one.
  package static func text(of bytes: [UInt8]) -> String { text(of: bytes[...]) }

  package static func text(of bytes: some Collection<UInt8>) -> String {
    if bytes.allSatisfy({ $0 < 0x80 }) { return String(decoding: bytes, as: UTF8.self) }
    let names: [String] = bytes.split(
      separator: UInt8(ascii: "/"), omittingEmptySubsequences: false
    )
    .map { name in
      if let text = String(validating: name, as: UTF8.self),
        !text.unicodeScalars.contains(where: standsForByte)
      {
        return text
      }
      let scalars: [Unicode.Scalar] = name.compactMap {
        Unicode.Scalar(UInt32($0) + ($0 < 0x80 ? 0 : base))
      }
      return String(String.UnicodeScalarView(scalars))
    }
    return names.joined(separator: "/")
  }

  /// The C string that a path stands for.
  package static func bytes(of path: String) -> [CChar] {
    // Only a sequence that begins with this byte can stand for another.
    guard path.utf8.contains(0xf4) else { return Array(path.utf8CString) }
    let bytes: [UInt8] = path.unicodeScalars.flatMap { scalar -> [UInt8] in
      standsForByte(scalar) ? [UInt8(scalar.value - base)] : Array(String(scalar).utf8)
    }
    return bytes.map(CChar.init(truncatingIfNeeded:)) + [0]
  }

  /// The names in a directory, sorted; none if it cannot be read.
  static func all(in path: String) -> [String] {
    guard let directory = opendir(bytes(of: path)) else { return [] }
    defer { closedir(directory) }
    var names: [String] = []
    while let entry = readdir(directory) {
      let name: [UInt8] = withUnsafeBytes(of: &entry.pointee.d_name) {
        Array($0.prefix { $0 != 0 })
      }
      names.append(text(of: name))
    }
    return names.filter { $0 != "." && $0 != ".." }.sorted()
  }

  private static func standsForByte(_ scalar: Unicode.Scalar) -> Bool {
    scalar.value >= base + 0x80
  }
}
