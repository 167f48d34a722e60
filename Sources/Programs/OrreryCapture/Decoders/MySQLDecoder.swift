/// The protocol of MySQL and MariaDB; packets of the server with consecutive sequence numbers are one reply.
struct MySQLDecoder: WireDecoder {
  /// Its types have 0x8000 if they are unsigned, and last until they are sent anew.
  private final class Statement {
    let text: String
    var parameterCount: Int
    var parameters: [Int] = []
    var columns: [Int] = []
    /// The parameters that have been sent ahead of the next execution.
    var long: Set<Int> = []

    /// The marks are the best guess until the server has counted the parameters.
    init(_ text: ArraySlice<UInt8>) {
      (self.text, parameterCount) = (text.printable, text.count { $0 == UInt8(ascii: "?") })
    }
  }

  private static let (query, prepare, execute, fetch): (Int, Int, Int, Int) = (3, 0x16, 0x17, 0x1c)
  private static let (ssl, queryAttributes): (Int, Int) = (1 << 11, 1 << 27)
  /// MariaDB's ID for the statement that was prepared last.
  private static let latest: Int = 0xffff_ffff
  private static let mostValues: Int = 16

  /// Those that both ends have; nil before the greeting.
  private var capabilities: Int?
  private var hasLoggedIn: Bool = false
  private var isEncrypted: Bool = false
  private var statements: [Int: Statement] = [:]
  private var open: ArraySlice<(command: Int, statement: Statement?)> = []

  /// Whether some bytes begin with the greeting of protocol version 10.
  static func greets(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    guard case (let sequence, var body)? = cursor.mysqlPacket() else { return false }
    return sequence == 0 && body.littleEndian(1) == 10 && body.letter?.isNumber == true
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
    return Decoded("login", as: .handshake)
  }

  private mutating func command(_ body: inout ByteCursor) -> Decoded? {
    guard let code = body.littleEndian(1) else { return nil }
    let id: Int? = (0x17...0x1a).contains(code) || code == Self.fetch ? body.littleEndian(4) : nil
    if code == Self.prepare { statements[Self.latest] = Statement(body.rest) }
    let statement: Statement? = statements[id ?? Self.latest]
    let name: String = statement?.text ?? "statement \(id ?? 0)"
    if ![0x01, 0x18, 0x19].contains(code) { open.append((code, statement)) }
    switch code {
    case 0x01: return Decoded("QUIT", as: .oneWay)
    case 0x02: return Decoded("USE \(body.rest.printable)", as: .handshake)
    // MySQL 8 puts the counts of query attributes first.
    case Self.query: return Decoded(body.rest.drop { $0 < 2 }.printable)
    case 0x0e: return Decoded("PING")
    case Self.prepare: return Decoded("PREPARE \(name)")
    case Self.execute:
      return Decoded(
        statement.map { name.with(parameters(of: $0, in: &body)) } ?? "EXECUTE \(name)")
    case 0x18:
      statement?.long.insert(body.littleEndian(2) ?? 0)
      return Decoded("a long parameter, \(Decoded(opaque: body.rest).text)", as: .oneWay)
    case 0x19: return Decoded("CLOSE \(name)", as: .oneWay)
    case 0x1a: return Decoded("RESET \(name)")
    case Self.fetch: return Decoded("FETCH from \(name)")
    default: return Decoded("command \(code)")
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
    return statement.parameters.prefix(shown).enumerated().map { place, type in
      statement.long.contains(place)
        ? "..." : nulls.hasBit(place) ? "NULL" : body.mysqlValue(of: type) ?? "?"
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
    let request: (command: Int, statement: Statement?)? = numbered == 1 ? open.popFirst() : nil
    if let error = (others.last ?? first).mysqlError { return Decoded(error, isError: true) }
    guard numbered == 1 else { return Decoded("OK", as: .handshake) }
    let statement: Statement? = request?.command == Self.query ? nil : request?.statement
    if request?.command == Self.fetch {
      return Self.rows(([first] + others)[...], 0, of: statement)
    }
    guard let count = first.lengthEncoded(), count >= 0 else { return nil }
    if request?.command == Self.prepare, let id = first.littleEndian(4) {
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

  /// The rows of a prepared statement are binary: a zero, a bitmap of NULLs from its third bit, and values.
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
  fileprivate func hasBit(_ place: Int) -> Bool {
    (dropFirst(place / 8).first ?? 0) >> (place % 8) & 1 == 1
  }
}

extension ByteCursor {
  fileprivate mutating func mysqlPacket() -> (sequence: Int, body: ByteCursor)? {
    guard let size = littleEndian(3), let sequence = littleEndian(1) else { return nil }
    return take(size).map { (sequence, ByteCursor($0)) }
  }

  /// Nil also for the byte that stands for NULL.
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

  fileprivate var mysqlError: String? {
    var body: ByteCursor = self
    guard body.littleEndian(1) == 0xff, let code = body.littleEndian(2) else { return nil }
    return "ERROR \(code): \(body.rest.dropFirst(body.letter == "#" ? 6 : 0).printable)"
  }

  /// The definition of a column ends with its type, its flags, its decimals and a filler.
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

  /// A DATE (10), a TIME (11), or both; the parts at the end are left out if they are zero.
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
