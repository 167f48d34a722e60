import OrreryBase
import Text

/// A result line of the Test Anything Protocol, such as `ok 3 - adds # SKIP no database`.
struct TAPLine {
  /// The words after `#` that skip a test or expect it to fail; the last is that of Node.js.
  private static let directives: [String] = ["skip", "todo", "expected failure"]

  let isOK: Bool
  let number: Int?
  /// The description, or the number if it has none; it is the same whatever the outcome.
  let name: String
  /// The reason after a directive, which may be empty; nil without a directive.
  let skipReason: String?
  /// Whether it has a number or a dash, which a line of prose that begins with `ok` lacks.
  let isFormal: Bool

  /// Reads a trimmed line; nil if it is no result.
  init?(_ text: String) {
    // Go's line for a package that has passed begins with `ok` too.
    guard let rest = text.following("not ok") ?? text.following("ok"),
      rest.isEmpty || rest.hasPrefix(" "), !rest.hasPrefix("  \t")
    else { return nil }
    isOK = text.utf8.first == UInt8(ascii: "o")
    let (head, reason): (String, String?) = Self.splitAtDirective(rest)
    skipReason = reason
    number = Int(head.trimmed.prefix(while: \.isNumber))
    isFormal = number != nil || head.hasPrefix(" - ")
    let description: String = String(head.drop { $0.isNumber || $0 == " " || $0 == "-" })
    name = (description.isEmpty ? head : description.before(" # ") ?? description).trimmed
  }

  /// Whether it reports a failure that was not expected.
  var isFailure: Bool { !isOK && skipReason == nil }

  /// Returns the text before a directive such as `# SKIP`, and the reason after it; the reason is nil without one.
  static func splitAtDirective(_ text: String) -> (head: String, reason: String?) {
    guard text.has("#") else { return (text, nil) }
    for sign in text.indices where text[sign] == "#" && text[..<sign].last != "\\" {
      let rest: String = String(text[sign...].dropFirst())
      guard text[..<sign].last == " " || rest.hasPrefix(" "),
        let word = directives.first(where: rest.trimmed.lowercased().hasPrefix)
      else { continue }
      return (String(text[..<sign]), String(rest.trimmed.dropFirst(word.count)).after(" ") ?? "")
    }
    return (text, nil)
  }

  /// The number of tests in a plan such as `1..4`; nil for any other line.
  static func plan(in text: String) -> Int? {
    text.following("1..").flatMap { Int(($0.before("#") ?? $0).trimmed) }
  }
}
