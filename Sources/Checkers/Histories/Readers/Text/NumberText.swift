/// What counts as a number that is no 64-bit whole number.
enum NumberText {
  /// Whether a word is a number of JSON: digits, perhaps a fraction, perhaps an exponent.
  static func isDecimal(_ word: some StringProtocol) -> Bool {
    var rest = Substring(word).utf8
    if rest.first == UInt8(ascii: "-") { rest.removeFirst() }
    guard takeDigits(from: &rest) else { return false }
    if rest.first == UInt8(ascii: ".") {
      rest.removeFirst()
      guard takeDigits(from: &rest) else { return false }
    }
    guard let exponent = rest.first, exponent | 0x20 == UInt8(ascii: "e") else {
      return rest.isEmpty
    }
    rest.removeFirst()
    if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") {
      rest.removeFirst()
    }
    return takeDigits(from: &rest) && rest.isEmpty
  }

  /// Whether a word is a number of Clojure: a decimal, a ratio such as `2/3`, with `N` or `M` behind
  /// it or a `+` in front.
  static func isClojure(_ word: String) -> Bool {
    let isExact = word.utf8.last == UInt8(ascii: "N") || word.utf8.last == UInt8(ascii: "M")
    let bare = word.drop { $0 == "+" }.dropLast(isExact ? 1 : 0)
    let parts = bare.split(separator: "/", omittingEmptySubsequences: false)
    // `1.` is a fraction, too.
    if parts.count == 1 { return isDecimal(bare.last == "." ? bare.dropLast() : bare) }
    return parts.count == 2 && isDecimal(parts[0]) && parts[1].utf8.allSatisfy(\.isDigit)
      && !parts[1].isEmpty
  }

  /// The value of a hexadecimal number such as `0x1F`.
  static func hexadecimal(_ word: some StringProtocol) -> Value? {
    let digits = word.drop { $0 == "-" || $0 == "+" }
    guard digits.hasPrefix("0x") || digits.hasPrefix("0X") else { return nil }
    return DecimalNumber(hexadecimal: digits.dropFirst(2), isNegative: word.hasPrefix("-"))?.value
  }

  /// The value of a decimal integer of any size.
  static func integer(_ word: String) -> Value? {
    if let number = Int64(word) { return .integer(number) }
    return word.utf8.dropFirst().allSatisfy(\.isDigit) ? DecimalNumber(word)?.value : nil
  }

  private static func takeDigits(from rest: inout Substring.UTF8View) -> Bool {
    let digits = rest.prefix { $0.isDigit }
    rest.removeFirst(digits.count)
    return !digits.isEmpty
  }
}
