/// Reads `test.jepsen`, the binary file in which Jepsen keeps a test with its history.
///
/// The file is a series of blocks (length, checksum, type, data) with an index of them. The block that
/// the index calls the root is the map of the test; its history is a block that lists others, each a
/// stream of events. These are written out as `history.edn` has them, and read like that.
struct JepsenStoreReader {
  /// What every file begins with.
  static let magic = Array("JEPSEN".utf8)
  /// What a file begins with whose test was killed before it wrote the header.
  static let missingHeader = [UInt8](repeating: 0, count: 18)
  /// Length, checksum and type; the type has unused room.
  private static var headerLength: Int { 28 }

  /// The fields of an event that are read; stack traces and the like are left out.
  private static let fields: [Value] = [
    "index", "time", "type", "process", "client", "f", "key", "value", "final?", "final",
    "seek-to-beginning?",
  ].map { .keyword($0) }

  private enum Kind: UInt64 {
    case index = 1
    case value, partialMap, stream, bigVector
  }

  private typealias Event = (fields: Value, sets: SortedSets)

  private struct Block {
    var kind: Kind
    var data: Range<Int>
  }

  private let bytes: [UInt8]
  /// Where the block with a number begins; looked up, never iterated.
  private var offsets: [UInt64: Int] = [:]
  /// The blocks that were read: one that is listed twice would repeat events, or never end.
  private var visited: Set<Int> = []

  static func read(
    _ bytes: [UInt8], options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    var store = JepsenStoreReader(bytes: bytes)
    var text = ""
    let test = try store.test()
    for event in try store.history(of: test) {
      guard let parts = event.fields.elements else { throw store.damage(at: 0) }
      text += "{"
      for part in parts {
        guard let pair = part.elements, pair.count == 2 else { throw store.damage(at: 0) }
        guard fields.contains(pair[0]) else { continue }
        EDNWriter.append(pair[0], to: &text)
        text += " "
        append(pair[1], with: event.sets, to: &text)
        text += " "
      }
      text += "}\n"
    }
    do throws(HistoryError) {
      var file = try JepsenHistoryReader.read(Array(text.utf8), options: options)
      file.format = .store
      if text.isEmpty {
        file.notices.append("the test has not saved any event: it still runs, or it crashed")
      }
      file.describeTest(test)
      file.places?.isTranscript = true
      return file
    } catch {
      // The lines are ours, one for each event.
      throw HistoryError(
        line: 1, column: 1, message: "event \(error.line - 1): \(error.message)", fix: error.fix)
    }
  }

  /// The map of the test in a file, without its events.
  fileprivate static func test(in bytes: [UInt8]) throws(HistoryError) -> Value {
    var store = JepsenStoreReader(bytes: bytes)
    return try store.test()
  }

  /// Appends a value as EDN in which sets are sets again.
  private static func append(_ value: Value, with sets: SortedSets, to text: inout String) {
    guard !sets.isEmpty, let elements = value.elements else {
      return EDNWriter.append(value, to: &text)
    }
    let isSet = sets.contains(value)
    text += isSet ? "#{" : "["
    for (place, element) in elements.enumerated() {
      if place > 0 { text += " " }
      append(element, with: sets, to: &text)
    }
    text += isSet ? "}" : "]"
  }

  private init(bytes: [UInt8]) {
    self.bytes = bytes
  }

  /// The map of the test, from the root that the index names.
  private mutating func test() throws(HistoryError) -> Value {
    guard bytes.starts(with: Self.magic), bytes.count >= 18 else { throw damage(at: 0) }
    let version = number(at: 6, length: 4)
    guard version <= 1 else {
      throw SourceText(bytes).error(
        at: 0, message: "this file has version \(version), but versions up to 1 are known",
        fix: "use the history.edn beside it")
    }
    let index = try block(at: Int(clamping: number(at: 10, length: 8)))
    guard index.kind == .index, index.data.count >= 4 else { throw damage(at: 10) }
    let root = number(at: index.data.lowerBound, length: 4)
    for entry in stride(
      from: index.data.lowerBound + 4, through: index.data.upperBound - 12, by: 12)
    {
      let offset = number(at: entry + 4, length: 8)
      offsets[number(at: entry, length: 4)] = Int(clamping: offset)
    }
    var entries: [Value] = []
    var next = root
    // A map is one value, or partial maps that each name the block with the rest.
    while next != 0 {
      let block = try block(numbered: next)
      let pointer = block.kind == .partialMap ? 4 : 0
      guard block.kind == .value || block.kind == .partialMap, block.data.count > pointer,
        let part = try values(in: block.data.dropFirst(pointer)).first?.fields.elements
      else { throw damage(at: block.data.lowerBound) }
      entries += part
      next = number(at: block.data.lowerBound, length: pointer)
    }
    return .list(entries)
  }

  private mutating func history(of test: Value) throws(HistoryError) -> [Event] {
    switch test.field("history") {
    case .integer(let number): return try events(ofBlock: UInt64(bitPattern: number), depth: 0)
    case .list(let events): return events.map { ($0, SortedSets()) }
    default:
      throw SourceText(bytes).error(
        at: 0, message: "this test has no history yet", fix: "let the test end, then try again")
    }
  }

  /// The events in a block and in those that it lists.
  private mutating func events(ofBlock number: UInt64, depth: Int) throws(HistoryError) -> [Event] {
    let block = try block(numbered: number)
    let data = block.data
    switch block.kind {
    case .stream: return try values(in: data)
    case .value:
      // The history is nil from the start of a test until its first events are saved.
      guard let whole = try values(in: data).first,
        let events = whole.fields == .none ? [] : whole.fields.elements
      else { break }
      return events.map { ($0, whole.sets) }
    case .bigVector where data.count % 12 == 8 && depth < SourceText.maximumDepth:
      var all: [Event] = []
      for entry in stride(from: data.lowerBound + 8, to: data.upperBound, by: 12) {
        all += try events(ofBlock: self.number(at: entry + 8, length: 4), depth: depth + 1)
      }
      // With fewer events than it counts, completions could be missing.
      guard all.count >= self.number(at: data.lowerBound, length: 8) else { break }
      return all
    case .bigVector, .index, .partialMap: break
    }
    throw damage(at: data.lowerBound)
  }

  private func values(in data: Range<Int>) throws(HistoryError) -> [Event] {
    var reader = FressianReader(bytes, in: data)
    var all: [Event] = []
    while let value = try reader.next() { all.append((value, reader.sets)) }
    return all
  }

  private mutating func block(numbered number: UInt64) throws(HistoryError) -> Block {
    guard let offset = offsets[number], visited.insert(offset).inserted else {
      throw damage(at: 10)
    }
    return try block(at: offset)
  }

  private func block(at offset: Int) throws(HistoryError) -> Block {
    guard (18...max(18, bytes.count - Self.headerLength)).contains(offset),
      bytes.count - offset >= Self.headerLength
    else { throw damage(at: min(offset, bytes.count)) }
    let length = Int(clamping: number(at: offset, length: 8))
    guard (Self.headerLength...bytes.count - offset).contains(length),
      let kind = Kind(rawValue: number(at: offset + 12, length: 2))
    else { throw damage(at: offset) }
    let data = offset + Self.headerLength..<offset + length
    var checksum = CRC32()
    checksum.add(bytes[data])
    checksum.add(bytes[offset..<offset + 8])
    checksum.add([0, 0, 0, 0])
    checksum.add(bytes[offset + 12..<offset + Self.headerLength])
    guard UInt64(checksum.value) == number(at: offset + 8, length: 4) else {
      throw damage(at: offset)
    }
    return Block(kind: kind, data: data)
  }

  /// A number of some bytes, the highest first.
  private func number(at offset: Int, length: Int) -> UInt64 {
    bytes[offset..<offset + length].reduce(0) { $0 << 8 | UInt64($1) }
  }

  private func damage(at offset: Int) -> HistoryError {
    SourceText(bytes).error(
      at: offset, message: "this file of Jepsen's is damaged at byte \(offset), or cut off",
      fix: "copy it again, or use the history.edn beside it")
  }
}

extension HistoryFile {
  /// Takes the name and the isolation levels of the test from its `test.jepsen`.
  package mutating func describeTest(storedIn bytes: [UInt8]) throws(HistoryError) {
    describeTest(try JepsenStoreReader.test(in: bytes))
  }

  fileprivate mutating func describeTest(_ test: Value) {
    if case .text(let name) = test.field("name") { testName = name }
    // Maelstrom has the first; Jepsen's tests of SQL databases have the second.
    let levels =
      test.field("consistency-models")?.elements
      ?? test.field("expected-consistency-model").map { [$0] } ?? []
    testLevels = levels.filter { $0 != .none }.map { level in
      if case .keyword(let name) = level { name } else { level.description }
    }
  }
}
