/// The text of a message, which grows word by word until it is as long as what is kept.
struct Phrase {
  private(set) var text: String = ""

  /// A character takes four bytes at most.
  private var isFull: Bool { text.utf8.count > 4 * Decoded.longest }

  /// A missing or empty word adds nothing, and the first needs no separator.
  mutating func add(_ word: String?, after separator: String = " ", if isShown: Bool = true) {
    guard isShown, let word, !word.isEmpty, !isFull else { return }
    text += text.isEmpty ? word : separator + word
  }

  mutating func add(payload: ArraySlice<UInt8>?) {
    if let payload, !payload.isEmpty { add(Decoded(opaque: payload).text, after: ": ") }
  }
}
