/// Writes strict JSON, with members in their order and short values on one line.
package enum JSONWriter {
  private static let width: Int = 120

  /// The text of a document; ends in a line break.
  package static func text(of document: JSON5Value) -> String {
    written(document, label: "", indent: "") + "\n"
  }

  private static func written(_ value: JSON5Value, label: String, indent: String) -> String {
    let line = indent + label + line(value)
    guard line.utf8.count >= width, let (open, items, close) = parts(of: value) else { return line }
    let lines = items.map { written($0.value, label: $0.label, indent: indent + "  ") }
    return "\(indent)\(label)\(open)\n\(lines.joined(separator: ",\n"))\n\(indent)\(close)"
  }

  private static func line(_ value: JSON5Value) -> String {
    guard let (open, items, close) = parts(of: value) else { return JSON5Writer.line(value) }
    return open + items.map { $0.label + line($0.value) }.joined(separator: ", ") + close
  }

  private static func parts(
    of value: JSON5Value
  ) -> (open: String, items: [(label: String, value: JSON5Value)], close: String)? {
    switch value.kind {
    case .array(let elements): ("[", elements.map { ("", $0) }, "]")
    case .object(let members):
      ("{", members.map { (JSON5Writer.line(.text($0.key)) + ": ", $0.value) }, "}")
    default: nil
    }
  }
}
