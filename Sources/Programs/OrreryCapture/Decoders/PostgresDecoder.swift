/// Decodes PostgreSQL's protocol.
///
/// An extended query up to its Sync is one request, and everything up to ReadyForQuery is one reply.
struct PostgresDecoder: WireDecoder {
  /// A prepared statement, with the OIDs of its types: those that the client has declared, until the server describes
  /// the statement.
  private final class Statement {
    let text: String
    let meaning: RequestMeaning
    var parameters: [Int] = []
    var columns: [Int] = []

    init(_ text: String, meaning: RequestMeaning = .unknown) {
      (self.text, self.meaning) = (text, meaning)
    }
  }

  /// One execution of a statement within an extended query.
  private struct Execution {
    let statement: String
    let meaning: RequestMeaning
    /// The operation if that is not the statement's verb.
    var operation: String?
    /// Returns the statement with its values, whose types may be described only later on the connection.
    let text: () -> String
  }

  /// A bound statement, with the format in which each of its columns is returned: 0 for text, 1 for binary.
  private typealias Portal = (statement: Statement, formats: [Int])

  private var statements: [String: Statement] = [:]
  private var portals: [String: Portal] = [:]
  /// The Describe, Execute, Query and Sync messages that the server has yet to finish.
  private var open: ArraySlice<(type: Character, portal: Portal?)> = []
  private var hasStarted: Bool = false
  private var isCopying: Bool = false

  /// Whether some bytes begin with a startup message, or with a request for encryption or cancellation.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    return (8...10_000).contains(cursor.bigEndian(4) ?? 0)
      && [3, 1_234].contains(cursor.bigEndian(2))
  }

  /// Sums up a live request, which may be cut short; nil unless it is a handshake or has the text of a statement.
  static func summary(startOf request: ArraySlice<UInt8>) -> RequestSummary? {
    var cursor: ByteCursor = ByteCursor(request)
    if begins(request), cursor.bigEndian(4) == request.count { return .handshake }
    cursor = ByteCursor(request)
    var statements: [RequestSummary] = []
    var (executes, hasEnded): (Bool, Bool) = (false, false)
    while case (let type, var body)? = cursor.startOfPostgresMessage(), "pPQBEDCHS".contains(type) {
      if type == "p" { return .handshake }
      // The name of a statement precedes its text.
      if type == "Q" || type == "P" && body.take(until: 0) != nil,
        let statement = SQLMeaning.summary(of: body.rest.prefix { $0 != 0 })
      {
        statements.append(statement)
      }
      executes = executes || "QBE".contains(type)
      hasEnded = "HS".contains(type)
    }
    guard let summary = RequestSummary(together: statements) else { return nil }
    return hasEnded && !executes ? RequestSummary(family: "PREPARE", meaning: .upkeep) : summary
  }

  /// The first error among the messages at the start of a live reply.
  static func error(startOf reply: ArraySlice<UInt8>) -> ReplyError? {
    var cursor: ByteCursor = ByteCursor(reply)
    while case (let type, var body)? = cursor.startOfPostgresMessage() {
      guard type == "E", body.letter == "S" else { continue }
      // Without a whole code, the rest of the error is yet to come.
      let fields: [Character: Substring] = fields(in: &body)
      return fields["C"].map(error(withCode:))
    }
    return nil
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    if isRequest, Self.begins(cursor.rest) {
      guard let size = cursor.bigEndian(4), let body = cursor.take(size - 4) else { return nil }
      if body.first == 0 { return Decoded("startup", as: .handshake, operation: "startup") }
      return size == 8
        ? Decoded("encryption request", as: .handshake)
        : Decoded("cancel", as: .oneWay, operation: "cancel", meaning: .upkeep)
    }
    guard !isRequest else { return request(from: &cursor) }
    if !hasStarted, let letter = cursor.letter, "SNG".contains(letter), cursor.take(1) != nil {
      hasStarted = letter != "N"
      return Decoded(hasStarted ? "accepted" : "declined", as: .handshake)
    }
    hasStarted = true
    return reply(from: &cursor)
  }

  private mutating func request(from cursor: inout ByteCursor) -> Decoded? {
    // A client may bind a statement in the request that has it described, so the texts have to wait.
    var executed: [Execution] = []
    var prepared: [String] = []
    while case (let type, var body)? = cursor.postgresMessage() {
      switch type {
      case "P":
        guard let name = body.string(), let sql = body.take(until: 0) else { return nil }
        let text: String = sql.printable
        statements[name] = Statement(text, meaning: SQLMeaning.meaning(of: sql))
        statements[name]?.parameters = body.postgresNumbers(of: 4)
        prepared.append(text)
      case "B":
        guard let execution = bind(from: &body) else { return nil }
        executed.append(execution)
      case "D", "E":
        let isStatement: Bool = type == "D" && body.take(1)?.first == UInt8(ascii: "S")
        let name: String = body.string() ?? ""
        let portal: Portal? = isStatement ? statements[name].map { ($0, []) } : portals[name]
        open.append((type, portal))
        if type == "E", executed.isEmpty, let text = portal?.statement.text {
          executed.append(
            Execution(statement: text, meaning: RequestMeaning(.reads), operation: "FETCH") {
              "FETCH from \(text)"
            })
        }
      case "C", "H": break
      case "S": open.append((type, nil))
      default: return request(type, with: &body, before: &cursor)
      }
      // A request whose preparation has failed may never get its Sync.
      guard type == "S" || cursor.rest.isEmpty else { continue }
      return Self.extendedQuery(executing: executed, preparing: prepared)
    }
    return nil
  }

  /// The request for an extended query.
  ///
  /// It shows what is executed, or else what is only prepared.
  private static func extendedQuery(executing executed: [Execution], preparing prepared: [String])
    -> Decoded
  {
    let preparation: String =
      prepared.isEmpty ? "sync" : prepared.map { "PREPARE \($0)" }.joined(separator: "; ")
    guard let first = executed.first else {
      return Decoded(
        preparation, about: prepared.first, operation: prepared.isEmpty ? "sync" : "PREPARE",
        meaning: .upkeep)
    }
    var decoded: Decoded = Decoded(
      preparation, about: first.statement, operation: first.operation,
      meaning: executed.reduce(.upkeep) { $0.followed(by: $1.meaning) })
    decoded.revision = { executed.map { $0.text() }.joined(separator: "; ") }
    return decoded
  }

  /// Decodes a client's message that is no part of an extended query, such as a simple query or a password.
  private mutating func request(
    _ type: Character, with body: inout ByteCursor, before cursor: inout ByteCursor
  ) -> Decoded? {
    switch type {
    case "Q":
      open.append((type, (Statement(""), [])))
      return body.take(until: 0).map { sql in
        let text: String = sql.printable
        return Decoded(text, about: text, meaning: SQLMeaning.meaning(of: sql))
      }
    case "p": return Decoded("password", as: .handshake)
    case "X": return Decoded("terminate", as: .oneWay, operation: "terminate", meaning: .upkeep)
    case "d": return Decoded("COPY data, \(Decoded(opaque: body.rest).text)", as: .oneWay)
    case "c", "f":
      if cursor.letter == "S", cursor.postgresMessage() != nil { open.append(("S", nil)) }
      return Decoded("end of COPY")
    default: return nil
    }
  }

  /// Reads a Bind message, records its portal, and returns the execution that it prepares.
  private mutating func bind(from body: inout ByteCursor) -> Execution? {
    guard let portal = body.string(), let name = body.string() else { return nil }
    let statement: Statement = statements[name] ?? Statement("EXECUTE \(name)")
    let formats: [Int] = body.postgresNumbers(of: 2)
    let values: [ArraySlice<UInt8>?] = body.postgresValues()
    portals[portal] = (statement, body.postgresNumbers(of: 2))
    return Execution(statement: statement.text, meaning: statement.meaning) {
      statement.text.with(PostgresValue.texts(values, of: statement.parameters, in: formats))
    }
  }

  private mutating func reply(from cursor: inout ByteCursor) -> Decoded? {
    var (parts, rows): ([String], ResultRows) = ([], ResultRows())
    var (isFirst, error): (Bool, ReplyError?) = (true, nil)
    while case (let type, var body)? = cursor.postgresMessage() {
      switch type {
      // After any other code the server waits for a password.
      case "R" where ![0, 12].contains(body.bigEndian(4)):
        return Decoded("authenticate", as: .handshake)
      case "A" where isFirst:
        return Self.notification(in: body)
      case "G", "H", "W":
        isCopying = type != "G"
        // The server ignores the Sync of a COPY FROM, and the client sends another after the data.
        if !isCopying, open.first?.type == "E" { open = open.dropFirst(2) }
        return Decoded("start of COPY")
      case "d": return Decoded(Self.words(forCopied: body.rest), as: .oneWay)
      case "D":
        let portal: Portal? = open.first?.portal
        let (types, formats) = (portal?.statement.columns ?? [], portal?.formats ?? [])
        rows.add(PostgresValue.texts(body.postgresValues(), of: types, in: formats))
      // PortalSuspended ends an Execute that has reached its limit of rows.
      case "C", "s":
        let tag: String = body.string() ?? "SELECT"
        parts.append(rows.count > 0 || tag.hasPrefix("SELECT") ? rows.text : tag)
        rows = ResultRows()
      case "E":
        let fields: [Character: Substring] = Self.fields(in: &body)
        parts.append("\(fields["S"] ?? "ERROR") \(fields["C"] ?? ""): \(fields["M"] ?? "")")
        error = error ?? Self.error(withCode: fields["C"] ?? "")
      default: break
      }
      follow(type, with: body)
      isFirst = false
      // A fatal error is the last thing on its connection.
      guard type == "Z" || cursor.rest.isEmpty else { continue }
      defer { isCopying = false }
      let text: String = parts.isEmpty ? "ready" : parts.joined(separator: "; ")
      return Decoded(text, as: isCopying ? .oneWay : .ordinary, error: error)
    }
    return nil
  }

  /// Records the types that a server's message describes, and removes from `open` the client's messages that it
  /// finishes.
  private mutating func follow(_ type: Character, with body: ByteCursor) {
    var body: ByteCursor = body
    guard let first = open.first else { return }
    if type == "t" { first.portal?.statement.parameters = body.postgresNumbers(of: 4) }
    if type == "T" {
      // A name, a table and a column come before the type; a size, a modifier and a format after it.
      first.portal?.statement.columns = (0..<min(body.bigEndian(2) ?? 0, PostgresValue.most)).map {
        _ in
        defer { _ = body.take(8) }
        return body.string().flatMap { _ in body.take(6) }.flatMap { _ in body.bigEndian(4) } ?? 0
      }
    }
    if first.type == "D" && "Tn".contains(type) || first.type == "E" && "CsI".contains(type) {
      open.removeFirst()
    }
    // After an error the server skips all up to the next Sync.
    if type == "Z" { open = open.drop { !"SQ".contains($0.type) }.dropFirst() }
  }

  /// The text for a server's CopyData message.
  ///
  /// In streaming replication, the WAL follows a type byte and three numbers of eight bytes.
  private static func words(forCopied bytes: ArraySlice<UInt8>) -> String {
    guard !bytes.prefix(9).isText else { return "COPY data, \(Decoded(opaque: bytes).text)" }
    if bytes.first == UInt8(ascii: "k"), bytes.count == 18 { return "keep-alive" }
    return bytes.first == UInt8(ascii: "w") && bytes.count >= 25
      ? "\(bytes.count - 25) bytes of WAL" : "COPY data, \(bytes.count) bytes"
  }

  /// A notification has the ID of the notifying process, and then the channel.
  private static func notification(in message: ByteCursor) -> Decoded {
    var body: ByteCursor = message
    let channel: String? = body.take(4).flatMap { _ in body.string() }
    return Decoded("NOTIFY \(channel ?? "")", as: .oneWay, operation: "NOTIFY", key: channel)
  }

  /// The fields of an ErrorResponse by their types.
  private static func fields(in body: inout ByteCursor) -> [Character: Substring] {
    var fields: [Character: Substring] = [:]
    while let field = body.string(), let type = field.first { fields[type] = field.dropFirst() }
    return fields
  }

  private static func error(withCode code: Substring) -> ReplyError {
    ReplyError("SQLSTATE \(code)", sqlState: String(code))
  }
}

extension ByteCursor {
  fileprivate mutating func postgresMessage() -> (type: Character, body: ByteCursor)? {
    guard let type = letter, type.isASCII, type.isLetter || type.isNumber, take(1) != nil,
      let size = bigEndian(4)
    else { return nil }
    return take(size - 4).map { (type, ByteCursor($0)) }
  }

  /// Takes as much of a message as there is.
  ///
  /// Nothing says that the bytes are of this protocol, so a length must be below 16 MiB, which that of a text is not.
  fileprivate mutating func startOfPostgresMessage() -> (type: Character, body: ByteCursor)? {
    guard rest.dropFirst().first == 0, let type = letter, take(1) != nil, let size = bigEndian(4)
    else { return nil }
    return take(min(size - 4, rest.count)).map { (type, ByteCursor($0)) }
  }

  /// Reads a 16-bit count, and then that many numbers of `size` bytes each.
  fileprivate mutating func postgresNumbers(of size: Int) -> [Int] {
    (0..<min(bigEndian(2) ?? 0, rest.count)).compactMap { _ in bigEndian(size) }
  }

  /// Reads a list of parameter or column values, in which nil stands for NULL.
  fileprivate mutating func postgresValues() -> [ArraySlice<UInt8>?] {
    (0..<min(bigEndian(2) ?? 0, rest.count)).map { _ in signed(4).flatMap { take($0) } }
  }
}
