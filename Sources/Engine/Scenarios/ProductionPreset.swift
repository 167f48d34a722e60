import Determinism
import ProtocolKit
import Simulation
import Text

/// What `faults: { preset: "production" }` stands for; for real servers `ProductionNemesis` places its faults.
struct ProductionPreset {
  typealias Members = FaultPreset.Members
  typealias Sections = [(FaultKind, Members)]

  static let name: String = "production"
  static let mixKey: String = "mix"

  let context: PresetContext
  /// The section `faults` of the file.
  let written: JSON5Value
  /// Whether the scenario leaves the faults of real servers to `ProductionNemesis`.
  let hasOwnNemesis: Bool

  /// Adds the preset's defaults to the other sections, where a capsule keeps them.
  static func completing(_ written: JSON5Value) -> JSON5Value {
    let document: JSON5Value =
      written.filling("phases", with: [("chaos", .text("60s")), ("quiet", .text("10s"))])
    guard document[["faults", mixKey]]?.kind == .string(FaultMix.outage.rawValue) else {
      return document
    }
    let hasDrivers: Bool =
      document[["clients", "workload"]] != nil && !Scenario.needsNoClients(document[["clients"]])
    // Fewer operations during the outage would flatter the share that succeeds.
    let tapers: Bool = hasDrivers && document[["clients", "availability"]] == nil
    let pacing: Members = tapers ? [("pacing", .text("tapering"))] : []
    return document.filling("clients", with: pacing)
      .filling("limits", with: [("events", .integer(20_000_000))])
  }

  /// The mix and the length of an outage, as far as a file of real servers leaves them open.
  ///
  /// They vary like the file's own values, so that the first few runs of a campaign have the main mixes.
  static func variations(of scenario: Scenario, written: JSON5Value) -> [ScenarioVariation] {
    let path: String = "faults.\(mixKey)"
    let isOpen = { (path: String) -> Bool in
      written[path.split(separator: ".").map(String.init)[...]] == nil
        && !scenario.variations.contains { (path + ".").hasPrefix($0.path + ".") }
    }
    guard case .production = scenario.profile.nemesis else { return [] }
    // The runs of a boot share their variant, and so leave most of the choice to the nemesis. An outage needs a
    // chaos phase of minutes, which only a variant can set; it is costly, so it gets one boot in eight.
    let sharesBoots: Bool = scenario.runsPerBoot > 1
    let mixes: [FaultMix] =
      sharesBoots
      ? Array(repeating: .any, count: 7) + [.outage]
      : [.dependencies, .dependencies, .restarts, .restarts, .outage, .any, .any]
    let mix: ScenarioVariation = ScenarioVariation(
      path: path, values: mixes.map { .text($0.rawValue) }, isCovered: !sharesBoots)
    let length: ScenarioVariation = ScenarioVariation(
      path: "phases.chaos", values: ["4m", "4m", "4m", "7m", "7m", "20m"].map(JSON5Value.text),
      isCovered: false, mix: .outage)
    let varies: Bool =
      scenario.profile.isSwarm && isOpen(path)
      && !scenario.variations.contains { ["faults.preset", "faults.nemesis"].contains($0.path) }
    let hasOutage: Bool = varies || scenario.profile.mix == .outage
    return (varies ? [mix] : []) + (hasOutage && isOpen(length.path) ? [length] : [])
  }

  /// The kinds that the nemesis places: those of which the file says at most whom they hit, and how hard.
  static func kinds(of profile: FaultProfile, in document: JSON5Value) -> [FaultKind] {
    profile.entries.map(\.parameters.kind).filter { kind in
      (document[["faults", kind.rawValue]]?.children ?? [])
        .allSatisfy { ["victims", "grace", "step"].contains($0.step) }
    }
  }

  /// The keys of `faults` other than kinds.
  var keys: Members {
    [("swarm", .flag(true))] + (context.options == nil ? [] : [("victims", .list(servers))])
  }

  /// The longest faults outlast the usual timeouts of 5 to 30 seconds.
  ///
  /// Those that must meet a short moment, such as a job under way, are the most frequent.
  var sections: Sections {
    guard let options = context.options else {
      return [
        (.cut, rhythm(every: 30, lasts: (1, 40))), (.crash, rhythm(every: 12, lasts: (1, 15))),
        (.pause, rhythm(every: 16, lasts: (1, 12))),
      ]
    }
    // With the clients among the sides, even a single server can be cut off.
    let common: Sections = [
      (.cut, rhythm(every: 40, lasts: (1, 40)) + [("among", .text("all"))]),
      (.crash, rhythm(every: 20, lasts: (1, 15))), (.powerLoss, rhythm(every: 80, lasts: (1, 15))),
      (.gracefulStop, rhythm(every: 16, lasts: (1, 4))), (.processKill, rhythm(every: 16)),
      (.pause, rhythm(every: 60, lasts: (1, 12)) + everyone),
      (.processPause, rhythm(every: 20, lasts: (1, 40)) + everyone),
      (.connectionReset, rhythm(every: 6)), (.connectionDrop, rhythm(every: 20)),
      (.lostReply, rhythm(every: 5)), (.dnsFailure, rhythm(every: 60, lasts: (2, 20)) + everyone),
      (.throttle, rhythm(every: 120, lasts: (2, 15)) + [("bytes_per_second", .integer(50_000))]),
    ]
    return common + rollouts(in: options) + failovers(in: options)
      + (hasOwnNemesis ? fitted : [])
  }

  /// The kinds that suit only some programs, which the nemesis tells by what they do.
  private var fitted: Sections {
    let skew: Members = [("step", .text("2s")), ("drift_ppb", .integer(500_000))]
    return [
      (.deployment, rhythm(every: 20, lasts: (5, 5))),
      (.clockStep, rhythm(every: 24, lasts: (1, 1)) + [("step", .text("1h"))] + everyone),
      (.clock, rhythm(every: 120, lasts: (10, 60)) + skew),
      (.fullDisk, rhythm(every: 40, lasts: (1, 15))),
      (.stalledDisk, rhythm(every: 40, lasts: (2, 40))),
      (.descriptorExhaustion, rhythm(every: 60, lasts: (1, 10)) + everyone),
      (.connectionLimit, rhythm(every: 50, lasts: (1, 20))),
      (.httpError, rhythm(every: 8)), (.httpDelay, rhythm(every: 20)),
      (.httpTruncation, rhythm(every: 15)), (.datagramLoss, rhythm(every: 8, lasts: (1, 20))),
      (.lateRequest, rhythm(every: 15)),
    ]
  }

  /// The roles but for jobs, which have ended before the faults begin.
  private var servers: [JSON5Value] {
    let roles: [ClusterShape.Role] = context.serverRoles
    let lasting: [ClusterShape.Role] = roles.filter { !context.isJob($0) }
    return (lasting.isEmpty ? roles : lasting).map { .text($0.name) }
  }

  private var everyone: Members {
    guard written[["victims"]] == nil, !context.cluster.clients.isEmpty else { return [] }
    return [("victims", .list(servers + [.text(ClusterShape.clientRole)]))]
  }

  /// Rolling restarts where a role has replicas, and upgrades where one has another release.
  private func rollouts(in options: JSON5Value) -> Sections {
    let programs: [JSON5Value] = options[["programs"]]?.children.map(\.value) ?? []
    let hasReplicas: Bool = context.serverRoles.contains { $0.groups.contains { $0.count > 1 } }
    let members: Members = rhythm(every: 60, lasts: (1, 3)) + [("grace", .text("10s"))]
    if programs.contains(where: { $0[["upgrade"]] != nil }) { return [(.rollingUpgrade, members)] }
    return hasReplicas ? [(.rollingRestart, members)] : []
  }

  private func failovers(in options: JSON5Value) -> Sections {
    let holders: [JSON5Value] = (options[["hostnames"]]?.children ?? [])
      .compactMap { $0.value[["nodes"]] }
      .map { $0.children.isEmpty ? [$0] : $0.children.map(\.value) }
      .filter { $0.map(nodeCount).reduce(0, +) > 1 }.flatMap(\.self)
    guard !holders.isEmpty else { return [] }
    let victims: Members = written[["victims"]] == nil ? [("victims", .list(holders))] : []
    return [(.nameMove, rhythm(every: 20) + victims)]
  }

  private func nodeCount(of name: JSON5Value) -> Int {
    guard case .string(let text) = name.kind else { return 0 }
    return context.cluster.nodes(named: text)?.count ?? 0
  }

  /// Times in seconds, which shrink in proportion if the chaos phase is shorter than a minute.
  private func rhythm(every: Int64, lasts: (Int64, Int64)? = nil) -> Members {
    let second: Nanoseconds = max(min(context.chaos / 60, .seconds(1)), .microseconds(1))
    let span: JSON5Value? = lasts.map { .list([JSON5Value(second * $0), JSON5Value(second * $1)]) }
    return [("every", JSON5Value(second * every))] + (span.map { [("lasts", $0)] } ?? [])
  }
}
