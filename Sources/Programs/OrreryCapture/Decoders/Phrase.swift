/// Builds the text of a message word by word, and stops growing once the text is longer than a message may be.
struct Phrase {
  private(set) var text: String = ""

  /// Whether the text surely has `Decoded.longest` characters, each of which takes at most four bytes.
  private var isFull: Bool { text.utf8.count > 4 * Decoded.longest }

  /// Appends a word after a separator; a nil or empty word adds nothing, and the first word gets no separator.
  mutating func add(_ word: String?, after separator: String = " ", if isShown: Bool = true) {
    guard isShown, let word, !word.isEmpty, !isFull else { return }
    text += text.isEmpty ? word : separator + word
  }

  /// Appends a program's data after a colon, as text or as its size and printable parts.
  mutating func add(payload: ArraySlice<UInt8>?) {
    if let payload, !payload.isEmpty { add(Decoded(opaque: payload).text, after: ": ") }
  }
}
