import OrreryCapture

/// A word and a number that name a piece of data, such as `order 7` or `job 29`.
struct NumberedName: CustomStringConvertible {
  /// How many characters may stand between the word and the number of a name such as `order 7` where a text mentions
  /// it, as in `orders SET paid WHERE id = 7`.
  private static let reach: Int = 48
  /// How many bytes of a text are examined to match the number in a name such as `order 7`: the 20 digits of a 64-bit
  /// value, and 4 that show whether it ends there.
  private static let numberLength: Int = 24

  /// The noun of a name such as `order 7`, in lower case.
  let word: String
  let digits: String

  var description: String { "\(word) \(digits)" }

  /// Whether a text mentions this name, such as `order 7`: its word in upper or lower case, with its number as the next
  /// one after that.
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

extension ArraySlice<UInt8> {
  /// How many bytes on each side of a number must be text, so that binary data is not taken for digits.
  private static let context: Int = 4

  /// The index at which some digits form a number of their own: not part of a word, a time, an address or binary data.
  func index(ofNumber digits: [UInt8]) -> Int? {
    place(of: digits) { start in
      let (before, after) = (
        self[..<start].suffix(Self.context), self[(start + digits.count)...].prefix(Self.context)
      )
      let goesOn = { (near: UInt8?, far: UInt8?) -> Bool in
        near?.isOfWord == true || near.map(".:-".utf8.contains) == true && far?.isDigit == true
      }
      return (before + after).allSatisfy { Unicode.ASCII.isASCII($0) } && before.isText
        && after.isText
        && !goesOn(before.last, before.dropLast().last)
        && !goesOn(after.first, after.dropFirst().first)
    }
  }
}

extension UInt8 {
  var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }
  /// Whether the byte is an ASCII letter or digit.
  fileprivate var isOfWord: Bool {
    isDigit || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self)
      || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self)
  }
}
