import Determinism
import ProtocolKit
import Simulation
import Text

/// One kind of trouble at an intensity that an ordinary swarm hardly reaches.
///
/// A stress is an edit of the scenario, so a shrunk run needs no word of it. It turns up only what the scenario
/// has already: a system that does not promise to survive duplicates or power loss gets none.
enum Stress: String, CaseIterable {
  case none
  case heavyLoss = "heavy-loss"
  case heavyDuplication = "heavy-duplication"
  case shortHoldBack = "short-hold-back"
  case longHoldBack = "long-hold-back"
  case restartStorm = "restart-storm"
  case slowDisk = "slow-disk"
  case crashAfterWrite = "crash-after-write"
  case crashAfterSync = "crash-after-sync"
  case crashAfterSend = "crash-after-send"
  case powerLossAfterWrite = "power-loss-after-write"
  case powerLossAfterSync = "power-loss-after-sync"
  case powerLossAfterSend = "power-loss-after-send"

  private typealias Members = [(key: String, value: JSON5Value)]

  static let key: String = "stress"
  /// The path of the variation that draws one.
  static let path: String = "faults.\(key)"

  /// Whether a scenario has the trouble that it turns up.
  func applies(to scenario: Scenario) -> Bool {
    let links = scenario.world.links
    switch self {
    case .none: return true
    case .heavyLoss: return links.loss.numerator > 0
    case .heavyDuplication: return links.duplication.numerator > 0
    case .shortHoldBack, .longHoldBack: return links.reordering.numerator > 0
    case .restartStorm: return basis(in: scenario) != nil
    // The others need the simulated disk or aimed faults, which an external program does not have.
    default: return basis(in: scenario) != nil && scenario.cluster.naming == .numbered
    }
  }

  /// The scenario's own fault whose victims it takes.
  private func basis(in scenario: Scenario) -> FaultKind? {
    let kinds: [FaultKind] =
      switch self {
      case .powerLossAfterWrite, .powerLossAfterSync, .powerLossAfterSend: [.powerLoss]
      case .slowDisk: [.slowDisk, .powerLoss]
      default: [.crash, .powerLoss, .crashLoop]
      }
    return kinds.first { kind in scenario.profile.entries.contains { $0.parameters.kind == kind } }
  }

  /// The document of a scenario under this stress; times are shares of the chaos phase.
  func edited(_ scenario: Scenario) -> JSON5Value {
    let share = { (divisor: Int64) in
      JSON5Value(max(scenario.world.chaos / divisor, .microseconds(1)))
    }
    let rhythm = { (every: Int64, shortest: Int64, longest: Int64) -> Members in
      [
        ("first", share(4)), ("every", share(every)),
        ("lasts", .list([share(shortest), share(longest)])),
      ]
    }
    let network = { (members: Members) in Self.setting(members, in: "network", of: scenario) }
    let fault = { (kind: FaultKind, members: Members) in adding(kind, with: members, to: scenario) }
    let aimed = { (point: CrashPoint, losesPower: Bool) in
      fault(
        .aimedCrash,
        rhythm(3, 10, 2) + [
          ("after", .text(point.rawValue)),
          ("probability", .decimal(point == .send ? "0.01" : "0.05")),
          ("down", .list([share(3_000), share(30)])), ("power", .flag(losesPower)),
        ])
    }
    return switch self {
    case .none: network([])
    case .heavyLoss: network([("loss", .decimal("0.4"))])
    case .heavyDuplication: network([("duplication", .decimal("0.7"))])
    case .shortHoldBack: network([("reordering", .decimal("0.6")), ("hold_back", share(200))])
    case .longHoldBack: network([("reordering", .decimal("0.1")), ("hold_back", share(2))])
    case .restartStorm: fault(.crashLoop, rhythm(1, 4, 1) + Self.storm(timed: share))
    case .slowDisk:
      fault(.slowDisk, rhythm(2, 6, 2) + [("factor", .integer(Self.slowdown(in: scenario)))])
    case .crashAfterWrite, .powerLossAfterWrite: aimed(.write, self == .powerLossAfterWrite)
    case .crashAfterSync, .powerLossAfterSync: aimed(.sync, self == .powerLossAfterSync)
    case .crashAfterSend, .powerLossAfterSend: aimed(.send, self == .powerLossAfterSend)
    }
  }

  private func adding(_ kind: FaultKind, with members: Members, to scenario: Scenario) -> JSON5Value
  {
    let victims = basis(in: scenario).flatMap {
      scenario.document[["faults", $0.rawValue, "victims"]]
    }
    let section = JSON5Value.object(of: members + (victims.map { [("victims", $0)] } ?? []))
    return Self.setting([(kind.rawValue, section)], in: "faults", of: scenario)
  }

  /// A sync that begins just before the heal keeps its length, so it must be short beside the quiet phase.
  private static func slowdown(in scenario: Scenario) -> Int64 {
    let usual = max(scenario.world.journalSync.steady.shortest.count, 1)
    return min(max(scenario.world.quiet.count / 40 / usual, 2), 200)
  }

  private static func storm(timed share: (Int64) -> JSON5Value) -> Members {
    [("down", .list([share(3_000), share(100)])), ("up", .list([share(1_000), share(20)]))]
  }

  /// The document with some keys of a section set, and without the key that asked for the stress.
  private static func setting(
    _ members: Members, in name: String, of scenario: Scenario
  ) -> JSON5Value {
    let document =
      scenario.document.changing(["faults"]) { $0.removing([key]) } ?? scenario.document
    guard !members.isEmpty else { return document }
    let section = document[[name]] ?? .object(of: [])
    return document.setting(name, to: members.reduce(section) { $0.setting($1.key, to: $1.value) })
  }
}

extension Scenario {
  /// The scenario under the stress that `faults.stress` names; with `any`, each seed draws one.
  func stressed() throws(ScenarioError) -> Scenario {
    guard let written = document[["faults", Stress.key]] else { return self }
    let value = StrictValue(written, label: Stress.key, in: source)
    let possible = Stress.allCases.filter { $0.applies(to: self) }
    guard let stress = Stress(rawValue: try value.string()) else {
      guard possible.count > 1 else {
        throw value.failure(
          "there is nothing to stress", hint: "add loss, duplication, reordering or a random crash")
      }
      var scenario = self
      scenario.variations.append(
        ScenarioVariation(path: Stress.path, values: possible.map { .text($0.rawValue) }))
      return scenario
    }
    // Another variation may have taken away what the stress needs.
    let edited = (possible.contains(stress) ? stress : .none).edited(self)
    return try Scenario(edited, in: source, isLegacy: false)
  }
}
