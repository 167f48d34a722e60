/// Reads the text of Plume and PolySI: `w(key,value,session,transaction)` and `r(…)`, one a line.
///
/// The lines of a session stand in its order. The transaction -1 holds writes that were aborted. A read
/// of a 0 that no transaction wrote reads the value before the first write.
struct PlumeReader {
  private var source: SourceText
  private var history = SessionHistory()
  /// The place of each session and transaction; looked up, never iterated.
  private var sessions: [Int64: Int] = [:]
  private var transactions: [Int64: (session: Int, place: Int)] = [:]
  /// The numbers of the line at hand.
  private var numbers: [Int64] = []

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = PlumeReader(source: SourceText(bytes))
    while true {
      file.source.skipComments()
      guard file.source.next != nil else { break }
      try file.addLine()
    }
    file.history.readZerosAsInitial()
    return file.history.file(.plume, of: file.source)
  }

  private mutating func addLine() throws(HistoryError) {
    let start = source.offset
    let name = source.take { $0.isLetter }
    numbers.removeAll(keepingCapacity: true)
    var separator = UInt8(ascii: "(")
    while numbers.count < 4, source.skip(separator) {
      source.skipSpace()
      guard let number = source.takeInteger() else { break }
      numbers.append(number)
      source.skipSpace()
      separator = UInt8(ascii: ",")
    }
    guard name == "r" || name == "w", numbers.count == 4, source.skip(UInt8(ascii: ")")) else {
      throw source.error(
        at: start, message: "this is neither a read nor a write with four numbers",
        fix: "write w(key,value,session,transaction) or r(key,value,session,transaction)")
    }
    let session = sessions[numbers[2]] ?? history.sessions.count
    if session == history.sessions.count {
      sessions[numbers[2]] = session
      history.sessions.append([])
    }
    let access = SessionHistory.Access(
      isWrite: name == "w", variable: .integer(numbers[0]), value: .integer(numbers[1]))
    if numbers[3] == -1 {
      history.sessions[session].append(.init(accesses: [access], isCommitted: false, offset: start))
    } else if let known = transactions[numbers[3]] {
      guard known.session == session else {
        throw source.error(
          at: start, message: "transaction \(numbers[3]) belongs to two sessions",
          fix: "give each transaction a number of its own")
      }
      history.sessions[session][known.place].accesses.append(access)
    } else {
      transactions[numbers[3]] = (session, history.sessions[session].count)
      history.sessions[session].append(.init(accesses: [access], offset: start))
    }
  }
}
