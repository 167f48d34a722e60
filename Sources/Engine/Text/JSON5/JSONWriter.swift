/// Writes strict JSON, with members in their order and short values on one line.
package enum JSONWriter {
  private static let width: Int = 120

  /// The text of a document; ends in a line break.
  package static func text(of document: JSON5Value) -> String {
    written(document, label: "", indent: "") + "\n"
  }

  private static func written(_ value: JSON5Value, label: String, indent: String) -> String {
    let start: String = indent + label
    guard let (open, items, close) = parts(of: value) else {
      return start + JSON5Writer.line(value)
    }
    if let line = line(value, below: width - start.utf8.count) { return start + line }
    let lines = items.map { written($0.value, label: $0.label, indent: indent + "  ") }
    return "\(indent)\(label)\(open)\n\(lines.joined(separator: ",\n"))\n\(indent)\(close)"
  }

  /// Gives up as soon as the line has so many bytes; a document would be written once for each level otherwise.
  private static func line(_ value: JSON5Value, below limit: Int) -> String? {
    guard limit > 0 else { return nil }
    guard let (open, items, close) = parts(of: value) else {
      let text: String = JSON5Writer.line(value)
      return text.utf8.count < limit ? text : nil
    }
    var text: String = open
    for (place, item) in items.enumerated() {
      text += (place > 0 ? ", " : "") + item.label
      guard let inner = line(item.value, below: limit - text.utf8.count) else { return nil }
      text += inner
    }
    text += close
    return text.utf8.count < limit ? text : nil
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
