import OrreryBase

/// Writes JSON5 as a person would: what fits on a line stands on one, anything longer one member a
/// line.
package enum JSON5Writer {
  private static var width: Int { 100 }

  /// The text of a document, each of its members on a line of its own; ends in a line break.
  package static func text(of document: JSON5Value) -> String {
    broken(document, indent: 0) + "\n"
  }

  private static func written(_ value: JSON5Value, indent: Int, after label: Int) -> String {
    let line = line(value)
    return indent + label + line.count < width ? line : broken(value, indent: indent)
  }

  private static func broken(_ value: JSON5Value, indent: Int) -> String {
    let margin = String(repeating: " ", count: indent)
    let parts: (open: String, lines: [String], close: String)
    switch value.kind {
    case .array(let elements):
      parts = ("[", elements.map { written($0, indent: indent + 2, after: 1) }, "]")
    case .object(let members):
      let lines = members.map { member in
        let key = key(member.key)
        return "\(key): \(written(member.value, indent: indent + 2, after: key.count + 3))"
      }
      parts = ("{", lines, "}")
    default: return line(value)
    }
    guard !parts.lines.isEmpty else { return parts.open + parts.close }
    return parts.open + "\n" + parts.lines.map { "\(margin)  \($0),\n" }.joined() + margin
      + parts.close
  }

  /// The text of a value on one line.
  package static func line(_ value: JSON5Value) -> String {
    switch value.kind {
    case .null: "null"
    case .boolean(let flag): "\(flag)"
    case .integer(let number): "\(number)"
    case .decimal(let digits): digits
    case .string(let text): quoted(text)
    case .array(let elements): "[\(elements.map(line).joined(separator: ", "))]"
    case .object(let members) where members.isEmpty: "{}"
    case .object(let members):
      "{ \(members.map { "\(key($0.key)): \(line($0.value))" }.joined(separator: ", ")) }"
    }
  }

  private static func key(_ name: String) -> String {
    let isPlain = name.utf8.allSatisfy { byte in
      (97...122).contains(byte) || (65...90).contains(byte) || (48...57).contains(byte)
        || byte == 95
    }
    return isPlain && !(name.first?.isNumber ?? true) ? name : quoted(name)
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\": result += "\\\(scalar)"
      case "\n": result += "\\n"
      case "\t": result += "\\t"
      case "\0"..<" ", "\u{7F}"..<"\u{A0}", "\u{2028}", "\u{2029}",
        _ where scalar.properties.isBidiControl:
        result += "\\u" + String(scalar.value, width: 4, radix: 16)
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
