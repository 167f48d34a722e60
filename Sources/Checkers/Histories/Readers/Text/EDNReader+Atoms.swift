extension EDNReader {
  /// Reads a number, keyword, symbol or one of the words `nil`, `true` and `false`.
  mutating func atom() throws(HistoryError) -> Value {
    if let number = source.takeInteger() { return .integer(number) }
    let start = source.offset
    let range = source.pass { !$0.endsAtom }
    if source.bytes[start] == UInt8(ascii: ":") {
      guard range.count > 1 else {
        throw source.error(
          at: start, message: "a keyword needs a name", fix: "write it without a space")
      }
      return .keyword(source.text(start + 1..<range.upperBound))
    }
    let word = source.text(range)
    switch word {
    case "nil": return .none
    case "true": return .boolean(true)
    case "false": return .boolean(false)
    default: break
    }
    if let number = try number(word, at: start) { return number }
    if takesSymbols { return .keyword(word) }
    if !refusesSymbols, Value.isSymbol(word) { return .symbol(word) }
    throw source.error(
      at: start, message: "the symbol \(word.prefix(40)) is not a value",
      fix: "write a keyword :\(word.prefix(40)) or a string \"\(word.prefix(40))\"")
  }

  /// A word as a number; nil if it does not begin like one.
  private func number(_ word: String, at start: Int) throws(HistoryError) -> Value? {
    let isSigned = word.utf8.first == UInt8(ascii: "-") || word.utf8.first == UInt8(ascii: "+")
    guard word.utf8.dropFirst(isSigned ? 1 : 0).first?.isDigit == true else { return nil }
    // `9N` and `9M` are whole numbers of arbitrary size and precision.
    let hasSuffix = word.utf8.last == UInt8(ascii: "N") || word.utf8.last == UInt8(ascii: "M")
    let bare = hasSuffix ? String(word.dropLast()) : word
    if let whole = NumberText.integer(bare) ?? NumberText.hexadecimal(bare) { return whole }
    guard NumberText.isClojure(word) else {
      throw source.error(
        at: start, message: "\(word.prefix(40)) is no number", fix: "put it in quotes")
    }
    guard case .number(let fraction)? = DecimalNumber(bare)?.value else { return .number(word) }
    return .number(word.hasSuffix("M") ? fraction + "M" : fraction)
  }

  /// Reads a string in double quotes.
  mutating func string() throws(HistoryError) -> String {
    let start = source.offset
    source.offset += 1
    var text = ""
    while true {
      text += source.take { $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }
      if source.skip(UInt8(ascii: "\"")) { return text }
      guard source.next != nil else {
        throw source.error(
          at: start, message: "this string is never closed", fix: "add the missing \"")
      }
      text.unicodeScalars.append(try escape())
    }
  }

  private mutating func escape() throws(HistoryError) -> Unicode.Scalar {
    let start = source.offset
    source.offset += 1
    let letter = source.next
    source.offset += 1
    switch letter {
    case UInt8(ascii: "n"): return "\n"
    case UInt8(ascii: "t"): return "\t"
    case UInt8(ascii: "r"): return "\r"
    case UInt8(ascii: "b"): return "\u{8}"
    case UInt8(ascii: "f"): return "\u{C}"
    case UInt8(ascii: "\""): return "\""
    case UInt8(ascii: "\\"): return "\\"
    case UInt8(ascii: "/"): return "/"
    case UInt8(ascii: "u"):
      if let scalar = source.takeUnicodeEscape() { return scalar }
    default: break
    }
    throw source.error(
      at: start, message: "unknown escape in a string", fix: #"use \n \t \r \b \f \" \\ or \u0041"#)
  }

  /// Reads a character such as `\a`, `\newline` or `\u0041`.
  mutating func character() throws(HistoryError) -> Value {
    let start = source.offset
    source.offset += 1
    let first = source.offset
    // The first character counts whatever it is: `\;` is a semicolon, not a comment.
    source.offset = min(first + 1, source.bytes.count)
    _ = source.take { !$0.endsAtom }
    let word = source.text(first..<source.offset)
    let names: [(name: String, code: UInt32)] = [
      ("newline", 10), ("return", 13), ("space", 32), ("tab", 9), ("backspace", 8),
      ("formfeed", 12),
    ]
    if let named = names.first(where: { $0.name == word }) { return .character(named.code) }
    if word.unicodeScalars.count == 1, let only = word.unicodeScalars.first {
      return .character(only.value)
    }
    if word.utf8.first == UInt8(ascii: "u"), let code = UInt32(word.dropFirst(), radix: 16),
      code <= 0x10FFFF
    {
      return .character(code)
    }
    throw source.error(
      at: start, message: "unknown character \\\(word)", fix: #"write \a, \newline or \u0041"#)
  }
}
