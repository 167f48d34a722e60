extension [UInt8] {
  /// The offset of the first byte that belongs to no valid UTF-8 sequence; nil if there is none.
  package var firstInvalidUTF8Offset: Int? {
    guard #available(macOS 26, *) else { return firstInvalidUTF8OffsetByDecoding }
    do throws(UTF8.ValidationError) {
      _ = try UTF8Span(validating: span)
      return nil
    } catch {
      return error.byteOffsets.lowerBound
    }
  }

  /// The same without `UTF8Span`, and several times slower.
  var firstInvalidUTF8OffsetByDecoding: Int? {
    var (parser, bytes, offset) = (UTF8.ForwardParser(), makeIterator(), 0)
    while true {
      switch parser.parseScalar(from: &bytes) {
      case .valid(let scalar): offset += scalar.count
      case .emptyInput: return nil
      case .error: return offset
      }
    }
  }
}
