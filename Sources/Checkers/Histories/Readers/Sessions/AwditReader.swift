/// Reads the text in which AWDIT writes tests: `w key value` and `r key value`, a line of `-` between
/// transactions and a line of `=` between sessions.
struct AwditReader {
  private var source: SourceText
  private var packer: SessionPacker
  private var session: Int = 0
  /// The packer's number for the transaction at hand, once it has an access.
  private var transaction: Int?

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = AwditReader(
      source: SourceText(bytes),
      packer: SessionPacker(mostAccesses: bytes.count / "r 0 0".utf8.count))
    while try file.takeLine() {}
    return file.packer.file(.awdit, of: file.source)
  }

  /// Reads the next line; false at the end.
  private mutating func takeLine() throws(HistoryError) -> Bool {
    source.skipComments()
    switch source.next {
    case nil: return false
    case UInt8(ascii: "-"):
      _ = source.pass { $0 == UInt8(ascii: "-") }
      transaction = nil
    case UInt8(ascii: "="):
      _ = source.pass { $0 == UInt8(ascii: "=") }
      (session, transaction) = (session + 1, nil)
    default: try takeAccess()
    }
    return true
  }

  private mutating func takeAccess() throws(HistoryError) {
    let start = source.offset
    let name = source.pass { !$0.isSpace }
    let isWrite = source.has("w", in: name)
    source.skipSpace()
    let variable = source.takeInteger()
    source.skipSpace()
    guard isWrite || source.has("r", in: name), let variable, let value = source.takeInteger()
    else {
      throw source.error(
        at: start, message: "this is neither a read nor a write of a number",
        fix: "write w 1 5 or r 1 5, ----- between transactions, ===== between sessions")
    }
    let number = transaction ?? packer.begin(in: session, at: start)
    transaction = number
    packer.add(isWrite: isWrite, key: variable, value: value, to: number)
  }
}
