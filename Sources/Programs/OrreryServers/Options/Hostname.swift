import Determinism
import OrreryBase
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Text

/// An entry of `system.options.hostnames`: a name that points at one of some nodes, and can move among them.
struct Hostname: Sendable {
  /// In lower case.
  let name: String
  /// It begins at the first.
  let nodes: [NodeID]
  let timeToLive: Nanoseconds
  /// What runs on the node that gets the name, and on the one that loses it.
  let promote: [String]?
  let demote: [String]?

  var planned: HostPlan.Hostname {
    HostPlan.Hostname(name: name, node: nodes[0].denseIndex, timeToLive: timeToLive.count)
  }
}

extension StrictValue {
  private static let mostHostnames: Int = 256

  func hostnames(in cluster: ClusterShape) throws(ScenarioError) -> [Hostname] {
    try object { (all) throws(ScenarioError) in
      guard all.keys.count <= Self.mostHostnames else {
        throw failure("there can be at most \(Self.mostHostnames) hostnames")
      }
      var hostnames: [Hostname] = []
      let reserved: [String] =
        cluster.roles.dropLast().map { $0.name.lowercased() } + ["localhost"]
        + (0..<cluster.nodeCount).map { NodeNaming.numbered.name(of: NodeID($0)) }
      for key in all.keys {
        let value: StrictValue = try all.required(key)
        guard !(reserved + hostnames.map(\.name)).contains(key.lowercased()) else {
          throw value.failure(
            "\"\(key)\" is already the name of a node, role or hostname",
            hint: "choose another, such as \(key)-primary")
        }
        hostnames.append(try value.hostname(key, in: cluster))
      }
      return hostnames
    }
  }

  private func hostname(_ name: String, in cluster: ClusterShape) throws(ScenarioError) -> Hostname
  {
    let labels: [Substring] = name.split(separator: ".", omittingEmptySubsequences: false)
    let isWellMade: Bool = labels.allSatisfy {
      (1...63).contains($0.utf8.count) && $0.first != "-" && "_\($0)".isIdentifier(besides: "-")
    }
    guard isWellMade, name.utf8.count <= 253, labels.last?.first?.isLetter == true else {
      throw failure(
        "\"\(name)\" cannot be a hostname",
        hint: "use letters, digits, dashes and dots, as in cache.internal")
    }
    return try object { (section) throws(ScenarioError) in
      let example: String = "\"\(cluster.roles[0].name)\""
      return Hostname(
        name: name.lowercased(),
        nodes: try section.required("nodes", example: example).servers(in: cluster),
        timeToLive: try section.value("ttl", default: .duration(.seconds(5))).duration(),
        promote: try section.optional("promote")?.command(),
        demote: try section.optional("demote")?.command())
    }
  }

  /// A role or a node, or a list of them.
  private func servers(in cluster: ClusterShape) throws(ScenarioError) -> [NodeID] {
    let known: [String] = cluster.names.filter {
      cluster.nodes(named: $0)?.allSatisfy(cluster.servers.contains) == true
    }
    let read = { (value: StrictValue) throws(ScenarioError) -> [NodeID] in
      cluster.nodes(named: try value.choice(of: "role or server", among: known)) ?? []
    }
    let nodes: [NodeID] = isList ? try list(read).flatMap(\.self) : try read(self)
    guard !nodes.isEmpty else {
      throw failure("\(label) must not be empty", hint: "name a role, or list its nodes")
    }
    return nodes.withoutRepeats
  }
}

extension ServerOptions {
  /// All that the nodes may run, besides the commands of faults.
  var commands: [[String]] {
    let duties: [[String]] = hostnames.flatMap { [$0.promote, $0.demote].compactMap(\.self) }
    return programs.flatMap(\.commands) + duties + actions.map(\.written)
  }

  /// Why a fault of names can never strike, given its key `name`; nil for any other fault.
  func complaint(about kind: FaultKind, name: String?) -> (message: String, hint: String)? {
    guard kind.layer == .names else { return nil }
    guard kind != .nameMove || !hostnames.isEmpty else {
      let example: String = "{ primary: { nodes: \"\(cluster.roles[0].name)\" } }"
      return ("name-move has no name to move", "add hostnames: \(example) to system.options")
    }
    let known: [String] =
      hostnames.map(\.name) + (kind == .nameMove ? [] : plan.services.map(\.name) + plan.names)
    guard let name, !known.contains(where: { $0.lowercased() == name.lowercased() }) else {
      return nil
    }
    let noun: String = kind == .nameMove ? "hostname" : "node, role or hostname"
    return (
      "\(kind.rawValue) names \"\(name)\", which is no \(noun)",
      Suggestion.hint(for: name, among: known) ?? "such as \(known[0])"
    )
  }
}

extension Scenario {
  /// Refuses a fault of names that can never strike.
  func refuseNames(beyond options: ServerOptions) throws(ScenarioError) {
    let faults: [(kind: FaultKind, values: [(name: String, value: ParameterValue)])] =
      profile.entries.map { ($0.parameters.kind, $0.parameters.values.said) }
      + script.entries.map { ($0.fault.kind, $0.scripted) }
    for (kind, values) in faults {
      var name: String?
      if case .text(let text) = values.first(where: { $0.name == "name" })?.value { name = text }
      guard let (message, hint) = options.complaint(about: kind, name: name) else { continue }
      throw (system.options ?? system.protocolValue).failure(message, hint: hint)
    }
  }
}
