import ProtocolKit
import Simulation
public import Text

/// The section `system.nodes`: options of single servers, of groups or of roles.
///
///     nodes: { n2: { election_timeout: "50ms" } }
extension Scenario {
  /// Some servers, and the entries of the section that apply to each of them.
  package struct NodeOptions: Sendable {
    /// The indices of the servers in `cluster.servers`.
    package fileprivate(set) var places: [Int]
    /// Each labelled with its key; a later one overrides an earlier one.
    package let entries: [StrictValue]
  }

  /// The servers that have options of their own, grouped by the entries that name them.
  ///
  /// An entry that names fewer nodes overrides one that names more, wherever they stand in the file.
  package func nodeOptions() throws(ScenarioError) -> [NodeOptions] {
    guard var section = try system.nodes?.peek(),
      case .object(let members) = system.nodes?.value.kind
    else { return [] }
    var named: [(nodes: [NodeID], entry: StrictValue)] = []
    for member in members {
      let entry: StrictValue = try section.required(member.key)
      let nodes: [NodeID] = try nodes(namedBy: member)
      if try !entry.peek().keys.isEmpty { named.append((nodes, entry)) }
    }
    named.sort { $0.nodes.count > $1.nodes.count }
    var groups: [NodeOptions] = []
    for (place, server) in cluster.servers.enumerated() {
      let entries: [StrictValue] = named.filter { $0.nodes.contains(server) }.map(\.entry)
      if let known = groups.firstIndex(where: { $0.entries.map(\.label) == entries.map(\.label) }) {
        groups[known].places.append(place)
      } else if !entries.isEmpty {
        groups.append(NodeOptions(places: [place], entries: entries))
      }
    }
    return groups
  }

  /// The scenario as some servers read it: with their options in place of the common ones.
  package func merging(_ own: NodeOptions) -> Scenario {
    let common: JSON5Value = system.options?.value ?? own.entries[0].value
    return replacingOptions(with: own.entries.reduce(common) { $0.merging($1.value) })
  }

  private func nodes(namedBy member: JSON5Member) throws(ScenarioError) -> [NodeID] {
    let key: JSON5Value = JSON5Value(.string(member.key), at: member.keySpan)
    let name: StrictValue = StrictValue(key, label: "nodes", in: source)
    let nodes: [NodeID] = try name.nodes(cluster)
    guard nodes.contains(where: cluster.servers.contains) else {
      throw name.failure(
        "only servers have options of their own, and \"\(member.key)\" names none",
        hint: "there are \(cluster)")
    }
    return nodes
  }
}

extension Scenario.System {
  /// The values that `system.nodes` gives an option; none if all nodes have the common one.
  ///
  /// Nested keys are joined by dots. A system asks this to waive a rule that needs one value for all.
  public func valuesPerNode(of option: String) -> [StrictValue] {
    guard let nodes else { return [] }
    let path: [String] = option.split(separator: ".").map(String.init)
    return nodes.value.children.compactMap { entry in
      ([entry.step] + path).reduce(nodes as StrictValue?) { value, key in
        var section: StrictObject? = try? value?.peek()
        return section?.optional(key)
      }
    }
  }
}

extension JSON5Value {
  /// The value with another laid over it: objects are merged key by key, and anything else is replaced.
  fileprivate func merging(_ other: JSON5Value) -> JSON5Value {
    guard case .object(var members) = kind, case .object(let others) = other.kind else {
      return other
    }
    for new in others {
      let old: JSON5Value? = self[[new.key]]
      members.removeAll { $0.key == new.key }
      members.append(
        JSON5Member(key: new.key, keySpan: new.keySpan, value: old?.merging(new.value) ?? new.value)
      )
    }
    return JSON5Value(.object(members), at: other.span)
  }
}
