import OrreryBase

/// The canonical spellings of what EDN and Fressian have, but `Value` has no case for.
extension Value {
  /// A tagged value, which equals only one with the same tag and content.
  static func tagged(_ tag: String, content: Value) -> Value {
    var text = "#"
    switch (tag, content) {
    case ("uuid", .text(let digits)): text += "uuid " + EDNWriter.quoted(digits.lowercased())
    case ("inst", .text(let time)):
      text += "inst " + EDNWriter.quoted(Timestamp(time)?.description ?? time)
    case _ where EDNWriter.canSpell(keyword: tag) && tag.utf8.first?.isLetter == true:
      text += tag + " "
      EDNWriter.append(content, to: &text)
    default: return tagged("tagged", content: .list([.text(tag), content]))
    }
    return .number(text)
  }

  /// A symbol, which is neither the string nor the keyword of its name.
  static func symbol(_ name: String) -> Value {
    isSymbol(name) ? .number(name) : tagged("symbol", content: .text(name))
  }

  /// Whether EDN reads a word as a symbol.
  static func isSymbol(_ word: String) -> Bool {
    guard let first = word.utf8.first, !["nil", "true", "false"].contains(word) else {
      return false
    }
    let marks = ".*+!-_?$%&=<>/".utf8
    let isPlain = { (byte: UInt8) in byte.isLetter || byte >= 0x80 || marks.contains(byte) }
    let isSigned = "+-.".utf8.contains(first) && word.utf8.dropFirst().first?.isDigit == true
    return isPlain(first) && !isSigned
      && word.utf8.allSatisfy { isPlain($0) || $0.isDigit || ":#'".utf8.contains($0) }
      && !word.unicodeScalars.contains(where: EDNWriter.isControl)
  }

  /// A character, which is not the string of that one character.
  static func character(_ code: UInt32) -> Value {
    if code < 0x80, UInt8(code).isLetter || UInt8(code).isDigit {
      return .number("\\" + String(Unicode.Scalar(UInt8(code))))
    }
    return .number("\\u" + String(code, width: 4, radix: 16))
  }

  /// The key of a namespaced map, such as `:x` in `#:a{:x 1}`, with its namespace.
  func qualified(by namespace: String) -> Value {
    let qualify = { (name: String) in
      name.hasPrefix("_/")
        ? String(name.dropFirst(2)) : name.contains("/") ? name : "\(namespace)/\(name)"
    }
    return switch self {
    case .keyword(let name): .keyword(qualify(name))
    case .number(let name) where Self.isSymbol(name): .symbol(qualify(name))
    default: self
    }
  }
}
