/// Decodes the text files that users write, which PowerShell and Notepad may have saved as UTF-16.
///
/// It takes bytes, because Foundation's call for a path reads no pipe.
package enum FileText {
  /// Why some bytes are no text.
  package enum Refusal: Error, Hashable {
    case notUTF8
    /// One of the first two bytes is zero. Such a file may be valid UTF-8, but would be misread.
    case unmarked
    /// The bytes do not keep to the encoding that their mark names.
    case damaged

    /// What the user can do about any of them.
    package static let cure: String = "save it as UTF-8"

    /// The rest of a sentence about the file.
    package var cause: String {
      switch self {
      case .notUTF8: "is not UTF-8 text"
      case .unmarked: "is binary, or UTF-16 without a byte order mark"
      case .damaged: "has the byte order mark of UTF-16 or UTF-32, but is no such text"
      }
    }
  }

  /// The byte order marks other than that of UTF-8; the first begins like the third.
  private static let marks: [(bytes: [UInt8], encoding: String.Encoding)] = [
    ([0xff, 0xfe, 0, 0], .utf32), ([0, 0, 0xfe, 0xff], .utf32), ([0xff, 0xfe], .utf16),
    ([0xfe, 0xff], .utf16),
  ]

  /// Decodes UTF-8, or the encoding that a byte order mark names, and drops the mark.
  package static func decode(_ bytes: [UInt8]) throws(Refusal) -> String {
    let named: String.Encoding? = marks.first { bytes.starts(with: $0.bytes) }?.encoding
    guard named != nil || !isWide(bytes) else { throw .unmarked }
    guard let text = String(bytes: bytes, encoding: named ?? .utf8) else {
      throw named == nil ? .notUTF8 : .damaged
    }
    return text
  }

  /// Whether some bytes begin as UTF-16 or UTF-32 does, with or without a mark.
  package static func isWide(_ bytes: [UInt8]) -> Bool {
    bytes.prefix(2).contains(0) || marks.contains { bytes.starts(with: $0.bytes) }
  }
}
