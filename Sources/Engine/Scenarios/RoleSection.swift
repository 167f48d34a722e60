import Simulation
import Text

extension StrictValue {
  /// Roles with the size of their group, or a list of sizes where there are several groups.
  func roles(mayBeEmpty: Bool) throws(ScenarioError) -> [Scenario.Role] {
    try object { (section) throws(ScenarioError) in
      var roles: [Scenario.Role] = []
      for name in section.keys {
        let value = try section.required(name)
        guard name != ClusterShape.clientRole else {
          throw value.failure("clients are counted by the section clients")
        }
        let most = ClusterShape.serverLimit
        let sizes =
          value.isList
          ? try value.list { (size) throws(ScenarioError) in try size.integer(in: 1...most) }
          : [try value.integer(in: 0...most)]
        roles.append(Scenario.Role(name: name, groups: sizes, value: value))
      }
      let servers = roles.flatMap(\.groups).reduce(0, +)
      guard servers > 0 || mayBeEmpty else {
        throw failure("\(label) must name at least one server")
      }
      guard servers <= ClusterShape.serverLimit else {
        throw failure(
          "\(label) must name at most \(ClusterShape.serverLimit) servers, not \(servers)",
          hint: "most protocols allow 31")
      }
      return roles
    }
  }
}
