/// The parser of `.env` files, in the syntax that Docker Compose documents.
///
/// It skips what is no assignment, so that the rest of a file for another loader is still read.
package enum VariablesFile {
  /// What a file says about one variable.
  package struct Entry: Sendable {
    package let name: String
    /// The value as it stands in the file, with its quotes and with the indices of the file's text.
    package let written: Substring
    /// The value without quotes and escapes, and with its references; nil for a name that stands alone.
    package let text: String?
    /// The same for expansion, in which `$$` is a dollar sign that begins no reference.
    package let template: String?
  }

  private static let blanks: String = " \t"

  /// Returns the entries of a file in their order.
  package static func entries(in file: String) -> [Entry] {
    var rest: Substring = file[...]
    var entries: [Entry] = []
    while !rest.isEmpty {
      rest = rest.drop(while: \.isWhitespace)
      if rest.hasPrefix("export ") || rest.hasPrefix("export\t") {
        rest = rest.dropFirst("export".count).drop(while: blanks.contains)
      }
      let name: Substring = rest.prefix { !"=:#".contains($0) && !$0.isWhitespace }
      rest = rest[name.endIndex...].drop(while: blanks.contains)
      let entry: Entry =
        rest.first.map("=:".contains) == true
        ? quoted(rest.dropFirst().drop(while: blanks.contains), named: String(name))
          ?? unquoted(rest.dropFirst(), named: String(name))
        : Entry(name: String(name), written: rest.prefix(0), text: nil, template: nil)
      if !name.isEmpty { entries.append(entry) }
      rest = rest[entry.written.endIndex...].drop { !isLineBreak($0) }
    }
    return entries
  }

  /// The value that reaches to the end of its line, or to a `#` after a blank.
  private static func unquoted(_ rest: Substring, named name: String) -> Entry {
    let line: Substring = rest.prefix { !isLineBreak($0) }
    let comment: Substring.Index? = line.indices.dropFirst().first {
      line[$0] == "#" && blanks.contains(line[line.index(before: $0)])
    }
    let value: Substring = line[..<(comment ?? line.endIndex)].trimming(while: \.isWhitespace)
    // A quote that nothing closes is no part of the value, which may be a secret to mask.
    let text: String = String(value.dropFirst(value.first.map("'\"".contains) == true ? 1 : 0))
    return Entry(name: name, written: value, text: text, template: text)
  }

  /// The value between quotes, which may span lines; nil if no quote opens it, or none closes it.
  private static func quoted(_ start: Substring, named name: String) -> Entry? {
    guard let quote = start.first, "'\"".contains(quote) else { return nil }
    var (text, template, rest): (String, String, Substring) = ("", "", start.dropFirst())
    while let next = rest.popFirst() {
      guard next != quote else {
        return Entry(name: name, written: start[..<rest.startIndex], text: text, template: template)
      }
      let escaped: String? = next == "\\" ? rest.first.flatMap { meaning(of: $0, in: quote) } : nil
      if escaped != nil { rest = rest.dropFirst() }
      let piece: String = escaped ?? (isLineBreak(next) ? "\n" : String(next))
      text += piece
      template += piece == "$" && (escaped != nil || quote == "'") ? "$$" : piece
    }
    return nil
  }

  /// What a backslash and the character after it stand for between such quotes; nil if they are no escape.
  private static func meaning(of character: Character, in quote: Character) -> String? {
    switch (quote, character) {
    case (_, quote), ("\"", "\\"), ("\"", "$"): String(character)
    case ("\"", "n"): "\n"
    case ("\"", "r"): "\r"
    case ("\"", "t"): "\t"
    // Both stay, but the second escapes no quote.
    case ("'", "\\"): "\\\\"
    default: nil
    }
  }

  private static func isLineBreak(_ character: Character) -> Bool {
    character == "\n" || character == "\r\n" || character == "\r"
  }
}
