/// Reads the text in which AWDIT writes tests: `w key value` and `r key value`, a line of `-` between
/// transactions and a line of `=` between sessions.
struct AwditReader {
  private var source: SourceText
  private var history = SessionHistory(sessions: [[]])
  private var transaction = SessionHistory.Transaction()

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = AwditReader(source: SourceText(bytes))
    while try file.takeLine() {}
    file.endTransaction()
    return file.history.file(.awdit, of: file.source)
  }

  /// Reads the next line; false at the end.
  private mutating func takeLine() throws(HistoryError) -> Bool {
    source.skipComments()
    switch source.next {
    case nil: return false
    case UInt8(ascii: "-"):
      _ = source.pass { $0 == UInt8(ascii: "-") }
      endTransaction()
    case UInt8(ascii: "="):
      _ = source.pass { $0 == UInt8(ascii: "=") }
      endTransaction()
      history.sessions.append([])
    default: try takeAccess()
    }
    return true
  }

  private mutating func endTransaction() {
    guard !transaction.accesses.isEmpty else { return }
    history.sessions[history.sessions.count - 1].append(transaction)
    transaction = SessionHistory.Transaction()
  }

  private mutating func takeAccess() throws(HistoryError) {
    let start = source.offset
    let name = source.take { !$0.isSpace }
    source.skipSpace()
    let variable = source.takeInteger()
    source.skipSpace()
    guard name == "r" || name == "w", let variable, let value = source.takeInteger() else {
      throw source.error(
        at: start, message: "this is neither a read nor a write of a number",
        fix: "write w 1 5 or r 1 5, ----- between transactions, ===== between sessions")
    }
    if transaction.accesses.isEmpty { transaction.offset = start }
    transaction.accesses.append(
      SessionHistory.Access(
        isWrite: name == "w", variable: .integer(variable), value: .integer(value)))
  }
}
