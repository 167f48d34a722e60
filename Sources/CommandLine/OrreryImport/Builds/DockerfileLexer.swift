import OrreryBase
import OrreryPlatform
import Text

/// Reads the instructions of a Dockerfile and the words in them, as BuildKit does.
///
/// An instruction is split into words before any variable is replaced, so a value never makes further words.
struct DockerfileLexer {
  struct Instruction {
    let verb: String
    let rest: String
    /// The here-documents that follow it; `expands` is false if their names are quoted.
    var documents: [(name: String, text: String, expands: Bool)] = []
  }

  /// Returns the value of a variable; nil if it is not set.
  typealias Variables = (String) -> String?

  private let escape: Character
  private let lines: [Substring]

  init(_ text: String) {
    lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    let directives: [Substring] = lines.prefix { $0.contains(/^#\s*\w+\s*=/) }
    escape = directives.contains { $0.contains(/(?i)^#\s*escape\s*=\s*`/) } ? "`" : "\\"
  }

  /// The instructions with their continuation lines joined, and without comments.
  var instructions: [Instruction] {
    var (all, pending, rest): ([Instruction], String, ArraySlice<Substring>) = ([], "", lines[...])
    while let line = rest.popFirst() {
      let plain: String = String(line).trimmed
      guard !plain.isEmpty, !plain.hasPrefix("#") else { continue }
      let goesOn: Bool = plain.last == escape
      pending += goesOn ? line[..<(line.lastIndex(of: escape) ?? line.endIndex)] : line
      guard !goesOn else { continue }
      let whole: String = exchange(&pending, with: "").trimmed
      let verb: Substring = whole.prefix { !$0.isWhitespace }
      var instruction: Instruction = Instruction(
        verb: verb.uppercased(), rest: String(whole.dropFirst(verb.count)).trimmed)
      for word in ["RUN", "COPY", "ADD"].contains(instruction.verb)
        ? words(in: instruction.rest) : []
      {
        guard let (_, dash, quoted) = word.wholeMatch(of: /\d*<<(-?)([^<]+)/)?.output else {
          continue
        }
        let name: String = quoted.filter { !"'\"".contains($0) }
        let stripped = { (line: Substring) in line.drop { !dash.isEmpty && $0 == "\t" } }
        let body: [Substring] = rest.prefix { stripped($0) != name }.map(stripped)
        rest = rest.dropFirst(body.count + 1)
        instruction.documents.append((name, body.map { $0 + "\n" }.joined(), name == quoted))
      }
      all.append(instruction)
    }
    return all
  }

  /// Splits at the blanks outside quotes, and leaves the quotes and escapes in the words.
  func words(in text: String) -> [String] {
    var (all, quote, isEscaped): ([String], Character?, Bool) = ([""], nil, false)
    for character in text {
      if !isEscaped, quote == nil, character.isWhitespace {
        all.append("")
        continue
      }
      all[all.count - 1].append(character)
      if !isEscaped, "'\"".contains(character), quote ?? character == character {
        quote = quote == nil ? character : nil
      }
      isEscaped = !isEscaped && character == escape && quote != "'"
    }
    return all.filter { !$0.isEmpty }
  }

  /// Takes the quotes and escapes out of a word, and replaces its variables; a here-document keeps its quotes.
  func value(of word: String, with variables: Variables, isDocument: Bool = false) -> String {
    var rest: Substring = word[...]
    return read(&rest, until: "", with: variables, keepingQuotes: isDocument)
  }

  private func read(
    _ rest: inout Substring, until ends: String, with variables: Variables,
    keepingQuotes: Bool = false
  ) -> String {
    var (text, isQuoted): (String, Bool) = ("", false)
    while let character = rest.first, isQuoted || !ends.contains(character) {
      rest.removeFirst()
      switch character {
      case "$": text += variable(in: &rest, with: variables)
      case escape:
        let isLiteral: Bool =
          (isQuoted || keepingQuotes) && !["\"", "$", escape].contains(rest.first)
        text += isLiteral ? String(character) : rest.popFirst().map(String.init) ?? ""
      case "\"" where !keepingQuotes: isQuoted.toggle()
      case "'" where !keepingQuotes && !isQuoted:
        let literal: Substring = rest.prefix { $0 != "'" }
        (text, rest) = (text + literal, rest.dropFirst(literal.count + 1))
      default: text.append(character)
      }
    }
    return text
  }

  /// Reads what follows a dollar sign.
  private func variable(in rest: inout Substring, with variables: Variables) -> String {
    let isBraced: Bool = rest.first == "{"
    if isBraced { rest.removeFirst() }
    let name: Substring =
      rest.first?.isNumber == true
      ? rest.prefix(while: \.isNumber) : rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
    rest = rest.dropFirst(name.count)
    let value: String? = variables(String(name))
    guard isBraced else { return name.isEmpty ? "$" : value ?? "" }
    let sign: Substring = rest.prefixMatch(of: #/:?[-+?]|##?|%%?|//?/#)?.output ?? ""
    rest = rest.dropFirst(sign.count)
    let word: String = read(&rest, until: sign.hasPrefix("/") ? "/}" : "}", with: variables)
    if rest.first == "/" { rest.removeFirst() }
    let replacement: String = read(&rest, until: "}", with: variables)
    rest = rest.dropFirst()
    let isSet: Bool = sign.hasPrefix(":") ? value?.isEmpty == false : value != nil
    switch sign.last {
    case "-": return isSet ? value ?? "" : word
    case "+": return isSet ? word : ""
    case "#", "%", "/":
      return Self.editing(value ?? "", by: sign, matching: word, into: replacement)
    default: return value ?? ""
    }
  }

  /// Removes a prefix or a suffix that a pattern matches, or replaces its matches.
  private static func editing(
    _ value: String, by sign: Substring, matching pattern: String, into replacement: String
  ) -> String {
    let matches = { (part: Substring) -> Bool in fnmatch(pattern, String(part), 0) == 0 }
    let cuts: [String.Index] = Array(value.indices) + [value.endIndex]
    switch sign {
    case "#", "##":
      let ends: [String.Index] = cuts.filter { matches(value[..<$0]) }
      return (sign == "#" ? ends.first : ends.last).map { String(value[$0...]) } ?? value
    case "%", "%%":
      let starts: [String.Index] = cuts.filter { matches(value[$0...]) }
      return (sign == "%" ? starts.last : starts.first).map { String(value[..<$0]) } ?? value
    default:
      for start in value.indices {
        guard let end = cuts.last(where: { $0 > start && matches(value[start..<$0]) }) else {
          continue
        }
        let rest: String = String(value[end...])
        return String(value[..<start]) + replacement
          + (sign == "/" ? rest : editing(rest, by: sign, matching: pattern, into: replacement))
      }
      return value
    }
  }
}
