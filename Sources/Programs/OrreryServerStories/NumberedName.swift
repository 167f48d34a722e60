import OrreryCapture

/// A word and a number that name a piece of data, such as `order 7` or `job 29`.
struct NumberedName: CustomStringConvertible {
  /// How many characters may stand between the word and the number, as in `orders SET paid WHERE id = 7`.
  private static let reach: Int = 48
  /// How many bytes are examined for the number: the 20 digits of a 64-bit value, and 4 that show whether it ends
  /// there.
  private static let numberLength: Int = 24

  /// The word, in lower case.
  let word: String
  let digits: String

  var description: String { "\(word) \(digits)" }

  /// Whether a text contains `word`, in upper or lower case, with `digits` as the next number after it.
  func isIn(_ text: String) -> Bool {
    let (word, digits): ([UInt8], [UInt8]) = (Array(word.utf8), Array(digits.utf8))
    let bytes: ArraySlice<UInt8> = ArraySlice(text.lowercased().utf8)
    return bytes.place(of: word) { start in
      let rest: ArraySlice<UInt8> = bytes[(start + word.count)...]
      let next: Int? = rest.prefix(Self.reach).firstIndex(where: \.isDigit)
      return next != nil
        && rest.prefix(Self.reach + Self.numberLength).index(ofNumber: digits) == next
    } != nil
  }
}
