/// Reads the `history.bincode` of dbcop's first version, which PolySI and AWDIT use too.
///
/// Numbers and counts take eight bytes, the lowest first; flags take one. Five parameters and three
/// strings precede the sessions. A session counts its transactions, a transaction its events, and a flag
/// behind these says that it committed. An event is: is a write, variable, value, succeeded.
struct DbcopBinaryReader {
  /// The five parameters and the length of the first string.
  private static var headerLength: Int { 48 }

  private let bytes: [UInt8]
  private var offset: Int = 0

  /// Whether a file begins with an ID and small numbers, as no text does; the format has no signature.
  static func recognizes(_ bytes: [UInt8]) -> Bool {
    let start = bytes.prefix(headerLength)
    // Zeros may also be the beginning of a `test.jepsen` that has no header.
    let isTelling =
      start.starts(with: JepsenStoreReader.missingHeader)
      ? start.count == headerLength && bytes.prefix(1_024).contains { $0 != 0 } : start.count >= 16
    return isTelling && !start.starts(with: JepsenStoreReader.magic)
      && start.indices.allSatisfy { $0 < 8 || $0 >= 40 || $0 % 8 < 4 || start[$0] == 0 }
  }

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var reader = DbcopBinaryReader(bytes: bytes)
    var history = SessionHistory(sessions: try reader.sessions())
    history.readZerosAsInitial()
    var file = history.file(.dbcop, of: SourceText(bytes))
    file.places?.isTranscript = true
    return file
  }

  private mutating func sessions() throws(HistoryError) -> [[SessionHistory.Transaction]] {
    for _ in 0..<5 { _ = try number() }
    for _ in 0..<3 {
      let length = try count(of: "bytes of text", eachAtLeast: 1)
      offset += length
    }
    var sessions: [[SessionHistory.Transaction]] = []
    for _ in 0..<(try count(of: "sessions", eachAtLeast: 8)) {
      var session: [SessionHistory.Transaction] = []
      for _ in 0..<(try count(of: "transactions", eachAtLeast: 9)) {
        session.append(try transaction())
      }
      sessions.append(session)
    }
    guard offset == bytes.count else { throw damage(at: offset, "more follows the last session") }
    return sessions
  }

  private mutating func transaction() throws(HistoryError) -> SessionHistory.Transaction {
    let start = offset
    var events: [DbcopEvent] = []
    for _ in 0..<(try count(of: "events", eachAtLeast: 18)) {
      let access = SessionHistory.Access(
        isWrite: try flag(), variable: try value(), value: try value())
      events.append(DbcopEvent(access: access, hasSucceeded: try flag()))
    }
    return SessionHistory.Transaction(events, isCommitted: try flag(), offset: start)
  }

  /// A count that the rest of the file has room for.
  private mutating func count(of things: String, eachAtLeast size: Int) throws(HistoryError) -> Int
  {
    let count = try number()
    let rest = bytes.count - offset
    guard count <= UInt64(rest / size) else {
      throw damage(
        at: offset - 8, "\(count) \(things) do not fit into the \(rest) bytes that follow")
    }
    return Int(count)
  }

  private mutating func value() throws(HistoryError) -> Value {
    let number = try number()
    return Int64(exactly: number).map(Value.integer) ?? .number(String(number))
  }

  private mutating func number() throws(HistoryError) -> UInt64 {
    guard bytes.count - offset >= 8 else { throw damage(at: offset, "it ends within a number") }
    var number: UInt64 = 0
    for place in 0..<8 { number |= UInt64(bytes[offset + place]) << UInt64(8 * place) }
    offset += 8
    return number
  }

  private mutating func flag() throws(HistoryError) -> Bool {
    guard offset < bytes.count else { throw damage(at: offset, "it ends before a flag") }
    guard bytes[offset] <= 1 else {
      throw damage(at: offset, "a flag is 0 or 1, not \(bytes[offset])")
    }
    offset += 1
    return bytes[offset - 1] == 1
  }

  private func damage(at place: Int, _ reason: String) -> HistoryError {
    HistoryError(
      line: 1, column: 1,
      message: "this binary file of dbcop's is damaged at byte \(place): \(reason)",
      fix: "copy it again; it may be cut off")
  }
}
