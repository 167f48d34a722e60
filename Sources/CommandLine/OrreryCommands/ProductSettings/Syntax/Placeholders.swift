/// Replaces references to variables in a value; one that has no value and no default stays as it is written.
///
/// Only the user's files give values. The environment of this process is not that of their deployment.
struct Placeholders {
  enum Style {
    /// `${name}` and `${name:default}`.
    case spring
    /// `$NAME`, `${NAME}`, `${NAME:-default}` and the other forms of the shell; `$$` is a dollar.
    case compose
    /// `$(NAME)`.
    case kubernetes
  }

  /// Ends references that lead in a circle, or that multiply.
  private static let mostReferences: Int = 64
  private static let mostBytes: Int = 1 << 16

  /// The variables that a value has referred to, squashed.
  private(set) var used: Set<String> = []
  private let style: Style
  private var variables: [String: String] = [:]
  private var budget: Int = 0

  /// Later variables replace earlier ones.
  init(_ style: Style, variables: [ProductValue]) {
    self.style = style
    for variable in variables { self.variables[key(variable.name)] = variable.text }
  }

  /// Whether a value has a reference left, or the mark of a template.
  static func remain(in text: String) -> Bool {
    text.contains("$") || text.contains("{{")
      || text.count > 2 && text.first == "@" && text.last == "@"
  }

  mutating func resolved(_ value: ProductValue) -> ProductValue {
    guard value.text.contains("$") else { return value }
    budget = Self.mostReferences
    return value.renamed(value.name, meaning: expanded(value.text[...]))
  }

  /// Spring finds `kafka.acks` in `KAFKA_ACKS`.
  private func key(_ name: String) -> String { style == .spring ? name.squashed : name }

  private mutating func expanded(_ text: Substring) -> String {
    var (result, rest): (String, Substring) = ("", text)
    while budget > 0, result.utf8.count < Self.mostBytes, let dollar = rest.firstIndex(of: "$") {
      result += rest[..<dollar]
      let (body, tail): (Substring?, Substring) = reference(in: rest[dollar...].dropFirst())
      if let body {
        budget -= 1
        result += value(of: body) ?? String(rest[dollar..<tail.startIndex])
      } else {
        result += "$"
      }
      rest = tail
    }
    return result + rest
  }

  /// What the text after a dollar refers to, and what follows that.
  private func reference(in text: Substring) -> (body: Substring?, tail: Substring) {
    let (open, close): (Character, Character) = style == .kubernetes ? ("(", ")") : ("{", "}")
    guard text.first == open else {
      guard style == .compose else { return (nil, text) }
      let name: Substring = text.prefix(while: Self.isInName)
      return name.isEmpty
        ? (nil, text.dropFirst(text.first == "$" ? 1 : 0)) : (name, text[name.endIndex...])
    }
    var depth: Int = 0
    let whole: Substring = text.prefix {
      depth += $0 == open ? 1 : $0 == close ? -1 : 0
      return depth > 0
    }
    return depth > 0 ? (nil, text) : (whole.dropFirst(), text[whole.endIndex...].dropFirst())
  }

  private mutating func value(of body: Substring) -> String? {
    let name: Substring =
      style == .compose ? body.prefix(while: Self.isInName) : body.prefix { $0 != ":" }
    var form: Substring = body[name.endIndex...]
    var found: String? = variables[key(String(name))]
    used.insert(String(name).squashed)
    guard style == .compose else {
      return (found?[...] ?? (form.isEmpty ? nil : form.dropFirst())).map { expanded($0) }
    }
    if form.first == ":" {
      form = form.dropFirst()
      if found == "" { found = nil }
    }
    if form.first == "+" { return found == nil ? "" : expanded(form.dropFirst()) }
    return (found?[...] ?? (form.first == "-" ? form.dropFirst() : nil)).map { expanded($0) }
  }

  private static func isInName(_ character: Character) -> Bool {
    character.isLetter || character.isNumber || character == "_"
  }
}
