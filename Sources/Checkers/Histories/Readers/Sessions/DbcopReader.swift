import Determinism

/// Reads sessions of transactions in the notation of dbcop.
///
/// ```text
/// // a session, then another
/// [x:=1 y==?] [x==1]!
/// ---
/// [x==1 y:=2]
/// ```
///
/// `:=` writes, `==` reads, `?` is the value before the first write, and `!` marks a transaction
/// that did not commit. A read of a 0 that no committed transaction wrote reads the value before the
/// first write.
struct DbcopReader {
  private var source: SourceText
  private var history = SessionHistory(sessions: [[]])

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = DbcopReader(source: SourceText(bytes))
    try file.readSessions()
    file.history.readZerosAsInitial()
    return file.history.file(.dbcop, of: file.source)
  }

  private mutating func readSessions() throws(HistoryError) {
    while true {
      source.skipComments()
      switch source.next {
      case nil: return
      case UInt8(ascii: "["):
        history.sessions[history.sessions.count - 1].append(try transaction())
      case UInt8(ascii: "-"):
        _ = source.take { $0 == UInt8(ascii: "-") }
        history.sessions.append([])
      default:
        throw source.error(
          at: source.offset, message: "a transaction should begin here",
          fix: "write [x:=1 y==2], --- between sessions, or // before a comment")
      }
    }
  }

  private mutating func transaction() throws(HistoryError) -> SessionHistory.Transaction {
    let start = source.offset
    source.offset += 1
    var accesses: [SessionHistory.Access] = []
    source.skipSpace()
    while !source.skip(UInt8(ascii: "]")) {
      guard source.next != nil else {
        throw source.error(at: start, message: "this [ is never closed", fix: "add the missing ]")
      }
      accesses.append(try access())
      source.skipSpace()
    }
    return SessionHistory.Transaction(
      accesses: accesses, isCommitted: !source.skip(UInt8(ascii: "!")), offset: start)
  }

  private mutating func access() throws(HistoryError) -> SessionHistory.Access {
    let variable = source.take { $0.belongsToVariable }
    guard !variable.isEmpty else {
      throw source.error(
        at: source.offset, message: "the name of a variable should be here",
        fix: "write x:=1 or x==1")
    }
    let operation = source.offset
    let isWrite = source.next == UInt8(ascii: ":")
    guard isWrite || source.next == UInt8(ascii: "="), source.second == UInt8(ascii: "=") else {
      throw source.error(
        at: operation, message: "the variable \(variable.prefix(40)) is neither written nor read",
        fix: "write := behind it to write, == to read")
    }
    source.offset += 2
    let place = source.offset
    if !isWrite, source.skip(UInt8(ascii: "?")) {
      return SessionHistory.Access(isWrite: false, variable: .keyword(variable), value: .none)
    }
    let digits = source.take { $0.isDigit }
    guard let value = Int64(digits) else {
      throw source.error(
        at: place, message: "a value is a 64-bit whole number that is not negative",
        fix: isWrite ? "write x:=1" : "write x==1, or x==? for the value before the first write")
    }
    return SessionHistory.Access(
      isWrite: isWrite, variable: .keyword(variable), value: .integer(value))
  }
}
