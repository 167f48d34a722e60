import OrreryBase

/// A mistake in a scenario file, with the place, the cause and, where there is one, the remedy.
public struct ScenarioError: Error, Equatable, Sendable {
  /// What the decoder wanted at the place of an error; `DecoderProbe` reads it.
  package indirect enum Expectation: Equatable, Sendable {
    case value(ValueForm)
    /// A required key that is missing.
    case key(String)
    /// The keys that were asked of a probed object.
    case keys([ValueForm.Key])
  }

  /// The name of the file as the user gave it.
  public var file: String { source.file }

  /// The characters that are to blame.
  public let span: SourceSpan

  /// What is wrong, in a few words without a full stop.
  public let message: String

  /// What to do about it, such as `did you mean "faults"?`.
  public let hint: String?

  /// The keys that the surrounding object understands, if that is what went wrong.
  public let allowedKeys: [String]

  /// The line of the file that holds the culprit.
  public var sourceLine: String { source.line(span.start.line) }

  /// Searched only when the error is shown: readers try one form after the other and drop most errors.
  private let source: SourceText

  private(set) var expectation: Expectation?

  /// Further lines of advice, shown below the hint.
  package private(set) var notes: [String] = []

  /// The key that was not expected, if that is what went wrong.
  package var unknownKey: String? {
    let prefix: String = "unknown key \""
    return message.hasPrefix(prefix) ? String(message.dropFirst(prefix.count).dropLast()) : nil
  }

  /// Creates an error about a span of a source text.
  package init(
    in source: SourceText, at span: SourceSpan, _ message: String, hint: String? = nil,
    allowedKeys: [String] = []
  ) {
    self.source = span.origin ?? source
    self.span = span
    self.message = message
    self.hint = hint
    self.allowedKeys = allowedKeys
  }

  /// The same error with further lines of advice.
  package func noting(_ lines: [String]) -> ScenarioError {
    var error: ScenarioError = self
    error.notes += lines
    return error
  }

  /// The same error, telling probes and repairs what the decoder wanted.
  package func expecting(_ expectation: Expectation) -> ScenarioError {
    var error = self
    error.expectation = expectation
    return error
  }

  /// Where the culprit begins.
  public var position: SourcePosition { span.start }

  /// The error as text of several lines, with the culprit underlined, ending in a line break.
  public func render() -> String {
    (lines + (keysLine.map { Self.wrapped($0, after: "1 error. ") } ?? [])).joined(separator: "\n")
      + "\n"
  }

  /// Several errors as one text, in the order of their places, the document's before those of other texts.
  package static func render(_ errors: [ScenarioError], of document: SourceText) -> String {
    guard errors.count != 1 else { return errors[0].render() }
    let sorted: [ScenarioError] =
      errors.filter { $0.source == document }.sorted { $0.position < $1.position }
      + errors.filter { $0.source != document }
    var lines: [String] = []
    for (place, error) in sorted.prefix(mostShown).enumerated() {
      let isRepeated: Bool = place > 0 && sorted[place - 1].allowedKeys == error.allowedKeys
      lines += error.lines + (isRepeated ? [] : error.keysLine.map(Self.indented) ?? [])
    }
    let isCut: Bool = errors.count > mostShown
    lines.append(
      isCut ? "\(mostShown) errors, and more that are not shown." : "\(errors.count) errors.")
    return lines.joined(separator: "\n") + "\n"
  }

  private static let mostShown: Int = 20

  private var keysLine: String? {
    let keys: [String] = allowedKeys.withoutRepeats
    return keys.isEmpty ? nil : "Keys allowed here: \(keys.joined(separator: ", "))."
  }

  /// A text below the excerpt.
  private static func indented(_ text: String) -> [String] { wrapped(text, after: "      = ") }

  /// A text within 80 columns, whose lines all begin below the first one's first word.
  private static func wrapped(_ text: String, after label: String) -> [String] {
    let indent: String = String(repeating: " ", count: label.count)
    return text.split(separator: " ").map(String.init).wrapped(to: 80 - label.count).enumerated()
      .map { ($0 == 0 ? label : indent) + $1 }
  }

  private var lines: [String] {
    let (excerpt, column) = excerpt()
    let number = String(position.line)
    let gutter = String(repeating: " ", count: max(0, 5 - number.count))
    let blank = String(repeating: " ", count: max(5, number.count))
    let caret = "^" + String(repeating: "~", count: underlineWidth(in: excerpt, from: column) - 1)
    let indent = String(repeating: " ", count: column)
    return [
      "\(file):\(position.line):\(position.column): error: \(message)",
      excerpt.isEmpty ? "\(gutter)\(number) |" : "\(gutter)\(number) | \(excerpt)",
      "\(blank) | \(indent)\(caret)\(hint.map { " " + $0 } ?? "")",
    ] + notes.flatMap(Self.indented)
  }

  /// How many characters can be underlined without running past the end of the shown line.
  private func underlineWidth(in excerpt: String, from column: Int) -> Int {
    max(1, min(span.width, excerpt.count - column))
  }

  /// The part of the source line worth showing, and the culprit's offset in it.
  ///
  /// Tabs and control characters become single blanks, so that the caret stands where it should
  /// and a hostile file cannot steer the terminal. A very long line is cut around the culprit.
  private func excerpt() -> (text: String, column: Int) {
    let limit = 100
    let characters = sourceLine.map { character in
      character.unicodeScalars.allSatisfy {
        $0.properties.generalCategory != .control && !$0.properties.isBidiControl
      }
        ? character : " "
    }
    let offset = position.column - 1
    if characters.count <= limit { return (String(characters), offset) }
    let first = max(0, min(offset, characters.count) - limit / 2)
    let last = min(characters.count, first + limit)
    let head = first > 0 ? "..." : ""
    let tail = last < characters.count ? "..." : ""
    return (head + String(characters[first..<last]) + tail, offset - first + head.count)
  }
}
