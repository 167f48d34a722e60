/// What events in the vocabulary of Jepsen are written in.
enum JepsenNotation {
  case edn
  /// Names may come as strings, which JSON has instead of keywords.
  case json

  /// How a name is written.
  func spelling(_ name: some StringProtocol) -> String {
    self == .edn ? ":\(name)" : "\"\(name)\""
  }

  /// The value that begins at an offset of a text.
  func value(at offset: Int, of source: SourceText) throws(HistoryError) -> Value {
    try valueAndSets(at: offset, of: source).value
  }

  /// The value that begins at an offset of a text, and the sets in it.
  func valueAndSets(
    at offset: Int, of source: SourceText
  ) throws(HistoryError) -> (value: Value, sets: SortedSets) {
    var source = source
    source.offset = offset
    switch self {
    case .edn:
      var reader = EDNReader(source)
      let value = try reader.next() ?? .none
      return (value, reader.sets)
    case .json:
      var reader = JSONReader(source)
      return (try reader.next()?.value(in: source).namingMicroOperations ?? .none, SortedSets())
    }
  }

  /// The form that begins at an offset as it is written; it has been passed once, so it is well-formed.
  func text(at offset: Int, of source: SourceText) -> String {
    var reader = EDNReader(source)
    reader.source.offset = offset
    guard self == .json else {
      _ = try? reader.skipForm()
      return source.text(offset..<reader.source.offset)
    }
    var values = JSONReader(reader.source)
    _ = try? values.next()
    return source.text(offset..<values.source.offset)
  }

  /// The keyword, string, symbol or number that begins at an offset of a text.
  func name(at offset: Int, of source: SourceText) throws(HistoryError) -> Value {
    guard self == .edn else { return try value(at: offset, of: source) }
    var reader = EDNReader(source)
    reader.takesSymbols = true
    reader.source.offset = offset
    return try reader.next() ?? .none
  }
}
