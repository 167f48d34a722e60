import Scenarios
import Text

extension Scenario.System {
  /// Throws an error at the place in the file unless the roles are those that a system has.
  func require(_ declared: [System.Role]) throws(ScenarioError) {
    guard !isOfServers else { return }
    for given in roles { try given.require(declared) }
    // Most systems keep nodes in a `NodeSet`; one that does not declares a larger role.
    let limit = max(31, declared.map(\.size.upperBound).max() ?? 0)
    let servers = roles.flatMap(\.groups).reduce(0, +)
    guard servers <= limit else {
      throw rolesValue.failure("roles must name between 1 and \(limit) servers, not \(servers)")
    }
    try requirePresence(of: declared)
  }

  /// Throws an error for the first role that a system cannot do without and the scenario lacks.
  func requirePresence(of declared: [System.Role]) throws(ScenarioError) {
    for role in declared where role.size.lowerBound > 0 && !isOfServers {
      guard roles.contains(where: { $0.name == role.name }) else {
        throw rolesValue.failure(
          "missing role \"\(role.name)\"",
          hint: "add \(role.name): \(role.size.lowerBound)"
        ).expecting(.key(role.name))
      }
    }
  }
}

extension Scenario.Role {
  fileprivate func require(_ declared: [System.Role]) throws(ScenarioError) {
    guard let role = declared.first(where: { $0.name == name }) else {
      let names = declared.map(\.name)
      throw value.failure(
        "unknown role \"\(name)\"",
        hint: Suggestion.hint(for: name, among: names) ?? "one of \(names.joined(separator: ", "))")
    }
    guard role.groups.contains(groups.count) else {
      throw value.failure(
        "the role \"\(name)\" has \(groups.count) groups",
        hint: "its number of groups must be \(Self.words(role.groups))")
    }
    guard let size = groups.first(where: { !role.size.contains($0) }) else { return }
    throw value.failure("\(name) must be \(Self.words(role.size)), not \(size)")
  }

  private static func words(_ range: ClosedRange<Int>) -> String {
    range.count == 1 ? "\(range.lowerBound)" : "\(range.lowerBound) to \(range.upperBound)"
  }
}
