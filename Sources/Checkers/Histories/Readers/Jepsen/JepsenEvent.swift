/// Where the parts of an event in the vocabulary of Jepsen are; only those that matter are read.
struct JepsenEvent {
  /// Where the event begins.
  let offset: Int
  private(set) var process: Int?
  private(set) var type: Int?
  private(set) var function: Int?
  private(set) var value: Int?
  private(set) var key: Int?
  private(set) var time: Int?
  private(set) var index: Int?
  /// What some tools write instead of the process.
  private(set) var client: Int?
  /// Where `:final?` says whether the operation belongs to the last phase of the test.
  private(set) var finality: Int?
  /// Where `:seek-to-beginning?` says whether a consumer reads its logs again from their start.
  private(set) var rewind: Int?

  private init(offset: Int) {
    self.offset = offset
  }

  /// Creates an event of a tuple: process, type, function and perhaps value.
  init(offset: Int, process: Int, type: Int, function: Int, value: Int?) {
    self.offset = offset
    self.process = process
    self.type = type
    self.function = function
    self.value = value
  }

  /// Takes the next map of EDN apart, or tuple `[process type function value]` of the earliest
  /// histories; nil at the end or before a closing bracket.
  static func next(_ reader: inout EDNReader) throws(HistoryError) -> JepsenEvent? {
    var start = try reader.nextOffset()
    while reader.source.beginsComment {
      reader.source.skipLine()
      start = try reader.nextOffset()
    }
    guard let byte = reader.source.next, !byte.isClosing else { return nil }
    if byte == UInt8(ascii: "#"), reader.source.second != UInt8(ascii: "{") {
      // The tag of a record.
      _ = reader.source.pass { !$0.endsAtom }
    }
    switch try reader.nextOffset() {
    case let place where reader.skip(UInt8(ascii: "{")):
      var event = JepsenEvent(offset: start)
      while try event.takeEntry(&reader) {}
      try reader.close(UInt8(ascii: "}"), openedAt: place)
      return event
    case let place where reader.skip(UInt8(ascii: "[")):
      var parts: [Int] = []
      while case let part = try reader.nextOffset(), try reader.skipForm() { parts.append(part) }
      try reader.close(UInt8(ascii: "]"), openedAt: place)
      guard (3...4).contains(parts.count) else { break }
      return JepsenEvent(
        offset: start, process: parts[0], type: parts[1], function: parts[2],
        value: parts.count == 4 ? parts[3] : nil)
    default:
      // What is malformed has another complaint.
      _ = try reader.skipForm()
    }
    throw reader.source.error(
      at: start, message: "an event is a map",
      fix: "write {:process 0, :type :invoke, :f :read, :value nil}")
  }

  /// Takes an object of JSON apart.
  init(_ element: JSONValue, of source: SourceText) throws(HistoryError) {
    self.init(offset: element.offset)
    guard case .object(let entries) = element.form else {
      throw source.error(
        at: offset, message: "an event is an object",
        fix: "write {\"process\": 0, \"type\": \"invoke\", \"f\": \"read\", \"value\": null}")
    }
    for (key, value) in entries {
      guard case .scalar(.keyword(let name)) = key.form else { continue }
      // A key with escapes is spelt otherwise in the file.
      let written = key.offset + 1..<key.offset + 1 + name.utf8.count
      let isPlain = source.bytes[written].elementsEqual(name.utf8)
      let text = isPlain ? source : SourceText(Array(name.utf8))
      guard take(isPlain ? written : text.bytes.indices, of: text, at: value.offset) else {
        throw twice(name, at: key.offset, in: .json, of: source)
      }
    }
  }

  /// Passes the next entry of a map and keeps its place if it matters; false behind the last one.
  private mutating func takeEntry(_ reader: inout EDNReader) throws(HistoryError) -> Bool {
    let key = try reader.nextOffset()
    guard let byte = reader.source.next, !byte.isClosing else { return false }
    let isKeyword = reader.skip(UInt8(ascii: ":"))
    var name = 0..<0
    if isKeyword {
      name = reader.source.pass { !$0.endsAtom }
      guard !name.isEmpty else {
        throw reader.source.error(
          at: key, message: "a keyword needs a name", fix: "write it without a space")
      }
    } else {
      _ = try reader.skipContent()
    }
    let place = try reader.nextOffset()
    guard try reader.skipContent() else { throw reader.missingValue(at: key) }
    guard !isKeyword || take(name, of: reader.source, at: place) else {
      throw twice(reader.source.text(name), at: key, in: .edn, of: reader.source)
    }
    return true
  }

  private func twice(
    _ name: String, at place: Int, in notation: JepsenNotation, of source: SourceText
  ) -> HistoryError {
    source.error(
      at: place, message: "this event has two \(notation.spelling(name))", fix: "keep one of them")
  }

  /// Keeps the place of an entry that matters; false if there is one already.
  private mutating func take(_ name: Range<Int>, of source: SourceText, at place: Int) -> Bool {
    switch name.count {
    case 1 where source.has("f", in: name): Self.fill(&function, place: place)
    case 3 where source.has("key", in: name): Self.fill(&key, place: place)
    case 4 where source.has("type", in: name): Self.fill(&type, place: place)
    case 4 where source.has("time", in: name): Self.fill(&time, place: place)
    case 5 where source.has("value", in: name): Self.fill(&value, place: place)
    case 5 where source.has("index", in: name): Self.fill(&index, place: place)
    case 5 where source.has("final", in: name): Self.offer(&finality, place: place)
    case 6 where source.has("client", in: name): Self.fill(&client, place: place)
    case 6 where source.has("final?", in: name): Self.offer(&finality, place: place)
    case 7 where source.has("process", in: name): Self.fill(&process, place: place)
    case 18 where source.has("seek-to-beginning?", in: name): Self.offer(&rewind, place: place)
    default: true
    }
  }

  /// Keeps the first place of a mark, which an event may have in several spellings.
  private static func offer(_ field: inout Int?, place: Int) -> Bool {
    field = field ?? place
    return true
  }

  private static func fill(_ field: inout Int?, place: Int) -> Bool {
    guard field == nil else { return false }
    field = place
    return true
  }
}
