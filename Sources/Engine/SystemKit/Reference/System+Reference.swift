import Scenarios
import Text

extension System {
  private typealias Decoded = Result<Scenario, ScenarioError>

  /// Asks the system's own decoders for their keys, allowed values and defaults.
  package func reference() -> [WorkloadReference] {
    let clusters = sampleClusters()
    guard !workloads.isEmpty else {
      let none = JSON5Value.object(of: [("count", .integer(0))])
      let options = formOfOptions(example: nil, in: clusters.map { ($0, none) })
      return [WorkloadReference(name: "", clients: nil, options: options)]
    }
    return workloads.map { name in
      var plain = JSON5Value.object(of: [("workload", .text(name)), ("count", .integer(3))])
      if self.name == Scenario.serversProtocol, Scenario.needsNoClients(plain) {
        plain = .object(of: [("workload", .text(name)), ("every", .text("1s"))])
        let keys = formOfClients(example: plain, in: clusters, options: leastOptions)?.keys ?? []
        return WorkloadReference(
          name: name, clients: .object(keys.filter { $0.name != "count" }),
          options: formOfOptions(example: nil, in: clusters.map { ($0, plain) }))
      }
      if self.name == Scenario.serversProtocol {
        plain = plain.setting("command", to: Self.command)
      }
      let clients = formOfClients(example: plain, in: clusters, options: leastOptions)
      // A system may refuse a workload's defaults before it reads its options.
      let changed = (clients?.keys ?? []).filter { plain[[$0.name]] == nil }.flatMap { key in
        guard case .choice(let names) = key.form else { return [JSON5Value]() }
        return names.map { plain.setting(key.name, to: .text($0)) }
      }
      let contexts = clusters.map { ($0, plain) } + changed.map { (clusters[0], $0) }
      let options = formOfOptions(example: nil, in: contexts)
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

  /// The keys of real servers' clients that have no workload.
  func formOfTestProgram() -> ValueForm? {
    let example: JSON5Value = .object(of: [("command", Self.command), ("count", .integer(1))])
    return formOfClients(example: example, in: sampleClusters(), options: leastOptions)
  }

  /// One entry of real servers' `hostnames`; a probe of all options misses it, since its free key is no valid name.
  func formOfHostname() -> ValueForm? {
    form(example: .object(of: [("nodes", .text("n1"))]), in: sampleClusters()) { roles, entry in
      decode(
        roles: roles, clients: .object(of: [("command", Self.command)]),
        options: leastOptions?.setting("hostnames", to: .object(of: [("a", entry)])))
    }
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
      clients: formOfClients(example: clients, in: [roles], options: options),
      options: formOfOptions(example: options, in: [(roles, clients)]))
  }

  /// The options of one scenario, with all else that it says.
  func formOfOptions(in scenario: Scenario) -> ValueForm? {
    DecoderProbe(example: scenario.system.options?.value) {
      error(in: .success(scenario.replacingOptions(with: $0)))
    }.form()
  }

  private func formOfClients(
    example: JSON5Value, in clusters: [JSON5Value], options: JSON5Value?
  ) -> ValueForm? {
    form(example: example, in: clusters) { decode(roles: $0, clients: $1, options: options) }
  }

  /// Only the system reads its options, so the rest of each scenario is decoded once.
  private func formOfOptions(
    example: JSON5Value?, in contexts: [(roles: JSON5Value, clients: JSON5Value)]
  ) -> ValueForm? {
    var bases: [Decoded?] = contexts.map { _ in nil }
    return form(example: example, in: Array(contexts.indices)) { place, value in
      let (roles, clients) = contexts[place]
      let base: Decoded = bases[place] ?? decode(roles: roles, clients: clients, options: nil)
      bases[place] = base
      return base.map { $0.replacingOptions(with: value) }
    }
  }

  /// Probes one value, each time in the first context whose decoding gets as far as that value.
  private func form<Context>(
    example: JSON5Value?, in contexts: [Context],
    scenario: @escaping (Context, JSON5Value) -> Decoded
  ) -> ValueForm? {
    var contexts = contexts
    return DecoderProbe(example: example) { value in
      var first: ScenarioError?
      for (place, context) in contexts.enumerated() {
        guard let error = error(in: scenario(context, value)) else { return nil }
        if DecoderProbe.isAnswer(error) {
          contexts.swapAt(0, place)
          return error
        }
        first = first ?? error
      }
      return first
    }.form()
  }

  private func error(in scenario: Decoded) -> ScenarioError? {
    do throws(ScenarioError) {
      _ = try simulateAlike(scenario.get(), [])
      return nil
    } catch {
      return error
    }
  }

  private func decode(roles: JSON5Value, clients: JSON5Value, options: JSON5Value?) -> Decoded {
    let document: JSON5Value = ScenarioFormat.document(
      system: [("protocol", .text(name)), ("roles", roles)]
        + (options.map { [("options", $0)] } ?? []),
      clients: clients)
    return Decoded { () throws(ScenarioError) in try ScenarioFormat.scenario(of: document) }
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
