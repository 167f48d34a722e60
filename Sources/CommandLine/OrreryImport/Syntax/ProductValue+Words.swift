import OrreryUserFiles
import Text

/// Takes apart a configuration value that itself holds a command line or further settings, such as a Compose `command`
/// or `JAVA_OPTS`.
extension ProductValue {
  /// The marker that `words(isScript:)` puts between two commands of a shell script, in place of a line break, `;`, `&`
  /// or `|`.
  static let endOfCommand: String = ";"

  /// Splits this value's text into words as a shell does, each with its own position in the file.
  ///
  /// With `isScript`, comments are skipped, and the word `;` marks the end of each command.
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

  /// Parses this value's text as `name=value` after a prefix, such as `-Dacks=1` after `-D`, into a setting; nil if it
  /// has another form.
  func assignment(after prefix: String = "") -> ProductValue? {
    guard text.hasPrefix(prefix), let sign = text.dropFirst(prefix.count).firstIndex(of: "=") else {
      return nil
    }
    var value: ProductValue = renamed(
      String(text[..<sign].dropFirst(prefix.count)), meaning: String(text[sign...].dropFirst()))
    value.writtenName = nil
    return value
  }

  /// The settings in this value's text when that is parsed as YAML, as for the multi-line environment variable
  /// `FLINK_PROPERTIES`.
  var embeddedSettings: [ProductValue] {
    let values: [ProductValue]? = try? FileSyntax.yaml.values(in: SourceText(text, file: name))
    return (values ?? []).map { value in
      let line: Substring? = value.lines.first?.content
      var placed: ProductValue = part(value.text, near: line ?? value.name[...]).renamed(value.name)
      placed.writtenName = nil
      return placed
    }
  }

  /// The words in this value's text that look like names of settings, such as `acks` in `run acks=1`, for warnings
  /// about settings that Orrery does not apply.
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

  /// Makes a value for a piece of this one, such as a word of a command line, with `meaning` as its text.
  ///
  /// Its position, for error messages, is where `clue` first occurs in the lines that this value spans.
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
