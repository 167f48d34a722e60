import OrreryImages
import OrreryLinux
import Supervisor
import Text

/// The key `clients.substitute`: the user's variables for which `${NAME}` stands in the clients' `command` and `env`.
///
/// It keeps secrets out of a scenario. Before `{NAME}` with such a name, `$$` stands for one dollar sign.
struct Substitution: Hashable, Sendable {
  var variables: [ServerProgram.Pair] = []

  /// Replaces the references in a text, and those to a node's variables around them; a value is inserted as it is.
  func apply(to text: String, with given: [ServerProgram.Pair]) -> String {
    guard !variables.isEmpty, text.utf8.contains(UInt8(ascii: "$")) else {
      return text.expanding(given)
    }
    var (result, literal, rest): (String, String, Substring) = ("", "", text[...])
    for match in text.matches(of: /(\$+)\{(\w+)\}/) {
      guard let variable = variables.first(where: { $0.name == match.2 }) else { continue }
      literal += rest[..<match.range.lowerBound] + match.1.prefix(match.1.count / 2)
      rest = text[match.range.upperBound...]
      if match.1.count.isMultiple(of: 2) {
        literal += "{\(variable.name)}"
      } else {
        result += literal.expanding(given) + variable.text
        literal = ""
      }
    }
    return result + (literal + rest).expanding(given)
  }
}

extension ServerOptions {
  /// Looks up the values in the user's shell, and else in files such as `.env` of the workspace, which must be known.
  mutating func addSubstitution(of names: [StrictValue]) throws(ScenarioError) {
    guard let first = names.first else { return }
    guard let workspace = programs.last?.layout.workspace else {
      throw first.failure("substitute needs a workspace", hint: #"add workspace: ".""#)
    }
    let known: [SecretVariable] = SecretVariable.all(
      inheriting: ServerEnvironment.portableNames, in: workspace)
    let variables: [ServerProgram.Pair] = try names.map { (value) throws(ScenarioError) in
      let name: String = try value.inheritedName()
      let text: String? = UserEnvironment.value(of: name) ?? known.first { $0.name == name }?.value
      guard let text else {
        throw value.failure("the variable \(name) is required", hint: "export it in your shell")
      }
      return ServerProgram.Pair(name: name, text: text)
    }
    programs[programs.count - 1].substitution = Substitution(variables: variables)
  }
}
