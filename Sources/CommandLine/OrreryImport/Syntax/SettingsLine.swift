import Text

/// One line of a configuration file, with its number and file for error messages.
struct SettingsLine: Sendable {
  let text: Substring
  let number: Int
  let file: SourceText

  static func all(in file: SourceText) -> [SettingsLine] {
    file.text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
      .enumerated().map { SettingsLine(text: $1, number: $0 + 1, file: file) }
  }

  var content: Substring { text.withoutBlanks }
  var indent: Int { text.prefix(while: \.isWhitespace).count }

  /// Returns the position of a substring of this line's text.
  func span(of part: Substring) -> SourceSpan {
    let column: Int = text.distance(from: text.startIndex, to: part.startIndex) + 1
    return SourceSpan(start: SourcePosition(line: number, column: column), width: part.count)
      .located(in: file)
  }

  /// Makes a setting with the given name and the text `meaning`; error messages about it will underline `part`, a
  /// substring of this line.
  func value(_ part: Substring, named name: String, meaning: String) -> ProductValue {
    ProductValue(name: name, text: meaning, span: span(of: part))
  }
}

extension Substring {
  var withoutBlanks: Substring {
    var rest: Substring = drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest = rest.dropLast() }
    return rest
  }

  /// Splits a line such as `name = value` into its first word and the rest, without the separator or the blanks between
  /// them.
  func pair(separators: String) -> (name: Substring, rest: Substring) {
    let content: Substring = withoutBlanks
    let name: Substring = content.prefix { !$0.isWhitespace && !separators.contains($0) }
    let rest: Substring = content[name.endIndex...].withoutBlanks
    let isSeparated: Bool = rest.first.map(separators.contains) == true
    return (name, isSeparated ? rest.dropFirst().withoutBlanks : rest)
  }

  /// This text read as the value in a configuration file's line: what is between its quotes if it is quoted, or else
  /// what precedes a `#` comment; nil if a quote stays open.
  var scalar: Substring? {
    guard let quote = first, quote == "'" || quote == "\"" else {
      return prefix { $0 != "#" }.withoutBlanks
    }
    var rest: Substring = dropFirst()
    while let next = rest.first {
      let isEscape: Bool = next == "\\" || next == quote && rest.dropFirst().first == quote
      if next == quote, !isEscape { return self[index(after: startIndex)..<rest.startIndex] }
      rest = rest.dropFirst(isEscape ? 2 : 1)
    }
    return nil
  }

  /// Returns the text before a comment, which begins at one of `marks` at the start or after a blank.
  func beforeComment(marks: String = "#") -> Substring {
    var isAfterBlank: Bool = true
    return prefix { next in
      defer { isAfterBlank = next.isWhitespace }
      return !(isAfterBlank && marks.contains(next))
    }.withoutBlanks
  }
}
