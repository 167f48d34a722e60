extension HistoryFormat {
  /// The format that a text seems to be in; a text that fits none is taken for EDN.
  ///
  /// Looks at the first value only, except for logs, whose first lines may be anything.
  public static func detect(_ bytes: [UInt8]) -> HistoryFormat {
    if DbcopBinaryReader.recognizes(bytes) { return .dbcop }
    if [JepsenStoreReader.magic, JepsenStoreReader.missingHeader].contains(where: bytes.starts) {
      return .store
    }
    var source = SourceText(bytes)
    source.skipSpace()
    let header = source
    source.skipComments()
    if let format = ofContent(source) { return format }
    switch header.next {
    case UInt8(ascii: "/") where source.next == nil || source.next == UInt8(ascii: "["):
      return .dbcop
    case _ where source.bytes[header.offset..<source.offset].firstIndex(of: objectMark) != nil:
      return .violin
    case _ where source.offset > header.offset && beginsIntervals(source):
      return source.next?.isDigit == true ? .fptlin : .polylin
    default: return ofLog(source, from: source.offset)
    }
  }

  /// What stands before the kind of object in a comment of Violin's.
  private static let objectMark = Array("@object".utf8)

  /// The format that the first characters behind the comments give away, if they do.
  private static func ofContent(_ place: SourceText) -> HistoryFormat? {
    var source = place
    let bytes = source.bytes
    switch source.next {
    case UInt8(ascii: "{"):
      source.offset += 1
      source.skipSpace()
      return source.next == UInt8(ascii: "\"") ? ofObjects(in: bytes) : .edn
    case UInt8(ascii: "["):
      source.offset += 1
      if beginsTransaction(source) { return .dbcop }
      if source.takeInteger() != nil, source.skip(UInt8(ascii: "]")) { return .violin }
      source.skipComments()
      if DbcopJSONReader.beginsSessions(source) { return .dbcop }
      if source.skip(UInt8(ascii: "{")) {
        source.skipSpace()
        return source.next == UInt8(ascii: "\"") ? ofObjects(in: bytes) : .edn
      }
    case UInt8(ascii: "-") where source.second == UInt8(ascii: "-"): return .dbcop
    case UInt8(ascii: "="): return .awdit
    case UInt8(ascii: "("), UInt8(ascii: "#"): return .edn
    case UInt8(ascii: "r"), UInt8(ascii: "w"):
      if source.second == UInt8(ascii: "(") { return .plume }
      if source.second?.isSpace == true { return .awdit }
    default: break
    }
    return nil
  }

  /// The format of lines of words, whose first ones may be anything.
  private static func ofLog(_ place: SourceText, from start: Int) -> HistoryFormat {
    var source = place
    source.offset = start
    source.skipLine()
    let line = start..<source.offset
    let formats = zip(JepsenLogReader.markers, [HistoryFormat.log, .porcupine, .log])
    if JepsenLogReader.event(in: line, of: source) != nil {
      return formats.first { source.bytes[line].firstIndex(of: $0.0) != nil }?.1 ?? .log
    }
    return formats.first { source.bytes[start...].firstIndex(of: $0.0) != nil }?.1 ?? .edn
  }

  /// Whether the line below a header such as `# stack` is no event of Jepsen's, in any notation.
  private static func beginsIntervals(_ place: SourceText) -> Bool {
    var source = place
    source.skipLine()
    let first = place.next ?? 0
    return (first.isLetter || first.isDigit)
      && JepsenLogReader.event(in: place.offset..<source.offset, of: source) == nil
      && ofLog(place, from: place.offset) == .edn
  }

  /// The format of objects of JSON, by the keys of the first one.
  private static func ofObjects(in bytes: [UInt8]) -> HistoryFormat {
    var reader = JSONReader(bytes)
    guard let first = try? reader.nextElement() else { return .json }
    let has = { first[$0] != nil }
    if has(OrreryHistory.schemaKey) { return .ndjson }
    if has("data"), !has("type"), !has("kind"), !has("call") { return .dbcop }
    if has("ClientId") { return .go }
    if has("kind") || has("call") { return .jsonl }
    let isStateright = has("type") ? has("op") || has("ret") : has("model") || has("init")
    return isStateright ? .stateright : .json
  }

  /// Whether a name and `:=` or `==` come next.
  private static func beginsTransaction(_ place: SourceText) -> Bool {
    var source = place
    source.skipSpace()
    let name = source.take { $0.belongsToVariable }
    let isWrite = source.next == UInt8(ascii: ":") && source.second == UInt8(ascii: "=")
    let isRead = source.next == UInt8(ascii: "=") && source.second == UInt8(ascii: "=")
    return !name.isEmpty && (isWrite || isRead)
  }
}
