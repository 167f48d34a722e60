/// Reads dbcop's JSON: an array of sessions, by itself or as `"data"` beside the parameters of the test.
///
/// A session is an array of `{"events": […], "committed": true}`. An event is
/// `{"Write": {"variable": 0, "version": 1}}`, the same with `"Read"`, or `["w", 0, 1]`. The first version
/// wrote `{"write": true, "variable": 0, "value": 1, "success": true}`, and `"success"` for `"committed"`.
struct DbcopJSONReader {
  private let source: SourceText
  /// Whether the variables so far are names; dbcop has either those or numbers.
  private var hasNames: Bool?

  /// Whether a text begins with an object, or with arrays in an array; dbcop's own notation does neither.
  static func recognizes(_ bytes: [UInt8]) -> Bool {
    var source = SourceText(bytes)
    source.skipComments()
    if source.next == UInt8(ascii: "{") { return true }
    guard source.skip(UInt8(ascii: "[")) else { return false }
    source.skipComments()
    return source.next == UInt8(ascii: "[")
  }

  /// Whether sessions follow the bracket that a source has just passed.
  static func beginsSessions(_ place: SourceText) -> Bool {
    var source = place
    guard source.next == UInt8(ascii: "[") else { return false }
    _ = source.pass { $0.isSpace || "[],".utf8.contains($0) }
    guard source.skip(UInt8(ascii: "{")) else { return false }
    source.skipSpace()
    let rest = source.bytes[source.offset...]
    return ["events", "committed", "success"].contains { rest.starts(with: "\"\($0)\"".utf8) }
  }

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var values = JSONReader(bytes)
    var reader = DbcopJSONReader(source: values.source)
    var history = SessionHistory(sessions: [])
    if let root = try values.next() {
      let data = if case .object = root.form { try reader.field("data", of: root) } else { root }
      for session in try reader.elements(of: data, being: "sessions") {
        var transactions: [SessionHistory.Transaction] = []
        for transaction in try reader.elements(of: session, being: "transactions") {
          transactions.append(try reader.transaction(transaction))
        }
        history.sessions.append(transactions)
      }
    }
    if let extra = try values.next() {
      throw reader.source.error(
        at: extra.offset, message: "a second history begins here", fix: "give each its own file")
    }
    history.readZerosAsInitial()
    return history.file(.dbcop, of: reader.source)
  }

  private mutating func transaction(_ object: JSONValue) throws(HistoryError)
    -> SessionHistory.Transaction
  {
    var events: [DbcopEvent] = []
    for element in try elements(of: field("events", of: object), being: "events") {
      events.append(try event(element))
    }
    let name = object["success"] == nil ? "committed" : "success"
    return SessionHistory.Transaction(
      events, isCommitted: try flag(name, of: object), offset: object.offset)
  }

  private mutating func event(_ element: JSONValue) throws(HistoryError) -> DbcopEvent {
    if case .list(let parts) = element.form, parts.count == 3, let name = parts[0].text,
      name == "r" || name == "w"
    {
      return DbcopEvent(access: try access(isWrite: name == "w", to: parts[1], value: parts[2]))
    }
    if case .object(let entries) = element.form, entries.count == 1,
      let fields = element["Write"] ?? element["Read"]
    {
      return DbcopEvent(
        access: try access(
          isWrite: element["Write"] != nil, to: field("variable", of: fields),
          value: field("version", of: fields)))
    }
    guard element["write"] != nil else {
      throw source.error(
        at: element.offset, message: "this event is neither a read nor a write",
        fix: #"write {"Read": {"variable": 0, "version": 1}}, or the same with "Write""#)
    }
    return DbcopEvent(
      access: try access(
        isWrite: flag("write", of: element), to: field("variable", of: element),
        value: field("value", of: element)), hasSucceeded: try flag("success", of: element))
  }

  private mutating func access(
    isWrite: Bool, to variable: JSONValue, value: JSONValue
  ) throws(HistoryError) -> SessionHistory.Access {
    let (name, version) = (try variable.value(in: source), try value.value(in: source))
    guard name != .none, name.elements == nil else {
      throw source.error(
        at: variable.offset, message: "a variable is a number or a name", fix: "write 0 or \"x\"")
    }
    guard hasNames != (variable.text == nil) else {
      throw source.error(
        at: variable.offset, message: "some variables are numbers and some are names",
        fix: "use only one of the two")
    }
    hasNames = variable.text != nil
    switch version {
    case .integer, .number: break
    case .none where !isWrite: break
    default:
      throw source.error(
        at: value.offset, message: "a version is a number",
        fix: isWrite ? "write 1" : "write 1, or null for the value before the first write")
    }
    return SessionHistory.Access(isWrite: isWrite, variable: name, value: version)
  }

  private func flag(_ name: String, of object: JSONValue) throws(HistoryError) -> Bool {
    _ = try field(name, of: object)
    return try source.flag(name, of: object)
  }

  private func field(_ name: String, of object: JSONValue) throws(HistoryError) -> JSONValue {
    if let field = object[name] { return field }
    throw source.error(
      at: object.offset, message: "an object with \"\(name)\" should be here",
      fix: "add \"\(name)\", as dbcop writes it")
  }

  private func elements(of list: JSONValue, being what: String) throws(HistoryError) -> [JSONValue]
  {
    if case .list(let elements) = list.form { return elements }
    throw source.error(
      at: list.offset, message: "an array of \(what) should be here", fix: "put them into [ ]")
  }
}
