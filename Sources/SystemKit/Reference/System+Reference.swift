import Scenarios
import Text

extension System {
  /// Asks the system's own decoders for their keys, allowed values and defaults.
  package func reference() -> [WorkloadReference] {
    let clusters = sampleClusters()
    guard !workloads.isEmpty else {
      let none = JSON5Value.object(of: [("count", .integer(0))])
      let options = form(example: nil, in: clusters) {
        document(roles: $0, clients: none, options: $1)
      }
      return [WorkloadReference(name: "", clients: nil, options: options)]
    }
    return workloads.map { name in
      var plain = JSON5Value.object(of: [("workload", .text(name)), ("count", .integer(3))])
      if self.name == Scenario.serversProtocol {
        plain = plain.setting("command", to: Self.command)
      }
      let clients = form(example: plain, in: clusters) { roles, value in
        document(roles: roles, clients: value, options: leastOptions)
      }
      // A system may refuse a workload's defaults before it reads its options.
      let changed = (clients?.keys ?? []).filter { plain[[$0.name]] == nil }.flatMap { key in
        guard case .choice(let names) = key.form else { return [JSON5Value]() }
        return names.map { plain.setting(key.name, to: .text($0)) }
      }
      let contexts = clusters.map { ($0, plain) } + changed.map { (clusters[0], $0) }
      let options = form(example: nil, in: contexts) { context, value in
        document(roles: context.0, clients: context.1, options: value)
      }
      return WorkloadReference(name: name, clients: clients.map(withClientCount), options: options)
    }
  }

  private static var command: JSON5Value { .list([.text("./start.sh")]) }

  /// Real servers cannot do without options, and read them before the clients.
  private var leastOptions: JSON5Value? {
    guard name == Scenario.serversProtocol else { return nil }
    let program: JSON5Value = .object(of: [("command", Self.command)])
    return .object(of: [("programs", .object(of: [(roles[0].name, program)]))])
  }

  /// The scenario fills in `count` before a workload's decoder sees the section.
  private func withClientCount(_ form: ValueForm) -> ValueForm {
    guard name != Scenario.maelstromProtocol, case .object(var keys) = form,
      let place = keys.firstIndex(where: { $0.name == "count" })
    else { return form }
    keys[place].isRequired = false
    keys[place].defaultValue = .integer(Scenario.defaultClientCount)
    return .object(keys)
  }

  /// The same for the workload and the roles of one scenario, which takes far fewer probes.
  func reference(in scenario: Scenario) -> WorkloadReference {
    let (roles, clients) = (scenario.system.rolesValue.value, scenario.clients.value)
    let options = scenario.system.options?.value
    return WorkloadReference(
      name: scenario.workloadName,
      clients: form(example: clients, in: [roles]) {
        document(roles: $0, clients: $1, options: options)
      },
      options: form(example: options, in: [roles]) {
        document(roles: $0, clients: clients, options: $1)
      })
  }

  /// Probes one value, each time in the first context whose decoding gets as far as that value.
  private func form<Context>(
    example: JSON5Value?, in contexts: [Context],
    document: @escaping (Context, JSON5Value) -> JSON5Value
  ) -> ValueForm? {
    var contexts = contexts
    return DecoderProbe(example: example) { value in
      var first: ScenarioError?
      for (place, context) in contexts.enumerated() {
        guard let error = error(in: document(context, value)) else { return nil }
        if DecoderProbe.isAnswer(error) {
          contexts.swapAt(0, place)
          return error
        }
        first = first ?? error
      }
      return first
    }.form()
  }

  private func error(in document: JSON5Value) -> ScenarioError? {
    do throws(ScenarioError) {
      _ = try simulate(ScenarioFormat.scenario(of: document), [])
      return nil
    } catch {
      return error
    }
  }

  private func document(roles: JSON5Value, clients: JSON5Value, options: JSON5Value?) -> JSON5Value
  {
    ScenarioFormat.document(
      system: [("protocol", .text(name)), ("roles", roles)]
        + (options.map { [("options", $0)] } ?? []),
      clients: clients)
  }

  /// The required roles with each subset of the first seven optional ones, the empty subset first; then
  /// the required roles in two groups each, for workloads that need shards.
  private func sampleClusters() -> [JSON5Value] {
    let required = roles.filter { $0.size.lowerBound > 0 }
    let optional = roles.filter { $0.size.lowerBound == 0 }.prefix(7)
    let subsets = (0..<1 << optional.count).map { subset in
      roles.filter { role in
        optional.firstIndex(of: role).map { subset >> $0 & 1 == 1 } ?? required.contains(role)
      }
    }
    return subsets.map { cluster(of: $0, groups: 1) } + [cluster(of: required, groups: 2)]
  }

  /// Groups of three nodes, as far as each role and the limit of 31 servers allow.
  private func cluster(of roles: [Role], groups: Int) -> JSON5Value {
    let least = roles.map { role in
      let count = min(max(groups, role.groups.lowerBound), role.groups.upperBound)
      return (size: max(1, role.size.lowerBound), groups: max(1, count))
    }
    var spare = 31 - least.reduce(0) { $0 + $1.size * $1.groups }
    return .object(
      of: zip(roles, least).map { role, least in
        let extra = max(0, min(min(3, role.size.upperBound) - least.size, spare / least.groups))
        spare -= extra * least.groups
        return (
          role.name, .list(Array(repeating: .integer(least.size + extra), count: least.groups))
        )
      })
  }
}
