import Text

extension YAMLParser {
  /// Parses an unquoted scalar, which continues on the lines that are indented more than `parent` and have no key.
  mutating func plainScalar(below parent: Int) -> YAMLNode {
    let (first, start): (Int, WrittenText) = (row, trimmedHere)
    var (text, last): (String, Int) = (start.text, row)
    nextLine()
    skipBlanks()
    while !isAtEnd, column > parent, key == nil {
      text += " " + rest.beforeComment()
      last = row
      nextLine()
      skipBlanks()
    }
    return scalar(text, at: start, rows: first...last, mayBeNull: true)
  }

  /// Parses a block scalar after `|` or `>`; the latter joins equally indented lines with spaces.
  mutating func blockScalar(below parent: Int) -> YAMLNode {
    let (first, start, isFolded): (Int, WrittenText, Bool) = (row, here, rest.first == ">")
    var (text, indent, wasPlain): (String, Int?, Bool) = ("", nil, false)
    nextLine()
    while !isAtEnd, rest.isEmpty || line.indent >= indent ?? parent + 1 {
      if !rest.isEmpty { indent = indent ?? line.indent }
      let isPlain: Bool = isFolded && !rest.isEmpty && line.indent == indent
      text += (isPlain && wasPlain ? " " : "\n") + line.text.dropFirst(indent ?? 0)
      wasPlain = isPlain
      nextLine()
    }
    return scalar(String(text[...].withoutBlanks), at: start, rows: first...(row - 1))
  }

  mutating func quotedScalar() throws(ScenarioError) -> YAMLNode {
    let (first, quote): (Int, Character?) = (row, rest.first)
    let start: WrittenText = line.written(rest.scalar ?? rest, meaning: "")
    var text: String = ""
    rest = rest.dropFirst()
    while row < lines.count {
      guard let next = rest.popFirst() else {
        let breaks: String = emptyLinesAhead()
        text += breaks.isEmpty ? " " : breaks
        continue
      }
      if next == "\\", quote == "\"" {
        text += try escape()
      } else if next != quote {
        text.append(next)
      } else if quote == "'", rest.first == quote {
        text.append(rest.removeFirst())
      } else {
        return scalar(text, at: start, rows: first...row)
      }
    }
    throw failure("this quote is not closed", at: start)
  }

  /// Moves to the next line with any text, and returns a line break for each empty line on the way.
  private mutating func emptyLinesAhead() -> String {
    var breaks: String = ""
    nextLine()
    while row < lines.count, rest.isEmpty {
      breaks += "\n"
      nextLine()
    }
    return breaks
  }

  /// Parses what follows a backslash in double quotes, and returns the text that it stands for.
  private mutating func escape() throws(ScenarioError) -> String {
    guard !rest.isEmpty else {
      // `rest` lacks the blanks at the end of its line, of which the backslash may keep the first.
      let blank: Character? = line.text[rest.endIndex...].first
      return blank.map { String($0) } ?? emptyLinesAhead()
    }
    let place: WrittenText = line.written(rest.prefix(1), meaning: "")
    if let scalar = YAMLEscape.take(from: &rest) { return String(scalar) }
    throw failure(
      "YAML has no such escape; for a backslash, write two, or use single quotes", at: place)
  }

  /// Parses an unquoted scalar within `[…]` or `{…}`; the braces of a placeholder such as `${NAME}` are part of it.
  mutating func flowScalar() -> YAMLNode {
    var (tail, braces): (Substring, Int) = (rest.beforeComment(), 0)
    while let next = tail.first {
      let isColon: Bool = next == ":" && tail.dropFirst().first?.isWhitespace != false
      if braces == 0, isColon || ",]}".contains(next) { break }
      braces += next == "{" ? 1 : next == "}" ? -1 : 0
      tail = tail.dropFirst()
    }
    let text: Substring = rest[..<tail.startIndex].withoutBlanks
    rest = rest[tail.startIndex...]
    let last: Int = min(row, lines.count - 1)
    return scalar(
      String(text), at: line.written(text, meaning: ""), rows: last...last, mayBeNull: true
    )
  }

  private var trimmedHere: WrittenText {
    line.written(rest.beforeComment(), meaning: String(rest.beforeComment()))
  }

  private func scalar(
    _ text: String, at start: WrittenText, rows: ClosedRange<Int>, mayBeNull: Bool = false
  ) -> YAMLNode {
    var value: WrittenText = WrittenText(text: text, span: start.span)
    value.lines = Array(lines[rows])
    let isNull: Bool = mayBeNull && ["", "~", "null", "Null", "NULL"].contains(text)
    return YAMLNode(isNull ? .null : .scalar, at: value)
  }
}
