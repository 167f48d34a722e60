import OrreryBase

/// An argument of a printed command, quoted so that a shell passes it on unchanged.
package struct ShellWord: CustomStringConvertible {
  /// The argument as it is typed, on one line.
  package let description: String

  /// Quotes a text unless no shell gives any of its characters a meaning.
  package init(_ text: String) {
    let scalars = text.unicodeScalars
    if !text.isEmpty, scalars.first != "=", scalars.allSatisfy(Self.isPlain) {
      description = text
    } else if scalars.contains(where: \.isControl) || LogText(text).description != text {
      // Single quotes have no escapes, and the escapes of a log would change the argument.
      description = "$'\(text.utf8.map(Self.escaped).joined())'"
    } else {
      description = text.shellQuoted
    }
  }

  private static func isPlain(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isAlphabetic || "0123456789-_./@=+,".unicodeScalars.contains(scalar)
  }

  private static func escaped(_ byte: UInt8) -> String {
    guard byte >= 0x80 || !isPlain(Unicode.Scalar(byte)) else { return "\(Unicode.Scalar(byte))" }
    return "\\\(byte >> 6)\(byte >> 3 & 7)\(byte & 7)"
  }
}
