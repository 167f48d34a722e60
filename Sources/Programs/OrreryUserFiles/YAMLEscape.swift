/// Decodes the escapes of YAML's double-quoted scalars.
package enum YAMLEscape {
  /// The escapes of one character; `\'` is not in the standard, but Compose and Kubernetes accept it.
  private static let characters: [Character: Unicode.Scalar] = [
    "0": "\0", "a": "\u{07}", "b": "\u{08}", "t": "\t", "\t": "\t", "n": "\n", "v": "\u{0B}",
    "f": "\u{0C}", "r": "\r", "e": "\u{1B}", " ": " ", "\"": "\"", "'": "'", "/": "/", "\\": "\\",
    "N": "\u{85}", "_": "\u{A0}", "L": "\u{2028}", "P": "\u{2029}",
  ]
  /// The number of hexadecimal digits after each letter that begins a code point.
  private static let digitCounts: [Character: Int] = ["x": 2, "u": 4, "U": 8]

  /// Removes an escape from the text after its backslash, and returns its meaning; nil if it is malformed.
  package static func take(from rest: inout Substring) -> Unicode.Scalar? {
    if let plain = rest.first.flatMap({ characters[$0] }) {
      rest.removeFirst()
      return plain
    }
    guard let number = takeNumber(from: &rest) else { return nil }
    // As in JSON, two escapes may be a surrogate pair of UTF-16.
    guard (0xd800..<0xdc00).contains(number), rest.hasPrefix("\\u") else {
      return Unicode.Scalar(number)
    }
    rest.removeFirst()
    guard let low = takeNumber(from: &rest), (0xdc00..<0xe000).contains(low) else { return nil }
    return Unicode.Scalar(0x1_0000 + (number - 0xd800) * 0x400 + (low - 0xdc00))
  }

  /// Returns the meaning of the text between two quotes on one line; nil if it has a malformed escape.
  package static func meaning(of written: Substring, between quote: Character) -> String? {
    guard quote == "\"" else { return String(written.replacing("''", with: "'")) }
    var (text, rest): (String, Substring) = ("", written)
    while let next = rest.popFirst() {
      guard let part = next == "\\" ? take(from: &rest).map(Character.init) : next else {
        return nil
      }
      text.append(part)
    }
    return text
  }

  private static func takeNumber(from rest: inout Substring) -> UInt32? {
    guard let count = rest.popFirst().flatMap({ digitCounts[$0] }),
      case let digits = rest.prefix(count), digits.count == count, digits.allSatisfy(\.isHexDigit)
    else { return nil }
    rest.removeFirst(count)
    return UInt32(digits, radix: 16)
  }
}
