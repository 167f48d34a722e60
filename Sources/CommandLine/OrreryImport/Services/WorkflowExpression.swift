/// Evaluates a `${{ … }}` of a GitHub workflow: literals, names, `!`, `==`, `!=`, `&&`, `||` and brackets.
///
/// Every value is a text, and nil is one that only GitHub knows. Such a value counts as unset before `||`, as a secret
/// is in a fork.
struct WorkflowExpression {
  private var rest: Substring
  private let lookUp: (String) -> String?

  /// Nil if the value is not known, or the expression has anything else, such as a function.
  static func value(of text: Substring, lookingUp lookUp: @escaping (String) -> String?) -> String?
  {
    var expression: WorkflowExpression = WorkflowExpression(rest: text, lookUp: lookUp)
    let value: String? = expression.either()
    return expression.rest.allSatisfy(\.isWhitespace) ? value : nil
  }

  private static func isTrue(_ value: String?) -> Bool {
    ![nil, "", "false", "0", "null"].contains(value)
  }

  private mutating func take(_ sign: String) -> Bool {
    rest = rest.drop(while: \.isWhitespace)
    guard rest.hasPrefix(sign) else { return false }
    rest = rest.dropFirst(sign.count)
    return true
  }

  private mutating func either() -> String? {
    var value: String? = both()
    while take("||") {
      let next: String? = both()
      if !Self.isTrue(value) { value = next ?? value }
    }
    return value
  }

  private mutating func both() -> String? {
    var value: String? = comparison()
    while take("&&") {
      let next: String? = comparison()
      // What depends on an unknown condition must not fall through to an alternative.
      if value == nil { rest = "?" }
      if Self.isTrue(value) { value = next }
    }
    return value
  }

  private mutating func comparison() -> String? {
    let left: String? = term()
    guard let sign = ["==", "!="].first(where: { take($0) }) else { return left }
    guard let right = term(), let left else { return nil }
    return "\((left.lowercased() == right.lowercased()) == (sign == "=="))"
  }

  private mutating func term() -> String? {
    if take("!") { return term().map { "\(!Self.isTrue($0))" } }
    if take("(") {
      let value: String? = either()
      return take(")") ? value : nil
    }
    guard
      let match = rest.prefixMatch(
        of: /'((?:[^']|'')*)'|([0-9.]+|true\b|false\b)|([\w.*-]+(?:\[[^\]]*\])?)/)
    else { return nil }
    rest = rest[match.range.upperBound...]
    guard let name = match.3 else {
      return String(match.1 ?? match.2 ?? "").replacing("''", with: "'")
    }
    return lookUp(String(name).replacing("[", with: ".").replacing(/[\]']/, with: ""))
  }
}
