/// Reads JSON values one after the other.
///
/// The keys of objects are keywords, or integers if they look like integers; `null` becomes `nil`.
/// Comments may stand between the values of a file and between the elements of its array.
struct JSONReader {
  var source: SourceText
  /// Where the array began whose elements are read one by one.
  private var openArray: Int?

  init(_ bytes: [UInt8]) {
    source = SourceText(bytes)
  }

  /// Reads on where a source stands.
  init(_ source: SourceText) {
    self.source = source
  }

  /// Reads the next value, or returns nil at the end of the text.
  mutating func next() throws(HistoryError) -> JSONValue? {
    source.skipComments()
    if source.next == UInt8(ascii: ",") { throw trailingComma(at: source.offset) }
    return source.next == nil ? nil : try value(depth: 0)
  }

  /// Reads the next value of a text that consists of values, of arrays of values, or of both.
  mutating func nextElement() throws(HistoryError) -> JSONValue? {
    while true {
      source.skipComments()
      if let start = openArray {
        if try skipSeparator() { return try value(depth: 1) }
        try close(UInt8(ascii: "]"), openedAt: start)
        openArray = nil
      } else if source.next == UInt8(ascii: "[") {
        openArray = source.offset
        source.offset += 1
        source.skipComments()
        if source.next != UInt8(ascii: "]") { return try value(depth: 1) }
      } else {
        return try next()
      }
    }
  }

  /// Passes a comma, which another element has to follow.
  private mutating func skipSeparator() throws(HistoryError) -> Bool {
    let place = source.offset
    guard source.skip(UInt8(ascii: ",")) else { return false }
    source.skipComments()
    if source.next?.isClosing == true { throw trailingComma(at: place) }
    return true
  }

  private func trailingComma(at place: Int) -> HistoryError {
    source.error(at: place, message: "JSON allows no trailing comma", fix: "remove it")
  }

  private mutating func value(depth: Int) throws(HistoryError) -> JSONValue {
    source.skipSpace()
    let start = source.offset
    guard depth < SourceText.maximumDepth else {
      throw source.error(
        at: start, message: "values are nested more than \(SourceText.maximumDepth) deep",
        fix: "flatten the value")
    }
    switch source.next {
    case UInt8(ascii: "{"): return try object(depth)
    case UInt8(ascii: "["): return try array(depth)
    case UInt8(ascii: "\""):
      var strings = EDNReader(source)
      let text = try strings.string()
      source = strings.source
      return JSONValue(offset: start, form: .scalar(.text(text)))
    default: return JSONValue(offset: start, form: .scalar(try scalar()))
    }
  }

  private mutating func scalar() throws(HistoryError) -> Value {
    let start = source.offset
    let word = source.take { !$0.endsAtom && $0 != UInt8(ascii: ":") }
    switch word {
    case "null": return .none
    case "true": return .boolean(true)
    case "false": return .boolean(false)
    default: break
    }
    guard NumberText.isDecimal(word) else {
      throw source.error(
        at: start, message: "a JSON value should be here", fix: "add a value, or null")
    }
    return Int64(word).map(Value.integer) ?? .number(word)
  }

  private mutating func array(_ depth: Int) throws(HistoryError) -> JSONValue {
    let start = source.offset
    source.offset += 1
    var elements: [JSONValue] = []
    source.skipSpace()
    if source.skip(UInt8(ascii: "]")) { return JSONValue(offset: start, form: .list([])) }
    repeat {
      elements.append(try value(depth: depth + 1))
      source.skipSpace()
    } while try skipSeparator()
    try close(UInt8(ascii: "]"), openedAt: start)
    return JSONValue(offset: start, form: .list(elements))
  }

  private mutating func object(_ depth: Int) throws(HistoryError) -> JSONValue {
    let start = source.offset
    source.offset += 1
    var entries: [(key: JSONValue, value: JSONValue)] = []
    source.skipSpace()
    if source.skip(UInt8(ascii: "}")) { return JSONValue(offset: start, form: .object([])) }
    repeat {
      let key = try value(depth: depth + 1)
      guard let name = key.text else {
        throw source.error(at: key.offset, message: "a key is a string", fix: "put it in quotes")
      }
      source.skipSpace()
      guard source.skip(UInt8(ascii: ":")) else {
        throw source.error(
          at: source.offset, message: "a colon should follow the key \"\(name)\"", fix: "add it")
      }
      let value = try value(depth: depth + 1)
      let isNumber = name.utf8.last?.isDigit == true
      let number = isNumber ? Int64(name).flatMap { String($0) == name ? $0 : nil } : nil
      let form = JSONValue.Form.scalar(number.map(Value.integer) ?? .keyword(name))
      entries.append((JSONValue(offset: key.offset, form: form), value))
      source.skipSpace()
    } while try skipSeparator()
    try close(UInt8(ascii: "}"), openedAt: start)
    return JSONValue(offset: start, form: .object(entries))
  }

  private mutating func close(_ bracket: UInt8, openedAt start: Int) throws(HistoryError) {
    guard !source.skip(bracket) else { return }
    let opening = Character(Unicode.Scalar(source.bytes[start]))
    let closing = Character(Unicode.Scalar(bracket))
    guard source.next != nil else {
      throw source.error(
        at: start, message: "this \(opening) is never closed", fix: "add the missing \(closing)")
    }
    throw source.error(
      at: source.offset, message: "a comma or \(closing) should be here",
      fix: "separate the elements, or close the \(opening)")
  }
}
