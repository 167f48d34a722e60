import OrreryBase

/// Decodes the protocol of MySQL and MariaDB; the server's packets with consecutive sequence numbers form one reply.
struct MySQLDecoder: WireDecoder {
  /// A prepared statement, with the types that were last sent for its parameters and columns; 0x8000 marks an unsigned
  /// type.
  private final class Statement {
    let text: String
    let meaning: RequestMeaning
    var parameterCount: Int
    var parameters: [Int] = []
    var columns: [Int] = []
    /// The indices of the parameters whose values were sent in packets of their own, ahead of the next execution.
    var long: Set<Int> = []

    /// Takes the statement's text, and counts its question marks as parameters until the server gives the true count.
    init(_ text: ArraySlice<UInt8>) {
      (self.text, parameterCount) = (text.printable, text.count { $0 == UInt8(ascii: "?") })
      meaning = SQLMeaning.meaning(of: text)
    }
  }

  /// The first byte of a client's packet, which says what the packet asks for.
  private enum Command: Int {
    case quit = 0x01
    case useDatabase = 0x02
    case query = 0x03
    case ping = 0x0e
    case prepare = 0x16
    case execute = 0x17
    case sendLongData = 0x18
    case close = 0x19
    case reset = 0x1a
    case fetch = 0x1c

    /// Whether the ID of a prepared statement follows.
    var namesStatement: Bool { [.execute, .sendLongData, .close, .reset, .fetch].contains(self) }
    var isAnswered: Bool { ![.quit, .sendLongData, .close].contains(self) }
  }

  /// The capability flag by which a client asks for TLS.
  private static let ssl: Int = 1 << 11
  /// The capability flags by which a client asks for compression with zlib and with Zstandard.
  private static let compression: Int = 1 << 5 | 1 << 26
  /// The capability flag by which parameters come with a count and names.
  private static let queryAttributes: Int = 1 << 27
  /// MariaDB's ID for the statement that was prepared last.
  private static let latest: Int = 0xffff_ffff
  /// How many parameters or columns are shown; more would seldom fit into a message's text.
  private static let mostValues: Int = 16
  /// The size of an error's mark, code and SQLSTATE, which its text follows.
  private static let shortestError: Int = 9

  /// The capability flags of the server, and after the login those that both ends have; nil before the server's
  /// greeting.
  private var capabilities: Int?
  private var hasLoggedIn: Bool = false
  private var isEncrypted: Bool = false
  private var statements: [Int: Statement] = [:]
  private var open: ArraySlice<(command: Command?, statement: Statement?)> = []

  /// Whether some bytes begin with the greeting of protocol version 10.
  static func greets(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    guard case (let sequence, var body)? = cursor.mysqlPacket() else { return false }
    return sequence == 0 && body.littleEndian(1) == 10 && body.letter?.isNumber == true
  }

  /// Sums up a live request, which may be cut short; nil unless it is one packet with a ping or a statement's text.
  static func summary(startOf request: ArraySlice<UInt8>) -> RequestSummary? {
    var cursor: ByteCursor = ByteCursor(request)
    guard let size = cursor.littleEndian(3), cursor.littleEndian(1) == 0, size >= cursor.rest.count,
      let command = cursor.littleEndian(1).flatMap(Command.init)
    else { return nil }
    if command == .ping, size == 1 { return RequestSummary(family: "PING", meaning: .upkeep) }
    guard command == .query || command == .prepare,
      let summary = SQLMeaning.summary(of: cursor.rest),
      summary.verb != nil
    else { return nil }
    return command == .query ? summary : RequestSummary(family: "PREPARE", meaning: .upkeep)
  }

  /// The error of a live reply that is one packet.
  static func error(startOf reply: ArraySlice<UInt8>) -> ReplyError? {
    var cursor: ByteCursor = ByteCursor(reply)
    guard let body = cursor.mysqlPacket()?.body, cursor.rest.isEmpty,
      body.rest.count > shortestError
    else { return nil }
    return body.mysqlError?.error
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    // As a packet, a ClientHello would be a login of over 64 KiB.
    if isRequest, !hasLoggedIn, cursor.rest.starts(with: [22, 3]),
      cursor.rest.dropFirst(2).first != 0
    {
      isEncrypted = true
    }
    guard !isEncrypted, case (let sequence, var body)? = cursor.mysqlPacket() else { return nil }
    guard isRequest else {
      guard capabilities == nil else { return reply(body, numbered: sequence, before: &cursor) }
      _ = (body.string(), body.take(13))
      let (low, _, high) = (body.littleEndian(2), body.take(3), body.littleEndian(2))
      capabilities = (low ?? 0) | (high ?? 0) << 16
      return Decoded("greeting", as: .oneWay)
    }
    // Only a command begins a sequence.
    guard sequence != 0 else { return command(&body) }
    guard !hasLoggedIn else { return Decoded("login", as: .handshake) }
    let (size, flags): (Int, Int) = (body.rest.count, body.littleEndian(4) ?? 0)
    guard size != 32 || flags & Self.ssl == 0 else {
      return Decoded("encryption request", as: .handshake, call: Decoded.noCall)
    }
    (hasLoggedIn, capabilities) = (true, capabilities.map { $0 & flags })
    var login: Decoded = Decoded("login", as: .handshake)
    login.hasUnreadContent = (capabilities ?? flags) & Self.compression != 0
    return login
  }

  private mutating func command(_ body: inout ByteCursor) -> Decoded? {
    guard let code = body.littleEndian(1) else { return nil }
    let command: Command? = Command(rawValue: code)
    let id: Int? = command?.namesStatement == true ? body.littleEndian(4) : nil
    if command == .prepare { statements[Self.latest] = Statement(body.rest) }
    let statement: Statement? = statements[id ?? Self.latest]
    let sql: String? = statement?.text
    let name: String = sql ?? "statement \(id ?? 0)"
    if command?.isAnswered ?? true { open.append((command, statement)) }
    switch command {
    case .quit: return Decoded("QUIT", as: .oneWay, operation: "QUIT", meaning: .upkeep)
    case .useDatabase:
      let database: String = body.rest.printable
      return Decoded("USE \(database)", as: .handshake, operation: "USE", key: database)
    case .query:
      // MySQL 8 puts the counts of query attributes first.
      let query: String = body.rest.drop { $0 < 2 }.printable
      return Decoded(query, about: query, meaning: SQLMeaning.meaning(of: body.rest))
    case .ping: return Decoded("PING", operation: "PING", meaning: .upkeep)
    case .prepare:
      return Decoded("PREPARE \(name)", about: sql, operation: "PREPARE", meaning: .upkeep)
    case .execute:
      guard let statement else { return Decoded("EXECUTE \(name)", operation: "EXECUTE") }
      return Decoded(
        name.with(parameters(of: statement, in: &body)), about: sql, meaning: statement.meaning)
    case .sendLongData:
      statement?.long.insert(body.littleEndian(2) ?? 0)
      return Decoded(
        "a long parameter, \(Decoded(opaque: body.rest).text)", as: .oneWay, meaning: .upkeep)
    case .close: return Decoded("CLOSE \(name)", as: .oneWay, operation: "CLOSE", meaning: .upkeep)
    case .reset: return Decoded("RESET \(name)", about: sql, operation: "RESET", meaning: .upkeep)
    case .fetch:
      return Decoded(
        "FETCH from \(name)", about: sql, operation: "FETCH", meaning: RequestMeaning(.reads))
    case nil: return Decoded("command \(code)")
    }
  }

  private func parameters(of statement: Statement, in body: inout ByteCursor) -> [String] {
    defer { statement.long = [] }
    // With query attributes, a count comes first, and a name follows each type.
    let hasNames: Bool = (capabilities ?? 0) & Self.queryAttributes != 0
    guard statement.parameterCount > 0, body.take(5) != nil,
      let count = hasNames ? body.lengthEncoded() : statement.parameterCount,
      (0...0xffff).contains(count), let nulls = body.take((count + 7) / 8)
    else { return [] }
    if body.littleEndian(1) == 1 {
      statement.parameters = (0..<count).compactMap { _ in
        defer { if hasNames { _ = body.mysqlBytes() } }
        return body.littleEndian(2)
      }
    }
    let shown: Int = min(statement.parameterCount, Self.mostValues)
    return statement.parameters.prefix(shown).enumerated().map { index, type in
      statement.long.contains(index)
        ? "..." : nulls.hasBit(index) ? "NULL" : body.mysqlValue(of: type) ?? "?"
    }
  }

  private mutating func reply(_ head: ByteCursor, numbered: Int, before cursor: inout ByteCursor)
    -> Decoded?
  {
    var (first, sequence): (ByteCursor, Int) = (head, numbered)
    var (ahead, others): (ByteCursor, [ByteCursor]) = (cursor, [])
    while let (number, body) = ahead.mysqlPacket(), number == (sequence + 1) % 256,
      // After a wrap-around the next reply continues the sequence.
      number != 1 || others.last?.endsRows != true
    {
      (cursor, sequence) = (ahead, number)
      others.append(body)
    }
    let request: (command: Command?, statement: Statement?)? = numbered == 1 ? open.popFirst() : nil
    if let (text, error) = (others.last ?? first).mysqlError { return Decoded(text, error: error) }
    guard numbered == 1 else { return Decoded("OK", as: .handshake) }
    let statement: Statement? = request?.command == .query ? nil : request?.statement
    if request?.command == .fetch {
      return Self.rows(([first] + others)[...], 0, of: statement)
    }
    guard let count = first.lengthEncoded(), count >= 0 else { return nil }
    if request?.command == .prepare, let id = first.littleEndian(4) {
      let columns: Int = first.littleEndian(2) ?? 0
      statement?.parameterCount = first.littleEndian(2) ?? 0
      statement?.columns = others.filter { !$0.endsRows }.suffix(columns).map(\.mysqlColumnType)
      statements[id] = statement
      return Decoded("statement \(id)")
    }
    guard count > 0 else {
      let rows: Int = first.lengthEncoded() ?? 0
      return Decoded(rows > 0 ? "OK, \(rows) row\(rows == 1 ? "" : "s") affected" : "OK")
    }
    // MariaDB says by a zero that the columns are those that the client knows.
    let described: Int = first.rest.first == 0 ? 0 : count
    if described > 0 { statement?.columns = others.prefix(count).map(\.mysqlColumnType) }
    let rest: ArraySlice<ByteCursor> = others.dropFirst(described)
    // Unless the client has declined it, a short EOF packet comes before the rows.
    let hasMark: Bool = rest.first.map { $0.endsRows && $0.rest.count <= 5 } ?? false
    return Self.rows(rest.dropFirst(hasMark ? 1 : 0), count, of: statement)
  }

  /// The reply for the rows of a result.
  ///
  /// The rows of a prepared statement are binary: a zero byte, a bitmap of NULLs that begins at its third bit, and the
  /// values.
  private static func rows(
    _ packets: ArraySlice<ByteCursor>, _ count: Int, of statement: Statement?
  )
    -> Decoded
  {
    var rows: ResultRows = ResultRows()
    for var row in packets.prefix(while: { !$0.endsRows }) {
      guard let columns = statement?.columns else {
        rows.add((0..<min(count, mostValues)).map { _ in row.mysqlBytes()?.printable ?? "NULL" })
        continue
      }
      let nulls: ArraySlice<UInt8> = row.take(1 + (columns.count + 9) / 8)?.dropFirst() ?? []
      rows.add(
        columns.prefix(mostValues).enumerated().map {
          nulls.hasBit($0 + 2) ? "NULL" : row.mysqlValue(of: $1) ?? "?"
        })
    }
    return Decoded(rows.text)
  }
}

extension ArraySlice<UInt8> {
  fileprivate func hasBit(_ index: Int) -> Bool {
    (dropFirst(index / 8).first ?? 0) >> (index % 8) & 1 == 1
  }
}

extension ByteCursor {
  fileprivate mutating func mysqlPacket() -> (sequence: Int, body: ByteCursor)? {
    guard let size = littleEndian(3), let sequence = littleEndian(1) else { return nil }
    return take(size).map { (sequence, ByteCursor($0)) }
  }

  /// Reads a length-encoded integer; nil if it is missing, or is the byte that stands for NULL.
  fileprivate mutating func lengthEncoded() -> Int? {
    switch littleEndian(1) {
    case 0xfb: nil
    case 0xfc: littleEndian(2)
    case 0xfd: littleEndian(3)
    case 0xfe: littleEndian(8)
    case let number: number
    }
  }

  fileprivate mutating func mysqlBytes() -> ArraySlice<UInt8>? {
    lengthEncoded().flatMap { take($0) }
  }

  fileprivate var endsRows: Bool { rest.first == 0xfe && rest.count < 0xff_ffff }

  fileprivate var mysqlError: (text: String, error: ReplyError)? {
    var body: ByteCursor = self
    guard body.littleEndian(1) == 0xff, let code = body.littleEndian(2) else { return nil }
    let state: ArraySlice<UInt8> = body.rest.prefix(body.letter == "#" ? 6 : 0)
    return (
      "ERROR \(code): \(body.rest.dropFirst(state.count).printable)",
      ReplyError("MySQL error \(code)", sqlState: state.dropFirst().printable)
    )
  }

  /// The type in a column definition, with 0x8000 added if it is unsigned.
  ///
  /// A definition ends with its type, flags, decimals and a filler.
  fileprivate var mysqlColumnType: Int {
    var end: ByteCursor = ByteCursor(rest.suffix(6))
    return (end.littleEndian(1) ?? 0) | ((end.littleEndian(2) ?? 0) & 0x20) << 10
  }

  fileprivate mutating func mysqlValue(of type: Int) -> String? {
    // The sizes of the first types: TINY, SHORT, LONG, LONGLONG, INT24 and YEAR are integers.
    let size: Int = [0, 1, 2, 4, 0, 0, 0, 0, 8, 4, 0, 0, 0, 2].at(type & 0xff) ?? 0
    switch type & 0xff {
    case 4: return littleEndian(4).map { "\(Float(bitPattern: UInt32($0)))" }
    case 5: return littleEndian(8).map { "\(Double(bitPattern: UInt64(truncatingIfNeeded: $0)))" }
    case 6: return "NULL"
    case 7, 10, 11, 12: return mysqlBytes().map { Self.mysqlTime($0, of: type & 0xff) }
    case _ where size == 0: return mysqlBytes()?.printable
    case _ where type >= 0x8000: return littleEndian(size).map { "\(UInt(bitPattern: $0))" }
    default: return signed(size, isBigEndian: false).map { "\($0)" }
    }
  }

  /// Formats a binary DATE (type 10), TIME (type 11) or DATETIME; the encoding leaves out trailing parts that are zero.
  private static func mysqlTime(_ bytes: ArraySlice<UInt8>, of type: Int) -> String {
    var cursor: ByteCursor = ByteCursor(bytes)
    let sizes: [Int] = (type == 11 ? [0, 1, 4] : [2, 1, 1]) + [1, 1, 1, 4]
    let parts: [Int] = sizes.map { cursor.littleEndian($0) ?? 0 }
    let hours: Int = parts[3] + (type == 11 ? 24 * parts[2] : 0)
    let time: String = String(
      seconds: 3_600 * hours + 60 * parts[4] + parts[5], microseconds: parts[6])
    guard type != 11 else { return (parts[1] == 0 ? "" : "-") + time }
    return parts.prefix(3).map { String($0, width: 2) }.joined(separator: "-")
      + (type == 10 ? "" : " " + time)
  }
}
