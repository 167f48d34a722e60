/// Reads the text of Plume and PolySI: `w(key,value,session,transaction)` and `r(…)`, one a line.
///
/// The lines of a session stand in its order. The transaction -1 holds writes that were aborted. A read
/// of a 0 that no transaction wrote reads the value before the first write.
struct PlumeReader {
  private var source: SourceText
  private var packer: SessionPacker
  private var sessions: IntegerNumbering = IntegerNumbering()
  private var transactions: IntegerNumbering = IntegerNumbering()
  /// The packer's number for each of `transactions`.
  private var packed: [Int32] = []
  /// What the line before names, if its transaction committed: most lines name the same.
  private var latest: (session: Int64, transaction: Int64, packed: Int)?

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = PlumeReader(
      source: SourceText(bytes),
      packer: SessionPacker(mostAccesses: bytes.count / "r(0,0,0,0)".utf8.count))
    while true {
      file.source.skipComments()
      guard file.source.next != nil else { break }
      try file.addLine()
    }
    file.packer.readZerosAsInitial()
    return file.packer.file(.plume, of: file.source)
  }

  private mutating func addLine() throws(HistoryError) {
    let start = source.offset
    let isWrite = source.skip(UInt8(ascii: "w"))
    guard isWrite || source.skip(UInt8(ascii: "r")), let key = number(after: "("),
      let value = number(after: ","), let session = number(after: ","),
      let name = number(after: ","), source.skip(UInt8(ascii: ")"))
    else {
      throw source.error(
        at: start, message: "this is neither a read nor a write with four numbers",
        fix: "write w(key,value,session,transaction) or r(key,value,session,transaction)")
    }
    let transaction = try transaction(name, of: session, at: start)
    packer.add(isWrite: isWrite, key: key, value: value, to: transaction)
  }

  private mutating func number(after separator: Unicode.Scalar) -> Int64? {
    guard source.skip(UInt8(ascii: separator)) else { return nil }
    source.skipSpace()
    defer { source.skipSpace() }
    return source.takeInteger()
  }

  /// The packer's number for the transaction of a line.
  private mutating func transaction(
    _ name: Int64, of sessionName: Int64, at start: Int
  ) throws(HistoryError) -> Int {
    if let latest, latest.transaction == name, latest.session == sessionName {
      return latest.packed
    }
    let session = sessions.number(of: sessionName)
    guard name != -1 else { return packer.begin(in: session, at: start, isCommitted: false) }
    let number = transactions.number(of: name)
    if number == packed.count { packed.append(Int32(packer.begin(in: session, at: start))) }
    let transaction = Int(packed[number])
    guard packer.session(of: transaction) == session else {
      throw source.error(
        at: start, message: "transaction \(name) belongs to two sessions",
        fix: "give each transaction a number of its own")
    }
    latest = (sessionName, name, transaction)
    return transaction
  }
}
