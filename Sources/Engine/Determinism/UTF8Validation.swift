extension [UInt8] {
  /// How many bytes are validated at a time; the library copies them, and so few stay in the processor's cache.
  static let validatedPart: Int = 32 << 10

  /// The offset of the first byte that belongs to no valid UTF-8 sequence; nil if there is none.
  package var firstInvalidUTF8Offset: Int? {
    var start: Int = 0
    while start < count {
      let later: ArraySlice<UInt8> = dropFirst(start + Self.validatedPart)
      let end: Int = later.firstIndex { !UTF8.isContinuation($0) } ?? count
      guard String(validating: self[start..<end], as: UTF8.self) != nil else { break }
      start = end
    }
    var parser: UTF8.ForwardParser = UTF8.ForwardParser()
    var rest: ArraySlice<UInt8>.Iterator = self[start...].makeIterator()
    while case .valid(let scalar) = parser.parseScalar(from: &rest) { start += scalar.count }
    return start < count ? start : nil
  }
}
