import Determinism
import ProtocolKit
import Simulation
import Text

/// `faults.preset`: a swarm of the faults that suit a scenario's roles, which the keys beside it override.
///
/// Its kinds, rates and lengths are part of what a seed means.
struct FaultPreset {
  typealias Members = [(key: String, value: JSON5Value)]

  static let key: String = "preset"

  let cluster: ClusterShape
  let chaos: Nanoseconds
  /// `system.options` of real servers; nil for any other system.
  let options: JSON5Value?
  /// Whether the scenario says what its system `assumes`.
  let hasContract: Bool

  /// Reads the key, from a section that has been expanded.
  static func isNamed(in section: inout StrictObject) throws(ScenarioError) -> Bool {
    try section.optional(key)?.choice(
      of: key, among: [ProductionPreset.name, AdversarialPreset.name]) != nil
  }

  /// A document with a preset needs no phases, and its real servers are preempted.
  static func completing(_ written: JSON5Value) -> JSON5Value {
    guard let faults = written[["faults"]], faults[[key]] != nil else { return written }
    var document: JSON5Value = written
    if let system = written[["system"]], system[["options", "programs"]] != nil {
      document = written.setting(
        "system", to: system.filling("options", with: [("preemption", .flag(true))]))
    }
    return AdversarialPreset.isNamed(in: faults)
      ? AdversarialPreset.completing(document) : ProductionPreset.completing(document)
  }

  var serverRoles: [ClusterShape.Role] {
    cluster.roles.filter { $0.nodes.contains(where: cluster.servers.contains) }
  }

  func isJob(_ role: ClusterShape.Role) -> Bool {
    options?[["programs", role.name, "ready", "exit"]]?.kind == .boolean(true)
  }

  /// The section `faults` as if the preset were written out; `false` in place of a kind switches that off.
  func expanding(_ written: JSON5Value) -> JSON5Value {
    let isSmall: Bool = serverRoles.contains { role in
      !isJob(role) && role.groups.contains { (1...2).contains($0.count) }
    }
    let production: ProductionPreset = ProductionPreset(preset: self, written: written)
    let (usual, all): (Members, [(FaultKind, Members)]) =
      AdversarialPreset.isNamed(in: written)
      ? (
        AdversarialPreset.keys(beside: written, hasContract: hasContract),
        AdversarialPreset.sections(beside: written, within: chaos)
      ) : (production.keys, production.sections)
    let section: JSON5Value = written.filled(
      with: usual + (isSmall ? [("max_down", .integer(1))] : []))
    return all.reduce(section) { $0.filling($1.0.rawValue, with: $1.1) }.removing(
      FaultKind.allCases.map(\.rawValue).filter { written[[$0]]?.kind == .boolean(false) })
  }
}

extension JSON5Value {
  /// Fills the object under a key; any other value stays, for its reader to refuse.
  func filling(_ key: String, with usual: FaultPreset.Members) -> JSON5Value {
    let own: JSON5Value = self[[key]] ?? .object(of: [])
    guard case .object = own.kind, usual.contains(where: { own[[$0.key]] == nil }) else {
      return self
    }
    return setting(key, to: own.filled(with: usual))
  }
}

extension Scenario.System {
  /// The section `faults` with its preset written out, if it has one.
  func faults(
    in file: inout StrictObject, of source: SourceText, for cluster: ClusterShape,
    in world: Scenario.World
  ) throws(ScenarioError) -> StrictValue? {
    guard let faults = file.optional("faults") else { return nil }
    guard faults.value[[FaultPreset.key]] != nil else { return faults }
    let isAdversarial: Bool = AdversarialPreset.isNamed(in: faults.value)
    if isAdversarial, !isOfServers {
      throw (faults.values(of: FaultPreset.key).first ?? faults).failure(
        "the preset \(AdversarialPreset.name) is for real servers",
        hint: #"use preset: "production" with nemesis: "adaptive""#)
    }
    let preset: FaultPreset = FaultPreset(
      cluster: cluster, chaos: isAdversarial ? world.usualChaos : world.chaos,
      options: isOfServers ? options?.value ?? .object(of: []) : nil,
      hasContract: file.optional("assumes") != nil)
    return StrictValue(preset.expanding(faults.value), label: faults.label, in: source)
  }
}
