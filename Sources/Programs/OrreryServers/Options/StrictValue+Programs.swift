import Supervisor
import Text

/// The commands, names and variables of a role.
extension StrictValue {
  /// A string that can be handed to a program.
  func text(mayBeEmpty: Bool = false) throws(ScenarioError) -> String {
    let text: String = try string()
    guard !text.utf8.contains(0) else {
      throw failure("\(label) must not contain a null character")
    }
    guard mayBeEmpty || !text.isEmpty else { throw failure("\(label) must not be empty") }
    return text
  }

  func words() throws(ScenarioError) -> [String] {
    try list { (word) throws(ScenarioError) in try word.text(mayBeEmpty: true) }
  }

  func roles(among earlier: [String]) throws(ScenarioError) -> [String] {
    guard isList else { return [try choice(of: "earlier role", among: earlier)] }
    return try list { (role) throws(ScenarioError) in
      try role.choice(of: "earlier role", among: earlier)
    }
  }

  func command() throws(ScenarioError) -> [String] {
    let words: [String] = try words()
    guard words.first?.isEmpty ?? true else { return words }
    throw failure("\(label) must name a program", hint: #"such as ["./start.sh", "an-argument"]"#)
  }

  func userName() throws(ScenarioError) -> String {
    let name: String = try text()
    guard name.isIdentifier(besides: "-") else {
      throw failure("user must be a name, such as postgres")
    }
    return name
  }

  func inheritedName() throws(ScenarioError) -> String {
    let name: String = try text()
    guard name.isIdentifier() else {
      throw failure("\"\(name)\" is no name of a variable", hint: "write each name in full")
    }
    guard name.hasPrefix("ORRERY_") else { return name }
    throw failure("the variables that begin with ORRERY_ are Orrery's own", hint: "remove it")
  }

  func pairs(mayBeEmpty: Bool = false) throws(ScenarioError) -> [ServerProgram.Pair] {
    try object { (section) throws(ScenarioError) in
      var pairs: [ServerProgram.Pair] = []
      for name in section.keys {
        let text: String = try section.required(name).text(mayBeEmpty: mayBeEmpty)
        pairs.append(ServerProgram.Pair(name: name, text: text))
      }
      return pairs
    }
  }

  /// Each is the text of a log line, or `{ function: "name" }`.
  func marks() throws(ScenarioError) -> ([ServerProgram.Pair], [BreakpointPlan.Mark]) {
    try object { (section) throws(ScenarioError) in
      var (lines, functions): ([ServerProgram.Pair], [BreakpointPlan.Mark]) = ([], [])
      for name in section.keys {
        let value: StrictValue = try section.required(name)
        guard case .object = value.value.kind else {
          lines.append(ServerProgram.Pair(name: name, text: try value.text()))
          continue
        }
        let function: String = try value.object { (mark) throws(ScenarioError) in
          try mark.required("function", example: #""store.compact""#).text()
        }
        functions.append(BreakpointPlan.Mark(name: name, function: function))
      }
      return (lines, functions)
    }
  }

  func variables(isForImage: Bool) throws(ScenarioError) -> [ServerProgram.Pair] {
    let variables: [ServerProgram.Pair] = try pairs(mayBeEmpty: true)
    for name in variables.map(\.name) {
      if isForImage, !name.isEmpty, !name.utf8.contains(where: "=\0".utf8.contains) { continue }
      guard name.isIdentifier() else { throw failure("\"\(name)\" is no name of a variable") }
      guard name.hasPrefix("LD_") || ["PATH", "BASH_ENV", "ENV"].contains(name) else { continue }
      throw failure(
        "\(name) would change which code an allowed command runs", hint: "set it in a start script")
    }
    return variables
  }
}
