import OrreryImages
import OrreryLinux
import OrreryUserFiles
import Supervisor
import Text

/// The key `clients.substitute`: the user's variables for which `${NAME}` stands in the clients' `command` and `env`.
///
/// It keeps secrets out of a scenario. Before `{NAME}` with such a name, `$$` stands for one dollar sign.
struct Substitution: Hashable, Sendable {
  var variables: [ServerProgram.Pair] = []

  /// The values that `orrery test` has taken from its command, and that no variable of the user's has.
  var secretsOfCommand: [String] {
    variables.compactMap { UserEnvironment.value(of: SecretVariable.carrier(of: $0.name)) }
  }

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
  /// Puts the secrets of the file that `secrets_from` names in place of the references to them, and returns them.
  mutating func revealSecrets(at place: StrictValue) throws(ScenarioError) -> [String] {
    guard let path = secretSource else { return [] }
    guard
      let secrets = FileSecrets(
        at: path.hasPrefix("/") ? path : "\(plan.folder)/\(path)")
    else {
      throw place.failure(
        "cannot read the secrets in \(path)", hint: "it is sought in \(plan.folder)")
    }
    let reveal = { (text: String) throws(ScenarioError) -> String in
      if let whole = secrets.revealing(text) { return whole }
      throw place.failure(
        "\(path) no longer has a secret that this scenario refers to", hint: "run orrery test again"
      )
    }
    for (index, var program) in programs.enumerated() {
      program.command = try program.command.map(reveal)
      program.setup = try program.setup?.map(reveal)
      program.readiness.command = try program.readiness.command?.map(reveal)
      program.environment = try program.environment.map { (pair) throws(ScenarioError) in
        ServerProgram.Pair(name: pair.name, text: try reveal(pair.text))
      }
      for place in program.layout.placements.indices {
        let content: String? = try program.layout.placements[place].content.map(reveal)
        program.layout.placements[place].content = content
      }
      programs[index] = program
    }
    let texts: [String] = programs.flatMap(\.texts)
    return secrets.values.filter { value in texts.contains { $0.utf8.contains(value.utf8) } }
  }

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
      let text: String? =
        UserEnvironment.value(of: SecretVariable.carrier(of: name)) ?? UserEnvironment.value(
          of: name)
        ?? known.first { $0.name == name }?.value
      guard let text else {
        throw value.failure("the variable \(name) is required", hint: "export it in your shell")
      }
      return ServerProgram.Pair(name: name, text: text)
    }
    programs[programs.count - 1].substitution = Substitution(variables: variables)
  }
}
