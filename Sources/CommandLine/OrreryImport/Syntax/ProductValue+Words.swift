import Text

/// Splits a value that holds a command line or the text of a file into its parts.
extension ProductValue {
  /// The word that `words(isScript:)` puts in place of a line break, `;`, `&` or `|` between commands.
  static let endOfCommand: String = ";"

  /// Splits the value into words as a shell does, each with its own position; in a script, it also marks the ends of
  /// commands.
  func words(isScript: Bool = false) -> [ProductValue] {
    var (words, word, quote): ([String], String?, Character?) = ([], nil, nil)
    var rest: Substring = text[...]
    while let next = rest.popFirst() {
      let endsCommand: Bool = isScript && "\n;&|".contains(next)
      if next == "\\", quote != "'", let escaped = rest.popFirst() {
        // A folded line leaves a blank where the backslash had its line break.
        if !escaped.isWhitespace || word != nil {
          word = (word ?? "") + (escaped == "\n" ? "" : String(escaped))
        }
      } else if next == quote || quote == nil && "'\"".contains(next) {
        (quote, word) = (quote == nil ? next : nil, word ?? "")
      } else if quote == nil, isScript, word == nil, next == "#" {
        rest = rest.drop { $0 != "\n" }
      } else if quote == nil, next.isWhitespace || endsCommand {
        words += [word.take(), endsCommand ? Self.endOfCommand : nil].compactMap(\.self)
      } else {
        word = (word ?? "") + String(next)
      }
    }
    return (words + [word].compactMap(\.self)).map { part($0, near: $0.prefix { $0 != "=" }) }
  }

  /// Parses a word of the form `name=value`, after a prefix such as `-D`, into a setting; returns nil for any other
  /// word.
  func assignment(after prefix: String = "") -> ProductValue? {
    guard text.hasPrefix(prefix), let sign = text.dropFirst(prefix.count).firstIndex(of: "=") else {
      return nil
    }
    var value: ProductValue = renamed(
      String(text[..<sign].dropFirst(prefix.count)), meaning: String(text[sign...].dropFirst()))
    value.writtenName = nil
    return value
  }

  /// The settings that result from parsing this value as YAML, as for the variable `FLINK_PROPERTIES`.
  var embeddedSettings: [ProductValue] {
    let values: [ProductValue]? = try? FileSyntax.yaml.values(in: SourceText(text, file: name))
    return (values ?? []).map { value in
      let line: Substring? = value.lines.first?.content
      var placed: ProductValue = part(value.text, near: line ?? value.name[...]).renamed(value.name)
      placed.writtenName = nil
      return placed
    }
  }

  /// The words in this value that look like the names of settings, so that the user can be warned if they are not
  /// applied.
  var mentions: [ProductValue] {
    guard text.contains(where: { $0 == "=" || $0 == ":" }) || text.hasPrefix("--") else {
      return []
    }
    return text.split(whereSeparator: \.isNewline).flatMap { line -> [ProductValue] in
      let words: [Substring] = line.beforeComment().split(whereSeparator: \.isWhitespace)
      return words.indices.compactMap { index in
        let name: Substring = words[index].prefix { $0 != "=" && $0 != ":" }
        let isAssigned: Bool = name != words[index] || words.dropFirst(index + 1).first == "="
        guard isAssigned || name.hasPrefix("--") else { return nil }
        var mention: ProductValue = part("", near: name).renamed(String(name))
        mention.writtenName = nil
        return mention
      }
    }
  }

  /// Makes a value with the text `meaning`, positioned where `clue` first occurs in this value's source lines.
  private func part(_ meaning: String, near clue: Substring) -> ProductValue {
    var part: ProductValue = ProductValue(name: name, text: meaning, span: span)
    part.lines = lines
    for line in lines where !clue.isEmpty {
      guard let range = line.text.firstRange(of: clue) else { continue }
      part = ProductValue(name: name, text: meaning, span: line.span(of: line.text[range]))
      part.lines = lines.filter { $0.number >= line.number }
      break
    }
    return part
  }
}
