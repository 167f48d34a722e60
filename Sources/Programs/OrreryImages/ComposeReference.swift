/// A reference to a variable in Compose's syntax: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and so on.
///
/// This type knows only the syntax. Its callers decide where values come from, and what an unset variable becomes.
package struct ComposeReference {
  /// What a reference stands for, given the value of its variable.
  package enum Meaning {
    /// The value of the variable, or an empty text for `${NAME+other}` if the variable is unset.
    case value(String)
    /// The text after `-` or `+`, which may have references of its own.
    case alternative(Substring)
    /// The variable has no value, and the reference gives no default.
    case unset
  }

  /// The whole reference as it is written, from its dollar sign on.
  package let written: Substring
  package let name: Substring
  /// What follows the name within the braces, such as `:-default`.
  private let modifier: Substring

  /// Applies the reference's modifier to the value of its variable; after a colon, an empty value counts as unset.
  package func meaning(given value: String?) -> Meaning {
    let found: String? = modifier.first == ":" && value == "" ? nil : value
    let operation: Substring = modifier.trimmingPrefix(":")
    if operation.first == (found == nil ? "-" : "+") { return .alternative(operation.dropFirst()) }
    if let found { return .value(found) }
    return operation.first == "+" ? .value("") : .unset
  }

  /// Replaces each reference in a text, and `$$` by a dollar sign.
  ///
  /// Once the result has `limit` bytes, the rest of the text stays as it is.
  package static func replacingAll(
    in text: Substring, upTo limit: Int, by replacement: (ComposeReference) -> String
  ) -> String {
    var result: String = ""
    var rest: Substring = text
    while result.utf8.count < limit, let dollar = rest.firstIndex(of: "$") {
      result += rest[..<dollar]
      rest = rest[dollar...].dropFirst()
      var body: Substring = name(beginning: rest)
      if rest.first == "{" {
        var openBraces: Int = 0
        body = rest.prefix {
          openBraces += $0 == "{" ? 1 : $0 == "}" ? -1 : 0
          return openBraces > 0
        }.dropFirst()
      }
      rest = rest[body.endIndex...].dropFirst(rest.first == "{" || rest.first == "$" ? 1 : 0)
      let variable: Substring = name(beginning: body)
      let reference: ComposeReference = ComposeReference(
        written: text[dollar..<rest.startIndex], name: variable,
        modifier: body[variable.endIndex...])
      result += body.isEmpty ? "$" : replacement(reference)
    }
    return result + rest
  }

  /// Returns the name of a variable with which a text begins, or an empty text.
  static func name(beginning text: Substring) -> Substring {
    text.prefix {
      text.first?.isNumber == false && $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_")
    }
  }
}
