/// The verb of an SQL statement and the word that the verb applies to, found without parsing SQL.
struct SQLOutline {
  /// The keywords that stand between a verb and its table.
  private static let connectives: [String] = ["INTO", "FROM", "TABLE"]

  /// The letters at the start of the statement, such as `UPDATE`; empty if it begins with a comment.
  let verb: String
  /// The table of a write, the channel of a `LISTEN`, or the first column or function of a `SELECT`.
  let object: String?

  /// Takes a statement as one line, in which single spaces separate the words.
  init(of statement: String) {
    verb = String(statement.prefix(while: \.isLetter))
    let words: [Substring] = statement.split(separator: " ", maxSplits: 3)
    let word: Substring? = words.prefix(3).dropFirst().first {
      !Self.connectives.contains($0.uppercased())
    }
    object = word.map { word in String(word.prefix { $0 != "," && $0 != ";" }) }
  }
}

extension Decoded {
  /// Creates a request about an SQL statement, whose verb is the operation unless `operation` names another.
  init(_ text: String, about statement: String?, operation: String? = nil, meaning: RequestMeaning)
  {
    let outline: SQLOutline? = statement.map { SQLOutline(of: $0) }
    self.init(text, operation: operation ?? outline?.verb, key: outline?.object, meaning: meaning)
  }
}
