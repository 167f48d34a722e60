/// Output that can steer neither a terminal nor the runner of a CI job, whatever inputs it quotes.
///
/// Control characters other than line breaks and tabs are escaped. So are the marks by which runners
/// recognise a command: `::` at the start of a line, and `##[` or `##vso[` anywhere. Escapes have the form
/// `\u001b`, so a JSON document keeps its meaning.
package struct LogText: CustomStringConvertible {
  /// The escaped text.
  package let description: String

  /// Escapes a text that starts a line; the styles of a palette stay as they are.
  package init(_ text: String, keepingStylesOf palette: Palette = Palette(.none)) {
    guard Self.mayNeedEscapes(text) else {
      description = text
      return
    }
    let styles = palette.sequences.map(\.unicodeScalars)
    var result = String.UnicodeScalarView()
    var rest = text.unicodeScalars[...]
    var isAtLineStart = true
    while let scalar = rest.first {
      if scalar == "\u{1B}", let style = styles.first(where: { rest.starts(with: $0) }) {
        result.append(contentsOf: style)
        rest = rest.dropFirst(style.count)
        continue
      }
      rest = rest.dropFirst()
      let isCommand =
        (scalar == ":" && isAtLineStart && rest.first == ":")
        || (scalar == "#" && Self.continuesCommand(rest))
      if isCommand || (scalar.isControl && scalar != "\n" && scalar != "\t") {
        result.append(contentsOf: scalar.escape.unicodeScalars)
      } else {
        result.append(scalar)
      }
      isAtLineStart = scalar == "\n" || (isAtLineStart && scalar.properties.isWhitespace)
    }
    description = String(result)
  }

  /// Whether the text after a `#` is `#[` or `#name[`.
  private static func continuesCommand(_ rest: Substring.UnicodeScalarView) -> Bool {
    rest.first == "#" && rest.dropFirst().first { !("a"..."z").contains($0) } == "["
  }

  /// Event logs are long and almost never need an escape, so bytes are scanned first.
  private static func mayNeedEscapes(_ text: String) -> Bool {
    var previous: UInt8 = 0
    for byte in text.utf8 {
      switch byte {
      case 0x09, 0x0A: break
      case 0..<0x20, 0x7F, 0xC2: return true
      // The first two bytes of every bidirectional control.
      case 0x9C where previous == 0xD8, 0x80...0x81 where previous == 0xE2: return true
      case UInt8(ascii: ":"), UInt8(ascii: "#"): if byte == previous { return true }
      default: break
      }
      previous = byte
    }
    return false
  }
}
