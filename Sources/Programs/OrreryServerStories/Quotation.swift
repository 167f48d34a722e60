import Terminal

/// Shortens a message of a program under test so that it can be quoted in a failure report whose lines are wrapped.
enum Quotation {
  /// The length of the longest word that fits in 80 columns beside the indentation of a timeline entry.
  private static let longestWord: Int = 50
  /// How much of the end of an abbreviated word is kept, since keys often differ only in a number at their end.
  private static let keptEnding: Int = 20
  private static let ellipsis: String = "..."

  /// The text with its long words broken or abbreviated, and cut to `length` characters.
  static func fitting(_ text: String, into length: Int) -> String {
    // A word cannot be wrapped, so a long one, such as compact JSON, gets a blank after each comma.
    let words: [String] = text.split(separator: " ").map {
      $0.count > longestWord ? String($0.replacing(",", with: ", ")) : String($0)
    }
    let most: Int = max(longestWord, length / 2)
    let head: Int = most - keptEnding - ellipsis.count
    let short: [String] = words.joined(separator: " ").split(separator: " ")
      .map {
        $0.count > most ? "\($0.prefix(head))\(ellipsis)\($0.suffix(keptEnding))" : String($0)
      }
    return TextLayout.truncated(short.joined(separator: " "), to: length)
  }
}

/// How many characters of a message a sentence quotes.
///
/// The more else a sentence says, the shorter its quotes are.
enum QuoteLength {
  /// The length for a timeline entry that is about nothing but one request and its reply.
  static let full: Int = 90
  /// The length for a message within a sentence that goes on to say what became of it.
  static let inSentence: Int = 60
  /// The length for a message that only has to be told apart from others.
  static let brief: Int = 40
}
