import OrreryImages

/// Expands references such as `${NAME}` in the values of a Compose, Spring or Kubernetes file; one without a value or
/// default stays as written.
///
/// Only the user's files give values, because Orrery's own environment is not that of the user's deployment.
struct Placeholders {
  /// The syntax of references, which depends on the kind of file.
  enum Style {
    /// Spring's references are `${name}` and `${name:default}`.
    case spring
    /// Compose's references are `$NAME`, `${NAME}`, `${NAME:-default}` and the other forms of `ComposeReference`.
    case compose
    /// A reference in a Kubernetes manifest is `$(NAME)`.
    case kubernetes
  }

  /// The most `${NAME}` references that are expanded for one configuration value, so that variables which refer to each
  /// other cannot cause an endless expansion.
  private static let mostReferences: Int = 64
  /// The size at which a value stops expanding, since references to references can grow exponentially.
  private static let mostBytes: Int = 1 << 16

  /// The names of the variables that expanded values have referred to so far, in lower case and without punctuation.
  private(set) var used: Set<String> = []
  private let style: Style
  private var variables: [String: String] = [:]
  /// How many more `${NAME}` references may be expanded in the current configuration value, so that circular references
  /// end.
  private var budget: Int = 0

  /// Creates a resolver for some variables, of which later ones replace earlier ones.
  init(_ style: Style, variables: [ProductValue]) {
    self.style = style
    for variable in variables { self.variables[key(variable.name)] = variable.text }
  }

  /// Whether a text still has an unexpanded reference such as `${NAME}`, or a template's mark such as `{{name}}` or
  /// `@name@`.
  static func remain(in text: String) -> Bool {
    text.contains("$") || text.contains("{{")
      || text.count > 2 && text.first == "@" && text.last == "@"
  }

  mutating func resolved(_ value: ProductValue) -> ProductValue {
    guard value.text.contains("$") else { return value }
    budget = Self.mostReferences
    return value.renamed(value.name, meaning: expanded(value.text[...]))
  }

  /// Returns the key under which a variable is stored; Spring ignores spelling, so `kafka.acks` finds `KAFKA_ACKS`.
  private func key(_ name: String) -> String { style == .spring ? name.normalizedName : name }

  private mutating func expanded(_ text: Substring) -> String {
    guard style != .compose else { return expanded(compose: text) }
    var result: String = ""
    var rest: Substring = text
    while budget > 0, result.utf8.count < Self.mostBytes, let dollar = rest.firstIndex(of: "$") {
      result += rest[..<dollar]
      let (body, tail): (Substring?, Substring) = reference(in: rest[dollar...].dropFirst())
      result += body.flatMap { value(of: $0) } ?? String(rest[dollar..<tail.startIndex])
      rest = tail
    }
    return result + rest
  }

  private mutating func expanded(compose text: Substring) -> String {
    ComposeReference.replacingAll(in: text, upTo: Self.mostBytes) { reference in
      guard budget > 0 else { return String(reference.written) }
      switch reference.meaning(given: lookUp(reference.name)) {
      case .value(let value): return expanded(value[...])
      case .alternative(let other): return expanded(other)
      case .unset: return String(reference.written)
      }
    }
  }

  /// Splits the text after a `$` into what its brackets hold and the rest, such as `{a:1}/b` into `a:1` and `/b`;
  /// `body` is nil without brackets.
  private func reference(in text: Substring) -> (body: Substring?, tail: Substring) {
    let (open, close): (Character, Character) = style == .kubernetes ? ("(", ")") : ("{", "}")
    guard text.first == open else { return (nil, text) }
    var depth: Int = 0
    let whole: Substring = text.prefix {
      depth += $0 == open ? 1 : $0 == close ? -1 : 0
      return depth > 0
    }
    return depth > 0 ? (nil, text) : (whole.dropFirst(), text[whole.endIndex...].dropFirst())
  }

  /// Returns the expanded value for the inside of a reference, `name` or `name:default`; nil if there is neither a
  /// value nor a default.
  private mutating func value(of body: Substring) -> String? {
    let name: Substring = body.prefix { $0 != ":" }
    let fallback: Substring? = name == body ? nil : body[name.endIndex...].dropFirst()
    return (lookUp(name)?[...] ?? fallback).map { expanded($0) }
  }

  /// Returns a variable's value, or nil if it is undefined; also records the name as referred to, and counts the lookup
  /// against the limit on expansions.
  private mutating func lookUp(_ name: Substring) -> String? {
    budget -= 1
    used.insert(String(name).normalizedName)
    return variables[key(String(name))]
  }
}
