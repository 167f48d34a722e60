/// Passing forms whose content does not matter, such as what stands under keys that are never read.
extension EDNReader {
  /// Passes the next form without looking into it; false at the end or before a closing bracket.
  mutating func skipForm(depth: Int = 0) throws(HistoryError) -> Bool {
    try requireRoom(depth)
    try skipFiller(depth: depth)
    return try skipContent(depth: depth)
  }

  /// Passes the form that begins right here; false at the end or before a closing bracket.
  mutating func skipContent(depth: Int = 0) throws(HistoryError) -> Bool {
    guard let byte = source.next, !byte.isClosing else { return false }
    if byte.isLetter || byte.isDigit || byte == UInt8(ascii: ":") {
      // Most forms are words.
      _ = source.pass { !$0.endsAtom }
      return true
    }
    switch byte {
    case UInt8(ascii: "["): try skipElements(until: UInt8(ascii: "]"), depth: depth)
    case UInt8(ascii: "("): try skipElements(until: UInt8(ascii: ")"), depth: depth)
    case UInt8(ascii: "{"): try skipElements(until: UInt8(ascii: "}"), depth: depth)
    case UInt8(ascii: "\""): try skipString()
    case UInt8(ascii: "\\"):
      // The first character counts whatever it is: `\;` is a semicolon, not a comment.
      source.offset = min(source.offset + 2, source.bytes.count)
      _ = source.pass { !$0.endsAtom }
    case UInt8(ascii: "#"): try skipDispatch(depth)
    default: _ = source.pass { !$0.endsAtom }
    }
    return true
  }

  private mutating func skipElements(until closing: UInt8, depth: Int) throws(HistoryError) {
    let start = source.offset
    if closing == UInt8(ascii: "]"), depth == 0, let end = endOfPlainVector() {
      source.offset = end
      return
    }
    source.offset += 1
    while try skipForm(depth: depth + 1) {}
    try close(closing, openedAt: start)
  }

  /// Where the next vector ends if it holds only words, numbers and vectors, as transactions do.
  private func endOfPlainVector() -> Int? {
    source.bytes.withUnsafeBufferPointer { bytes in
      var depth = 0
      for place in source.offset..<bytes.count {
        let byte = bytes[place]
        if byte == UInt8(ascii: "[") { depth += 1 }
        if byte == UInt8(ascii: "]") { depth -= 1 }
        if depth == 0 { return place + 1 }
        // A bit each for space, digits and colon; above 64, for small letters and the two brackets.
        let plain: UInt64 = byte < 64 ? 0x07FF_0001_0000_0000 : 0x07FF_FFFE_2800_0000
        guard byte < 128, plain >> UInt64(byte & 63) & 1 == 1, depth < SourceText.maximumDepth
        else { return nil }
      }
      return nil
    }
  }

  /// Passes a string in its quotes, whatever its escapes mean.
  mutating func skipString() throws(HistoryError) {
    let start = source.offset
    source.offset += 1
    while let byte = source.next {
      source.offset += 1
      if byte == UInt8(ascii: "\"") { return }
      if byte == UInt8(ascii: "\\") { source.offset += 1 }
    }
    source.offset = source.bytes.count
    throw source.error(
      at: start, message: "this string is never closed", fix: "add the missing \"")
  }

  private mutating func skipDispatch(_ depth: Int) throws(HistoryError) {
    let start = source.offset
    source.offset += 1
    switch source.next {
    case UInt8(ascii: "{"), UInt8(ascii: "\""): _ = try skipForm(depth: depth)
    case UInt8(ascii: "#"): _ = source.pass { !$0.endsAtom }
    default:
      let tag = source.pass { !$0.endsAtom }
      guard !tag.isEmpty, try skipForm(depth: depth + 1) else { throw noDispatch(at: start) }
    }
  }

  /// Passes white space, commas, comments and discarded forms.
  mutating func skipFiller(depth: Int) throws(HistoryError) {
    while true {
      _ = source.pass { $0.isSpace || $0 == UInt8(ascii: ",") }
      guard let byte = source.next else { return }
      if byte == UInt8(ascii: ";") {
        source.skipLine()
      } else if byte == UInt8(ascii: "#"), source.second == UInt8(ascii: "_") {
        let start = source.offset
        source.offset += 2
        guard try skipForm(depth: depth + 1) else {
          throw source.error(at: start, message: "#_ discards nothing", fix: "remove it")
        }
      } else {
        return
      }
    }
  }
}
