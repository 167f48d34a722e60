/// Reads JSON5 strictly: exact numbers, no duplicate keys, and an exact position for every error.
///
/// The grammar is that of https://spec.json5.org. Nesting is bounded, so no input can overflow
/// the stack.
package struct JSON5Parser {
  /// How many lists and objects may lie inside each other.
  package static let maximumDepth = 64

  var scanner: JSON5Scanner
  /// The errors that were read past; nil if the first one ends the parse.
  private var tolerated: [ScenarioError]?

  /// Reads a whole document.
  package static func parse(_ source: SourceText) throws(ScenarioError) -> JSON5Value {
    var parser = JSON5Parser(scanner: JSON5Scanner(source))
    return try parser.document()
  }

  /// Reads past missing quotes, a missing comma between lines and repeated keys; nil for any other error.
  package static func parseTolerantly(_ source: SourceText)
    -> (document: JSON5Value, errors: [ScenarioError])?
  {
    var parser: JSON5Parser = JSON5Parser(scanner: JSON5Scanner(source), tolerated: [])
    return (try? parser.document()).map { ($0, parser.tolerated ?? []) }
  }

  private mutating func document() throws(ScenarioError) -> JSON5Value {
    let value = try value(depth: 0)
    try scanner.skipTrivia()
    guard let extra = scanner.current else { return value }
    throw scanner.failure("\(Self.quoted(extra)) after the end of the document")
  }

  /// Throws an error whose remedy is plain, unless the parse is tolerant.
  mutating func tolerate(_ error: ScenarioError) throws(ScenarioError) {
    guard tolerated != nil else { throw error }
    tolerated?.append(error)
  }

  private mutating func value(depth: Int) throws(ScenarioError) -> JSON5Value {
    try scanner.skipTrivia()
    guard let first = scanner.current else {
      throw scanner.failure("the file ends where a value is expected")
    }
    let start = scanner.position
    switch first {
    case "{", "[":
      guard depth < Self.maximumDepth else {
        throw scanner.failure("nested more than \(Self.maximumDepth) levels deep")
      }
      let kind = first == "{" ? try object(depth: depth + 1) : try array(depth: depth + 1)
      return JSON5Value(kind, at: SourceSpan(start: start, width: 1))
    case "\"", "'":
      let kind = JSON5Value.Kind.string(try string(quote: first))
      return JSON5Value(kind, at: SourceSpan(from: start, to: scanner.position))
    case "0"..."9", "+", "-", ".":
      let kind = try number()
      return JSON5Value(kind, at: SourceSpan(from: start, to: scanner.position))
    default:
      let kind = try word()
      return JSON5Value(kind, at: SourceSpan(from: start, to: scanner.position))
    }
  }

  private mutating func array(depth: Int) throws(ScenarioError) -> JSON5Value.Kind {
    let opening = scanner.position
    scanner.advance()
    var elements: [JSON5Value] = []
    while try !closes(with: "]", openedAt: opening) {
      elements.append(try value(depth: depth))
      try separator(before: "]", openedAt: opening)
    }
    return .array(elements)
  }

  private mutating func object(depth: Int) throws(ScenarioError) -> JSON5Value.Kind {
    let opening = scanner.position
    scanner.advance()
    var members: [JSON5Member] = []
    var lines: [String: Int] = [:]
    while try !closes(with: "}", openedAt: opening) {
      let (key, span) = try key()
      let earlier: Int? = lines.updateValue(span.start.line, forKey: key)
      if let earlier {
        try tolerate(
          scanner.failure(
            "the key \"\(key)\" occurs twice", at: span, hint: "first given on line \(earlier)"))
      }
      try colon(after: key)
      let member = JSON5Member(key: key, keySpan: span, value: try value(depth: depth))
      if earlier == nil { members.append(member) }
      try separator(before: "}", openedAt: opening)
    }
    return .object(members)
  }

  /// Whether the list or object ends here; its closing bracket is consumed if so.
  private mutating func closes(
    with bracket: Unicode.Scalar, openedAt opening: SourcePosition
  ) throws(ScenarioError) -> Bool {
    try scanner.skipTrivia()
    if scanner.current == nil { throw unclosed(bracket, openedAt: opening) }
    return scanner.skip(bracket)
  }

  /// Consumes the comma after an element; the closing bracket may stand in its place.
  private mutating func separator(
    before bracket: Unicode.Scalar, openedAt opening: SourcePosition
  ) throws(ScenarioError) {
    let line: Int = scanner.position.line
    try scanner.skipTrivia()
    guard let next = scanner.current else { throw unclosed(bracket, openedAt: opening) }
    if next == bracket || scanner.skip(",") { return }
    let error = scanner.failure("expected \",\" or \"\(bracket)\", not \(Self.quoted(next))")
    guard scanner.position.line > line else { throw error }
    try tolerate(error)
  }

  private func unclosed(
    _ bracket: Unicode.Scalar, openedAt opening: SourcePosition
  ) -> ScenarioError {
    let (noun, opener) = bracket == "]" ? ("a list", "[") : ("an object", "{")
    return scanner.failure(
      "the file ends inside \(noun)", hint: "its \"\(opener)\" is on line \(opening.line)")
  }

  private mutating func colon(after key: String) throws(ScenarioError) {
    try scanner.skipTrivia()
    if scanner.skip(":") { return }
    throw scanner.failure("expected \":\" after the key \"\(key)\"")
  }

  /// A character as it appears in messages; invisible ones by their number.
  static func quoted(_ scalar: Unicode.Scalar) -> String {
    let category = scalar.properties.generalCategory
    let isVisible = ![.control, .format, .unassigned, .privateUse].contains(category)
    return isVisible ? "\"\(scalar)\"" : "U+" + String(scalar.value, radix: 16, uppercase: true)
  }
}
