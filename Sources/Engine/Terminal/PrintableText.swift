import OrreryBase

/// Text from a file that is safe to print: control characters, which could steer a terminal, are
/// escaped.
package struct PrintableText: CustomStringConvertible {
  /// The text with each of them as `\u001b` or the like.
  package let description: String

  /// Makes a text safe.
  package init(_ text: String) {
    var result = ""
    for scalar in text.unicodeScalars {
      if scalar.isControl {
        result += scalar.escape
      } else {
        result.unicodeScalars.append(scalar)
      }
    }
    description = result
  }
}

extension Unicode.Scalar {
  /// Whether it is a C0 or C1 control character, DEL, or a bidirectional control, which reorders a line.
  package var isControl: Bool {
    value < 0x20 || (0x7F..<0xA0).contains(value) || (value >= 0x61C && properties.isBidiControl)
  }

  /// The escape of JSON; for scalars of the basic plane only.
  package var escape: String {
    "\\u" + String(value, width: 4, radix: 16)
  }
}
