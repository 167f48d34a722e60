import Determinism
import OrreryBase

/// Writes events as Jepsen prints them, one map on each line.
struct EDNWriter {
  let keys: HistoryWriter.Keys

  func text(of events: [HistoryEvent]) -> String {
    var text = ""
    for (index, event) in events.enumerated() {
      let (type, value) = event.inJepsen(keys)
      text += "{:index \(index)"
      if let time = event.time { text += ", :time \(time.nanosecondsSinceStart)" }
      text += ", :type :\(type), :process \(event.process), :f "
      Self.append(.keyword(event.operation.invocation.function), to: &text)
      let key = event.operation.invocation.key
      if keys == .field, key != .none {
        text += ", :key "
        Self.append(key, to: &text)
      }
      text += ", :value "
      Self.append(value, to: &text)
      text += event.isFinal ? ", :final? true}\n" : "}\n"
    }
    return text
  }

  /// Appends a value; a keyword that EDN cannot spell becomes a string.
  static func append(_ value: Value, to text: inout String) {
    switch value {
    case .keyword(let name) where !canSpell(keyword: name): text += quoted(name)
    case .number(let literal) where literal.unicodeScalars.contains(where: isControl):
      text += quoted(literal)
    case .list(let values):
      text += "["
      for (index, value) in values.enumerated() {
        if index > 0 { text += " " }
        append(value, to: &text)
      }
      text += "]"
    case .none, .boolean, .integer, .number, .text, .keyword: text += value.description
    }
  }

  /// Whether a name can follow a colon: letters, digits and a few marks, with at most one slash.
  static func canSpell(keyword name: String) -> Bool {
    var slashes = 0
    for scalar in name.unicodeScalars {
      if scalar == "/" { slashes += 1 }
      let isFine =
        scalar.isASCII
        ? UInt8(scalar.value).isLetter || UInt8(scalar.value).isDigit
          || ".*+!-_?$%&=<>/".unicodeScalars.contains(scalar)
        : scalar.properties.isAlphabetic
      if !isFine { return false }
    }
    return !name.isEmpty && slashes < 2 && name.first != "/" && name.last != "/"
  }

  /// Whether a character could steer a terminal.
  static func isControl(_ scalar: Unicode.Scalar) -> Bool {
    scalar.value < 0x20 || (0x7F..<0xA0).contains(scalar.value)
      || (scalar.value >= 0x61C && scalar.properties.isBidiControl)
  }

  /// A string in quotes; control characters are escaped.
  static func quoted(_ text: String) -> String {
    let isPlain = { (byte: UInt8) in (0x20..<0x7F).contains(byte) && byte != 0x22 && byte != 0x5C }
    if text.utf8.allSatisfy(isPlain) { return "\"" + text + "\"" }
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\n": result += "\\n"
      case "\t": result += "\\t"
      case "\r": result += "\\r"
      case _ where isControl(scalar):
        result += "\\u" + String(scalar.value, width: 4, radix: 16)
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
