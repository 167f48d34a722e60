/// Reads the values of an EDN text one after the other.
///
/// Understands everything that Jepsen prints: maps, vectors, lists, sets, strings, characters,
/// keywords, symbols, numbers, comments, discarded forms, tags and namespaced maps. A set becomes the
/// list of its elements and a map the list of its `[key value]` pairs, both in the order of values:
/// two sets or maps are equal however they were printed.
struct EDNReader {
  /// Lists longer than this are measured before they are read, so that they take no more room than
  /// they need.
  private static var longList: Int { 4_096 }

  var source: SourceText
  /// Whether symbols are read like keywords, as names of types and functions may be.
  var takesSymbols = false
  /// Whether a symbol is an error, as on a command line, where it is a string without its quotes.
  var refusesSymbols = false
  private(set) var sets: SortedSets = SortedSets()

  init(_ bytes: [UInt8]) {
    source = SourceText(bytes)
  }

  /// Reads on where a source stands.
  init(_ source: SourceText) {
    self.source = source
  }

  /// The offset of the next form, after anything that does not count.
  mutating func nextOffset() throws(HistoryError) -> Int {
    try skipFiller(depth: 0)
    return source.offset
  }

  /// Reads the next value, or returns nil at the end of the text or before a closing bracket.
  mutating func next(depth: Int = 0) throws(HistoryError) -> Value? {
    try requireRoom(depth)
    try skipFiller(depth: depth)
    guard let byte = source.next, !byte.isClosing else { return nil }
    switch byte {
    case UInt8(ascii: "["): return .list(try elements(until: UInt8(ascii: "]"), depth: depth))
    case UInt8(ascii: "("): return .list(try elements(until: UInt8(ascii: ")"), depth: depth))
    case UInt8(ascii: "{"): return .list(try map(depth))
    case UInt8(ascii: "\""): return .text(try string())
    case UInt8(ascii: "\\"): return try character()
    case UInt8(ascii: "#"): return try dispatch(depth)
    default: return try atom()
    }
  }

  func requireRoom(_ depth: Int) throws(HistoryError) {
    guard depth > SourceText.maximumDepth else { return }
    throw source.error(
      at: source.offset, message: "forms are nested more than \(SourceText.maximumDepth) deep",
      fix: "flatten the value")
  }

  /// Reads what stands between the bracket that comes next and its counterpart.
  private mutating func elements(
    until closing: UInt8, depth: Int
  ) throws(HistoryError) -> [Value] {
    let start = source.offset
    source.offset += 1
    var elements: [Value] = []
    while let element = try next(depth: depth + 1) {
      if elements.count == Self.longList {
        var ahead = self
        var rest = 1
        while try ahead.skipForm(depth: depth + 1) { rest += 1 }
        elements.reserveCapacity(elements.count + rest)
      }
      elements.append(element)
    }
    try close(closing, openedAt: start)
    return elements
  }

  private mutating func map(
    _ depth: Int, namespace: String? = nil
  ) throws(HistoryError) -> [Value] {
    let start = source.offset
    source.offset += 1
    var entries: [(key: Value, value: Value)] = []
    while case let place = try nextOffset(), let key = try next(depth: depth + 1) {
      guard let value = try next(depth: depth + 1) else { throw missingValue(at: place) }
      entries.append((namespace.map(key.qualified) ?? key, value))
    }
    try close(UInt8(ascii: "}"), openedAt: start)
    entries.sort { $0.key.precedes($1.key) }
    for (entry, next) in zip(entries, entries.dropFirst()) where entry.key == next.key {
      throw try duplicate(next.key, in: "map", openedAt: start, step: 2)
    }
    return entries.map { .list([$0.key, $0.value]) }
  }

  /// The error for a key at the end of a map.
  func missingValue(at place: Int) -> HistoryError {
    source.error(
      at: place, message: "this key has no value", fix: "give the map an even number of forms")
  }

  private mutating func set(_ depth: Int) throws(HistoryError) -> [Value] {
    let start = source.offset
    var elements = try elements(until: UInt8(ascii: "}"), depth: depth)
    elements.sortValues()
    for (element, next) in zip(elements, elements.dropFirst()) where element == next {
      throw try duplicate(element, in: "set", openedAt: start, step: 1)
    }
    sets.add(.list(elements))
    return elements
  }

  /// The error for a value that a collection has twice, at its second place.
  private func duplicate(
    _ value: Value, in collection: String, openedAt start: Int, step: Int
  ) throws(HistoryError) -> HistoryError {
    var reader = self
    reader.source.offset = start + 1
    var seen = 0
    var number = 0
    while case let place = try reader.nextOffset(), let element = try reader.next() {
      if number % step == 0, element == value { seen += 1 }
      number += 1
      guard seen == 2 else { continue }
      return source.error(
        at: place, message: "this \(collection) has \(value) twice", fix: "keep one of them")
    }
    return source.error(
      at: start, message: "this \(collection) has \(value) twice", fix: "keep one of them")
  }

  /// Passes a closing bracket, or explains which one is missing.
  mutating func close(_ bracket: UInt8, openedAt start: Int) throws(HistoryError) {
    guard !source.skip(bracket) else { return }
    let name = Character(Unicode.Scalar(bracket))
    let opening = Character(Unicode.Scalar(source.bytes[start]))
    guard let found = source.next else {
      throw source.error(
        at: start, message: "this \(opening) is never closed", fix: "add the missing \(name)")
    }
    throw source.error(
      at: source.offset,
      message: "found \(Character(Unicode.Scalar(found))) where \(name) should be",
      fix: "close the \(opening) first")
  }

  /// Reads a form that begins with `#`: a set, a regular expression, a symbolic number or a tagged
  /// form.
  private mutating func dispatch(_ depth: Int) throws(HistoryError) -> Value {
    let start = source.offset
    source.offset += 1
    switch source.next {
    case UInt8(ascii: "{"): return .list(try set(depth))
    case UInt8(ascii: "\""):
      try skipString()
      return .tagged("regex", content: .text(source.text(start + 2..<source.offset - 1)))
    case UInt8(ascii: "#"):
      source.offset += 1
      return .number("##" + source.take { !$0.endsAtom })
    default: break
    }
    let tag = source.take { !$0.endsAtom }
    if tag.utf8.first == UInt8(ascii: ":") {
      try skipFiller(depth: depth)
      guard tag.utf8.count > 1, source.next == UInt8(ascii: "{") else {
        throw noDispatch(at: start)
      }
      return .list(try map(depth, namespace: String(tag.unicodeScalars.dropFirst())))
    }
    guard !tag.isEmpty, let content = try next(depth: depth + 1) else {
      throw noDispatch(at: start)
    }
    return .tagged(tag, content: content)
  }

  /// The error for a `#` with nothing behind it that it could stand for.
  func noDispatch(at place: Int) -> HistoryError {
    source.error(
      at: place, message: "# begins neither a set nor a tagged form", fix: "write #{…} or #tag form"
    )
  }
}
