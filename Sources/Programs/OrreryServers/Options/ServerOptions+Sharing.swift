import ProtocolKit
import Simulation
import Supervisor
import Text

/// What roles share besides the network: volumes, and a network namespace.
extension ServerOptions {
  /// Errors stand at `place`, since each is about several roles.
  mutating func planSharing(at place: StrictValue) throws(ScenarioError) {
    let mounted: [String] = programs.flatMap(\.layout.shared).map(\.volume)
    var served: [String] = []
    for (role, program) in zip(cluster.roles, programs) {
      for volume in program.layout.exports.map(\.volume) {
        guard mounted.contains(volume) else {
          throw place.failure(
            "\(role.name) exports the volume \(volume), which no role mounts",
            hint: Suggestion.hint(for: volume, among: mounted)
              ?? "add volumes: [\"\(volume):/data\"] to a role")
        }
        guard role.nodes.count == 1, !served.contains(volume) else {
          throw place.failure(
            "the volume \(volume) needs exactly one server", hint: "give \(role.name) one node")
        }
        served.append(volume)
      }
      guard let owner = program.networkOwner else { continue }
      try share(networkOf: owner, with: role.nodes, at: place)
    }
  }

  private mutating func share(networkOf owner: String, with nodes: [NodeID], at place: StrictValue)
    throws(ScenarioError)
  {
    let owners: [String] = zip(cluster.roles, programs).filter {
      $1.networkOwner == nil && !$0.nodes.isEmpty
    }.map(\.0.name)
    guard owners.contains(owner) else {
      throw place.failure(
        "network_of names \"\(owner)\", which is no role with a network of its own",
        hint: "use one of \(owners.joined(separator: ", "))")
    }
    let hosts: [NodeID] = cluster.nodes(of: owner)
    for (index, node) in nodes.enumerated() {
      plan.layouts[node.denseIndex].settings.networkOwner = hosts[index % hosts.count].denseIndex
    }
  }

  /// The nodes that mount the shared volume in which a story's file lies; none for a file of one node.
  func nodes(sharing file: String) -> [NodeID] {
    let all: [NodeLayout.Mount] = plan.layouts.flatMap(\.shared)
    let volumes: [String] = all.filter { file.hasPrefix($0.path) }.map(\.volume)
    return plan.layouts.indices.filter {
      plan.layouts[$0].shared.contains { volumes.contains($0.volume) }
    }.map { NodeID($0) }
  }
}
