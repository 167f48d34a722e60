package import Text

/// One line of a configuration file, with its number and file for error messages.
package struct SettingsLine: Sendable {
  package let text: Substring
  package let number: Int
  package let file: SourceText

  package static func all(in file: SourceText) -> [SettingsLine] {
    file.text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
      .enumerated().map { SettingsLine(text: $1, number: $0 + 1, file: file) }
  }

  package var content: Substring { text.withoutBlanks }
  package var indent: Int { text.prefix(while: \.isWhitespace).count }

  /// Returns the position of a substring of this line's text.
  package func span(of part: Substring) -> SourceSpan {
    let column: Int = text.distance(from: text.startIndex, to: part.startIndex) + 1
    return SourceSpan(start: SourcePosition(line: number, column: column), width: part.count)
      .located(in: file)
  }

  /// Returns the text `meaning` at the position of `part`, a substring of this line.
  func written(_ part: Substring, meaning: String) -> WrittenText {
    WrittenText(text: meaning, span: span(of: part))
  }
}

/// A text that has been parsed from a file, without its quotes and escapes, and with its position for error messages.
package struct WrittenText: Sendable {
  package let text: String
  package let span: SourceSpan
  /// The lines of the file that it spans; empty unless it is a scalar.
  package var lines: [SettingsLine] = []
}

extension Substring {
  package var withoutBlanks: Substring {
    var rest: Substring = drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest = rest.dropLast() }
    return rest
  }

  /// Splits a line such as `name = value` into its first word and the rest, without the separator or the blanks between
  /// them.
  package func pair(separators: String) -> (name: Substring, rest: Substring) {
    let content: Substring = withoutBlanks
    let name: Substring = content.prefix { !$0.isWhitespace && !separators.contains($0) }
    let rest: Substring = content[name.endIndex...].withoutBlanks
    let isSeparated: Bool = rest.first.map(separators.contains) == true
    return (name, isSeparated ? rest.dropFirst().withoutBlanks : rest)
  }

  /// This text read as the value in a configuration file's line: what is between its quotes if it is quoted, or else
  /// what precedes a `#` comment; nil if a quote stays open.
  package var scalar: Substring? {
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
  package func beforeComment(marks: String = "#") -> Substring {
    var isAfterBlank: Bool = true
    return prefix { next in
      defer { isAfterBlank = next.isWhitespace }
      return !(isAfterBlank && marks.contains(next))
    }.withoutBlanks
  }
}
