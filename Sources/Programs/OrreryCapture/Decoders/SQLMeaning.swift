/// Tells what SQL statements do from their keywords, in the dialects of PostgreSQL and MySQL.
///
/// It knows no schema. So a `SELECT` reads even if it calls a function that writes, and a plain `INSERT` accumulates
/// even if a unique key would refuse its repetition.
enum SQLMeaning {
  private typealias Tokens = ArraySlice<SQLToken>

  /// The usual meanings of the verbs that mean the same outside SQL.
  static let verbs: [String: RequestMeaning] = RequestMeaning.table([
    (.begin, "BEGIN"), (.commit, "COMMIT"), (.rollback, "ROLLBACK"), (.upkeep, "DEALLOCATE"),
    (RequestMeaning(.reads), "SELECT SHOW"), (RequestMeaning(.subscribes), "LISTEN"),
    (RequestMeaning(.writesOnce), "UPDATE DELETE"), (RequestMeaning(.mayAccumulate), "CALL"),
    (RequestMeaning(.accumulates), "INSERT"),
  ])

  private static let otherVerbs: [String: RequestMeaning] = RequestMeaning.table([
    (.commit, "END"), (.rollback, "ABORT"),
    (.upkeep, "SET RESET USE DISCARD SAVEPOINT RELEASE UNLISTEN CLOSE PREPARE"),
    (RequestMeaning(.reads), "VALUES TABLE DESCRIBE DESC FETCH DECLARE"),
    (RequestMeaning(.overwrites), "REPLACE TRUNCATE CREATE ALTER DROP GRANT REVOKE"),
    (RequestMeaning(.mayAccumulate), "MERGE DO"), (RequestMeaning(.accumulates), "NOTIFY"),
  ])

  /// How many bytes of a text are read, which bounds the memory for a bulk insert.
  private static let reach: Int = 65_536
  private static let verbsAfterWith: [String] = ["INSERT", "UPDATE", "DELETE", "MERGE"]
  /// The keywords that end the assignments of an update.
  private static let clauses: [String] = ["WHERE", "FROM", "RETURNING", "ORDER", "LIMIT"]
  /// The operators and functions by which a column's new value grows out of its old one.
  private static let growth: [String] = "+ - * / | CONCAT ARRAY_APPEND ARRAY_CAT DATE_ADD".entries

  /// Sums up the statements of a text; nil if it has none.
  static func summary(of text: ArraySlice<UInt8>) -> RequestSummary? {
    RequestSummary(
      together: SQLToken.all(in: text.prefix(reach)).split { $0.is(";") }.compactMap {
        summary(ofStatement: $0.drop { $0.is("(") })
      })
  }

  /// An empty text is how some clients test a connection.
  static func meaning(of text: ArraySlice<UInt8>) -> RequestMeaning {
    summary(of: text)?.meaning ?? .upkeep
  }

  private static func summary(ofStatement tokens: Tokens) -> RequestSummary? {
    guard let first = tokens.first else { return nil }
    guard first.is("WITH") else {
      return RequestSummary(verb: first.text, meaning: meaning(ofStatement: tokens))
    }
    // A statement follows a parenthesis, unlike the `UPDATE` of `FOR UPDATE`.
    let writes: [RequestSummary] = tokens.indices.dropFirst().filter { place in
      tokens[place - 1].is(anyOf: ["(", ")"]) && tokens[place].is(anyOf: verbsAfterWith)
    }.prefix(LiveRequest.mostMessages).map { place in
      RequestSummary(verb: tokens[place].text, meaning: meaning(ofStatement: tokens[place...]))
    }
    return RequestSummary(together: writes)
      ?? RequestSummary(verb: first.text, meaning: RequestMeaning(.reads))
  }

  private static func meaning(ofStatement tokens: Tokens) -> RequestMeaning {
    let verb: String = tokens[tokens.startIndex].text.inCapitals
    let has = { (word: String) -> Bool in tokens.contains { $0.is(word) } }
    switch verb {
    case "START" where has("TRANSACTION"): return .begin
    // `ROLLBACK TO` goes back to a savepoint, and the transaction goes on.
    case "ROLLBACK" where has("TO"): return .upkeep
    case "PREPARE" where has("TRANSACTION"): return RequestMeaning(.writesOnce)
    case "COPY": return RequestMeaning(has("TO") ? .reads : .accumulates)
    case "INSERT": return RequestMeaning(effect(ofInsert: tokens))
    case "UPDATE" where grows(tokens.drop { !$0.is("SET") }.dropFirst()):
      return RequestMeaning(.accumulates)
    // So a queue in a table hands out its next row.
    case "UPDATE" where has("LIMIT") && has("RETURNING"),
      "DELETE" where has("LIMIT") && has("RETURNING"):
      return RequestMeaning(.takes)
    default: return verbs[verb] ?? otherVerbs[verb] ?? .unknown
    }
  }

  private static func effect(ofInsert tokens: Tokens) -> RequestEffect {
    let handler: Int? = tokens.indices.dropFirst().first { place in
      tokens[place - 1].is("ON") && tokens[place].is(anyOf: ["CONFLICT", "DUPLICATE"])
    }
    guard let handler else {
      return tokens.dropFirst().first?.is("IGNORE") == true ? .writesOnce : .accumulates
    }
    let update: Tokens = tokens[handler...].drop { !$0.is("UPDATE") }.dropFirst()
    return grows(update) ? .accumulates : .writesOnce
  }

  /// Whether one of the assignments that begin here computes a column from its own old value, as `n = n + 1` does.
  private static func grows(_ tokens: Tokens) -> Bool {
    var depth: Int = 0
    var start: Int = tokens.startIndex
    for place in tokens.indices {
      let token: SQLToken = tokens[place]
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0
      let isLast: Bool = depth < 0 || depth == 0 && token.is(anyOf: clauses)
      guard isLast || depth == 0 && token.is(",") else { continue }
      if grows(assignment: tokens[start..<place]) { return true }
      if isLast { return false }
      start = place + 1
    }
    return grows(assignment: tokens[start...])
  }

  private static func grows(assignment: Tokens) -> Bool {
    guard let sign = assignment.firstIndex(where: { $0.is("=") }),
      let column = assignment[..<sign].last?.text.inCapitals
    else { return false }
    let value: Tokens = assignment[(sign + 1)...]
    return value.contains { $0.is(anyOf: growth) }
      && value.indices.contains { place in
        // `EXCLUDED.n` and `VALUES(n)` are the new value.
        value[place].text.inCapitals == column
          && !assignment[place - 2].is(anyOf: ["EXCLUDED", "VALUES"])
      }
  }
}

/// A word, a quoted name or a sign of SQL; comments and strings are left out.
private struct SQLToken {
  let text: ArraySlice<UInt8>
  /// Whether it stood in quotes, and so is no keyword.
  var isQuoted: Bool = false

  /// Takes a keyword in capitals, or a sign.
  func `is`(_ word: String) -> Bool {
    !isQuoted && text.count == word.utf8.count
      && text.elementsEqual(word.utf8) { $0.inCapitals == $1 }
  }

  func `is`(anyOf words: [String]) -> Bool { words.contains(where: self.is) }

  static func all(in text: ArraySlice<UInt8>) -> [SQLToken] {
    var rest: ArraySlice<UInt8> = text
    var tokens: [SQLToken] = []
    while let first = rest.first {
      if first <= UInt8(ascii: " ") {
        rest.removeFirst()
      } else if first == UInt8(ascii: "'") {
        rest = after(string: rest)
      } else if first == UInt8(ascii: "\"") || first == UInt8(ascii: "`") {
        let name: ArraySlice<UInt8> = rest.dropFirst().prefix { $0 != first }
        tokens.append(SQLToken(text: name, isQuoted: true))
        rest = rest.dropFirst(name.count + 2)
      } else if let (opening, closing) = enclosure(startOf: rest) {
        rest = rest.dropFirst(opening)
        rest = rest[(rest.place(of: closing).map { $0 + closing.count } ?? rest.endIndex)...]
      } else {
        let token: ArraySlice<UInt8> =
          isOfWord(first) ? rest.prefix(while: isOfWord) : rest.prefix(1)
        tokens.append(SQLToken(text: token))
        rest = rest.dropFirst(token.count)
      }
    }
    return tokens
  }

  private static func isOfWord(_ byte: UInt8) -> Bool {
    byte.isASCIILetter || byte.isASCIIDigit || byte == UInt8(ascii: "_") || byte > 127
  }

  /// A backslash escapes, as it does in MySQL; in PostgreSQL that is wrong only at the end of a string.
  private static func after(string: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = string.dropFirst()
    while let byte = rest.popFirst(), byte != UInt8(ascii: "'") {
      if byte == UInt8(ascii: "\\") { rest = rest.dropFirst() }
    }
    return rest
  }

  /// For a comment or a string in dollar signs, the length of what opens it, and what closes it.
  private static func enclosure(startOf text: ArraySlice<UInt8>) -> (Int, [UInt8])? {
    switch text.first {
    case UInt8(ascii: "-") where text.starts(with: "--".utf8): return (2, [UInt8(ascii: "\n")])
    case UInt8(ascii: "/") where text.starts(with: "/*".utf8): return (2, Array("*/".utf8))
    case UInt8(ascii: "$"):
      let tag: ArraySlice<UInt8> = text.prefix(text.dropFirst().prefix(while: isOfWord).count + 2)
      return tag.count > 1 && tag.last == tag.first ? (tag.count, Array(tag)) : nil
    default: return nil
    }
  }
}
