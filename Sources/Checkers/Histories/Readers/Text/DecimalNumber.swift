/// A decimal number of any size, so that equal numbers are equal however they were written.
struct DecimalNumber {
  /// Numbers with more zeros than this keep an exponent.
  private static var mostZeros: Int { 40 }
  /// The longest integer that is converted from binary, which takes quadratic time.
  static var mostBytes: Int { 1_024 }

  private let isNegative: Bool
  /// The significant digits, without zeros at either end; none for zero.
  private let digits: [UInt8]
  /// The power of ten by which the digits are multiplied.
  private let exponent: Int
  /// Whether it was written without a point or an exponent.
  private let isWrittenWhole: Bool

  /// Reads a number such as `-12.50e3`; nil if the word is none, or its exponent is absurd.
  init?(_ word: some StringProtocol) {
    var source = SourceText(Array(word.utf8))
    isNegative = source.skip(UInt8(ascii: "-"))
    if !isNegative { _ = source.skip(UInt8(ascii: "+")) }
    let whole = source.pass { $0.isDigit }
    let fraction = source.skip(UInt8(ascii: ".")) ? source.pass { $0.isDigit } : 0..<0
    var power: Int32? = 0
    if "eE".utf8.contains(where: { source.skip($0) }) { power = Int32(source.take { _ in true }) }
    guard !whole.isEmpty, source.next == nil, let power else { return nil }
    let all = (source.bytes[whole] + source.bytes[fraction]).drop { $0 == UInt8(ascii: "0") }
    let zeros = all.reversed().prefix { $0 == UInt8(ascii: "0") }.count
    digits = Array(all.dropLast(zeros))
    exponent = digits.isEmpty ? 0 : Int(power) - fraction.count + zeros
    isWrittenWhole = whole.upperBound == source.offset
  }

  /// Converts the magnitude of an integer from hexadecimal digits; nil if it is too long or has none.
  init?(hexadecimal: some StringProtocol, isNegative: Bool) {
    guard (1...2 * Self.mostBytes).contains(hexadecimal.utf8.count) else { return nil }
    var places = [0]
    for letter in hexadecimal {
      guard letter.isASCII, var carry = letter.hexDigitValue else { return nil }
      for place in places.indices {
        (carry, places[place]) = (places[place] * 16 + carry).quotientAndRemainder(dividingBy: 10)
      }
      if carry > 0 { places += [carry % 10, carry / 10] }
      if places.count > 1, places.last == 0 { places.removeLast() }
    }
    self.init((isNegative ? "-" : "") + places.reversed().map { String($0) }.joined())
  }

  /// The number as EDN means it: `1.0` is not `1`.
  var value: Value { isWrittenWhole ? whole : .number(fractional) }

  /// The number as JSON means it, which has one kind of number: `1.0` is `1`.
  var numericValue: Value {
    isWrittenWhole || (0...Self.mostZeros).contains(exponent) ? whole : .number(fractional)
  }

  /// The number times a power of ten, without what remains behind the point; nil if it does not fit.
  func scaled(byPowerOfTen power: Int) -> Int128? {
    let shift = exponent + power
    guard shift <= Self.mostZeros else { return nil }
    return Int128(sign + "0" + text(digits.dropLast(max(0, -shift))) + zeros(shift))
  }

  private var sign: String { isNegative && !digits.isEmpty ? "-" : "" }

  private var whole: Value {
    let written = digits.isEmpty ? "0" : sign + text(digits[...]) + zeros(exponent)
    return Int64(written).map(Value.integer) ?? .number(written)
  }

  private var fractional: String {
    let point = digits.count + exponent
    guard exponent <= Self.mostZeros, point >= -Self.mostZeros else {
      return "\(sign)\(text(digits[...]))e\(exponent)"
    }
    let before = text(digits.prefix(max(0, point))) + zeros(exponent)
    let behind = zeros(-point) + text(digits.dropFirst(max(0, point)))
    return sign + (before.isEmpty ? "0" : before) + "." + (behind.isEmpty ? "0" : behind)
  }

  private func text(_ digits: ArraySlice<UInt8>) -> String {
    String(decoding: digits, as: UTF8.self)
  }

  private func zeros(_ count: Int) -> String { String(repeating: "0", count: max(0, count)) }
}
