/// What a client of MySQL or MariaDB sends; the parameters of a prepared statement are not decoded.
struct MySQLRequests: WireDecoder {
  mutating func next(from cursor: inout ByteCursor) -> Decoded? {
    guard case (let sequence, var body)? = cursor.mysqlPacket() else { return nil }
    // Only a command begins a sequence.
    guard sequence == 0 else { return Decoded("login", as: .handshake) }
    switch body.littleEndian(1) {
    case 0x01: return Decoded("QUIT", as: .oneWay)
    case 0x02: return Decoded("USE \(body.rest.printable)", as: .handshake)
    // MySQL 8 puts the counts of query attributes first.
    case 0x03: return Decoded(body.rest.drop { $0 < 2 }.printable)
    case 0x0e: return Decoded("PING")
    case 0x16: return Decoded("PREPARE \(body.rest.printable)")
    case 0x17: return body.littleEndian(4).map { Decoded("EXECUTE statement \($0)") }
    case 0x18: return Decoded("a long parameter", as: .oneWay)
    case 0x19: return body.littleEndian(4).map { Decoded("CLOSE statement \($0)", as: .oneWay) }
    case let code: return code.map { Decoded("command \($0)") }
    }
  }
}

/// What the server sends; packets with consecutive sequence numbers are one reply.
struct MySQLReplies: WireDecoder {
  private var hasGreeted: Bool = false

  /// Whether some bytes begin with the greeting of protocol version 10.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    guard case (let sequence, var body)? = cursor.mysqlPacket() else { return false }
    return sequence == 0 && body.littleEndian(1) == 10 && body.letter?.isNumber == true
  }

  mutating func next(from cursor: inout ByteCursor) -> Decoded? {
    guard var (sequence, first) = cursor.mysqlPacket() else { return nil }
    guard hasGreeted else {
      hasGreeted = true
      return Decoded("greeting", as: .oneWay)
    }
    let isLogin: Bool = sequence != 1
    var (ahead, others): (ByteCursor, [ByteCursor]) = (cursor, [])
    while let (number, body) = ahead.mysqlPacket(), number == (sequence + 1) % 256,
      // After a wrap-around the next reply continues the sequence.
      number != 1 || others.last?.endsRows != true
    {
      (cursor, sequence) = (ahead, number)
      others.append(body)
    }
    if let error = (others.last ?? first).mysqlError { return Decoded(error, isError: true) }
    guard !isLogin else { return Decoded("OK", as: .handshake) }
    guard let columns = first.lengthEncoded() else { return nil }
    guard columns > 0 else {
      guard others.isEmpty else { return first.littleEndian(4).map { Decoded("statement \($0)") } }
      let count: Int = first.lengthEncoded() ?? 0
      return Decoded(count > 0 ? "OK, \(count) row\(count == 1 ? "" : "s") affected" : "OK")
    }
    var rows: ResultRows = ResultRows()
    for var row in others.dropFirst(columns) where !row.endsRows {
      rows.add(row.mysqlValues(count: columns))
    }
    return Decoded(rows.text)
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

  fileprivate var endsRows: Bool { rest.first == 0xfe && rest.count < 0xff_ffff }

  fileprivate var mysqlError: String? {
    var body: ByteCursor = self
    guard body.littleEndian(1) == 0xff, let code = body.littleEndian(2) else { return nil }
    return "ERROR \(code): \(body.rest.dropFirst(body.letter == "#" ? 6 : 0).printable)"
  }

  /// The row of a prepared statement is binary, and does not come out even as text.
  fileprivate mutating func mysqlValues(count: Int) -> [String] {
    let size: Int = rest.count
    let values: [String] = (0..<min(count, size)).map { _ in
      lengthEncoded().flatMap { take($0) }?.printable ?? "NULL"
    }
    return rest.isEmpty ? values : ["\(size) bytes"]
  }
}
