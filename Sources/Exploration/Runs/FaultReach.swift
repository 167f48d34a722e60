import ProtocolKit
package import Simulation

/// Which roles the random faults of a scenario can never hit.
package struct FaultReach: Codable, Hashable, Sendable {
  /// A role that one kind of fault can never hit.
  package struct Exemption: Codable, Hashable, Sendable {
    package let role: String
    package let fault: String
    package let obstacle: FaultObstacle
  }

  /// The roles of the servers, in the order of the scenario.
  package private(set) var roles: [String] = []
  private var exemptions: [Exemption] = []
  /// The roles that hold the data, if faults are meant to take them down and none can.
  private var shieldedRoles: [String] = []

  /// The reach of a scenario that is not known.
  package init() {}

  /// Examines a profile; `dataRoles` are those that hold the system's data.
  package init(of profile: FaultProfile, in cluster: ClusterShape, dataRoles: [String]) {
    let servers = cluster.roles.filter { $0.name != ClusterShape.clientRole && !$0.groups.isEmpty }
    roles = servers.map(\.name)
    var (isWanted, isPossible) = (false, false)
    for entry in profile.entries {
      let kind = entry.parameters.kind
      for role in servers {
        let obstacle = profile.obstacle(to: entry, at: role, in: cluster)
        if let obstacle {
          exemptions.append(Exemption(role: role.name, fault: kind.rawValue, obstacle: obstacle))
        }
        guard kind.takesDown, dataRoles.contains(role.name) else { continue }
        isWanted = isWanted || obstacle?.isChoiceOfVictims == false
        isPossible = isPossible || obstacle == nil
      }
    }
    if isWanted, !isPossible { shieldedRoles = roles.filter(dataRoles.contains) }
  }

  /// The exemptions that runs have not refuted: a script, or a value that varies, may reach further.
  package func exemptions(despite hits: [RoleFaults]) -> [Exemption] {
    exemptions.filter { exemption in
      !hits.contains { $0.role == exemption.role && $0.fault == exemption.fault }
    }
  }

  /// That no node with the data can be taken down, with the key to change; nil if one can, or was.
  package func shield(despite hits: [RoleFaults]) -> String? {
    let isPierced = hits.contains {
      shieldedRoles.contains($0.role) && FaultKind(rawValue: $0.fault)?.takesDown == true
    }
    let obstacles = exemptions.filter { shieldedRoles.contains($0.role) }.map(\.obstacle)
    guard !isPierced, let obstacle = FaultObstacle.allCases.first(where: obstacles.contains) else {
      return nil
    }
    return "no fault can take down a node that holds the data "
      + "(\(shieldedRoles.joined(separator: ", "))); \(obstacle.remedy)"
  }
}
