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
    try section.optional(key)?.choice(of: key, among: ["production", AdversarialPreset.name]) != nil
  }

  /// A document with a preset needs no phases.
  static func completing(_ document: JSON5Value) -> JSON5Value {
    guard let faults = document[["faults"]], faults[[key]] != nil else { return document }
    guard !AdversarialPreset.isNamed(in: faults) else {
      return AdversarialPreset.completing(document)
    }
    return document.filling("phases", with: [("chaos", .text("60s")), ("quiet", .text("10s"))])
  }

  /// The section `faults` as if the preset were written out; `false` in place of a kind switches that off.
  func expanding(_ written: JSON5Value) -> JSON5Value {
    let isSmall: Bool = cluster.groups.contains { group in
      group.count <= 2 && group.nodes.contains(where: cluster.servers.contains)
    }
    let (usual, all): (Members, [(FaultKind, Members)]) =
      AdversarialPreset.isNamed(in: written)
      ? (
        AdversarialPreset.keys(beside: written, hasContract: hasContract),
        AdversarialPreset.sections(beside: written, within: chaos)
      ) : ([("swarm", .flag(true))], kinds(choosingVictims: written[["victims"]] == nil))
    let section: JSON5Value = written.filled(
      with: usual + (isSmall ? [("max_down", .integer(1))] : []))
    return all.reduce(section) { $0.filling($1.0.rawValue, with: $1.1) }.removing(
      FaultKind.allCases.map(\.rawValue).filter { written[[$0]]?.kind == .boolean(false) })
  }

  /// The longest faults outlast the usual timeouts of 5 to 30 seconds.
  ///
  /// Those that must meet a short moment, such as a job under way, are the most frequent.
  private func kinds(choosingVictims: Bool) -> [(FaultKind, Members)] {
    // With the clients among the sides, even a single server can be cut off.
    let sides: Members = options == nil ? [] : [("among", .text("all"))]
    let common: [(FaultKind, Members)] = [
      (.cut, rhythm(every: 30, lasts: (1, 40)) + sides),
      (.crash, rhythm(every: 12, lasts: (1, 15))), (.pause, rhythm(every: 16, lasts: (1, 12))),
    ]
    guard let options else { return common }
    let everyone: Members = choosingVictims ? [("victims", .text("all"))] : []
    return common + [
      (.powerLoss, rhythm(every: 40, lasts: (1, 15))),
      (.gracefulStop, rhythm(every: 6, lasts: (1, 4))), (.processKill, rhythm(every: 4)),
      (.connectionReset, rhythm(every: 6)), (.connectionDrop, rhythm(every: 15)),
      (.lostReply, rhythm(every: 4)), (.dnsFailure, rhythm(every: 20, lasts: (2, 20)) + everyone),
      (.throttle, rhythm(every: 40, lasts: (2, 15)) + [("bytes_per_second", .integer(50_000))]),
    ] + deployments(in: options) + failovers(in: options, choosingVictims: choosingVictims)
  }

  /// Rolling restarts where a role has replicas, and upgrades where one has another release.
  private func deployments(in options: JSON5Value) -> [(FaultKind, Members)] {
    let programs: [JSON5Value] = options[["programs"]]?.children.map(\.value) ?? []
    let hasReplicas: Bool = cluster.groups.contains { group in
      group.count > 1 && group.nodes.contains(where: cluster.servers.contains)
    }
    let members: Members = rhythm(every: 60, lasts: (1, 3)) + [("grace", .text("10s"))]
    if programs.contains(where: { $0[["upgrade"]] != nil }) { return [(.rollingUpgrade, members)] }
    return hasReplicas ? [(.rollingRestart, members)] : []
  }

  private func failovers(in options: JSON5Value, choosingVictims: Bool) -> [(FaultKind, Members)] {
    let holders: [JSON5Value] = (options[["hostnames"]]?.children ?? [])
      .compactMap { $0.value[["nodes"]] }
      .map { $0.children.isEmpty ? [$0] : $0.children.map(\.value) }
      .filter { $0.map(nodeCount).reduce(0, +) > 1 }.flatMap(\.self)
    guard !holders.isEmpty else { return [] }
    return [(.nameMove, rhythm(every: 20) + (choosingVictims ? [("victims", .list(holders))] : []))]
  }

  private func nodeCount(of name: JSON5Value) -> Int {
    guard case .string(let text) = name.kind else { return 0 }
    return cluster.nodes(named: text)?.count ?? 0
  }

  /// Times in seconds, which shrink in proportion if the chaos phase is shorter than a minute.
  private func rhythm(every: Int64, lasts: (Int64, Int64)? = nil) -> Members {
    let second: Nanoseconds = max(min(chaos / 60, .seconds(1)), .microseconds(1))
    let span: JSON5Value? = lasts.map { .list([JSON5Value(second * $0), JSON5Value(second * $1)]) }
    return [("every", JSON5Value(second * every))] + (span.map { [("lasts", $0)] } ?? [])
  }
}

extension JSON5Value {
  /// The object with those of some members that it lacks.
  func filled(with usual: FaultPreset.Members) -> JSON5Value {
    usual.filter { self[[$0.key]] == nil }.reduce(self) { $0.setting($1.key, to: $1.value) }
  }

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
