/// Reads `test.jepsen`, the binary file in which Jepsen keeps a test with its history.
///
/// The file is a series of blocks (length, checksum, type, data) with an index of them. The block that
/// the index calls the root is the map of the test; its history is a block that lists others, each a
/// stream of events. These are written out as `history.edn` has them, and read like that.
struct JepsenStoreReader {
  /// What every file begins with.
  static let magic = Array("JEPSEN".utf8)
  /// Length, checksum and type; the type has unused room.
  private static var headerLength: Int { 28 }

  private enum Kind: UInt64 {
    case index = 1
    case value, partialMap, stream, bigVector
  }

  private struct Block {
    var kind: Kind
    var data: Range<Int>
  }

  private let bytes: [UInt8]
  /// Where the block with a number begins; looked up, never iterated.
  private var offsets: [UInt64: Int] = [:]

  static func read(
    _ bytes: [UInt8], options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    var store = JepsenStoreReader(bytes: bytes)
    var text = ""
    for event in try store.history() {
      guard let parts = event.elements else { throw store.damage(at: 0) }
      text += "{"
      for part in parts {
        guard let pair = part.elements, pair.count == 2 else { throw store.damage(at: 0) }
        EDNWriter.append(pair[0], to: &text)
        text += " "
        EDNWriter.append(pair[1], to: &text)
        text += " "
      }
      text += "}\n"
    }
    do throws(HistoryError) {
      var file = try JepsenHistoryReader.read(Array(text.utf8), options: options)
      file.format = .store
      file.places?.isTranscript = true
      return file
    } catch {
      // The lines are ours, one for each event.
      throw HistoryError(
        line: 1, column: 1, message: "event \(error.line - 1): \(error.message)", fix: error.fix)
    }
  }

  private init(bytes: [UInt8]) {
    self.bytes = bytes
  }

  private mutating func history() throws(HistoryError) -> [Value] {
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
    let test = try values(ofBlock: root, depth: 0).first
    switch test?.field("history") {
    case .integer(let number): return try values(ofBlock: UInt64(bitPattern: number), depth: 0)
    case .list(let events): return events
    default:
      throw SourceText(bytes).error(
        at: 0, message: "this test has no history yet", fix: "let the test end, then try again")
    }
  }

  /// The values in a block and in those that it lists.
  private func values(ofBlock number: UInt64, depth: Int) throws(HistoryError) -> [Value] {
    guard let offset = offsets[number], depth < 3 else { throw damage(at: 10) }
    let block = try block(at: offset)
    var data = block.data
    switch block.kind {
    case .index: throw damage(at: offset)
    case .bigVector:
      var all: [Value] = []
      for entry in stride(from: data.lowerBound + 8, through: data.upperBound - 12, by: 12) {
        all += try values(ofBlock: self.number(at: entry + 8, length: 4), depth: depth + 1)
      }
      return all
    case .partialMap: data = min(data.lowerBound + 4, data.upperBound)..<data.upperBound
    case .value, .stream: break
    }
    var reader = FressianReader(bytes, in: data)
    var all: [Value] = []
    while let value = try reader.next() { all.append(value) }
    // A chunk may also be one vector.
    if block.kind == .value, all.count == 1, let elements = all[0].elements { return elements }
    return all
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
