import Determinism
import Simulation
import Text

/// What `faults: { preset: "adversarial" }` stands for; the nemesis that places its faults is `Adversary`.
enum AdversarialPreset {
  static let name: String = "adversarial"

  static func isNamed(in faults: JSON5Value) -> Bool {
    faults[[FaultPreset.key]]?.kind == .string(name)
  }

  /// Adds the preset's defaults to the other sections, where a capsule keeps them.
  static func completing(_ written: JSON5Value) -> JSON5Value {
    guard let system = written[["system"]], system[["options"]] != nil else { return written }
    let isSingle: Bool = system[["roles"]]?.children.map(\.value.kind) == [.integer(1)]
    let options: FaultPreset.Members = [
      ("failpoints", .flag(true)), ("timer_slack", .flag(true)), ("runs_per_boot", .integer(4)),
    ]
    let settling: FaultPreset.Members = isSingle ? [] : [("settle", .text("10s"))]
    let document: JSON5Value =
      written.setting("system", to: system.filling("options", with: options + settling))
      .filling("phases", with: [("chaos", .text("30s")), ("quiet", .text("5s"))])
    // Jobs are judged by how long they wait, so they keep their steady rate.
    guard let workload = document[["clients", "workload"]], workload.kind != .string("jobs") else {
      return document
    }
    return document.filling("clients", with: [("pacing", .text("bursts")), ("rate", .integer(200))])
  }

  /// The keys of `faults` other than kinds; a scenario that bounds its outages gets no `restart_all`.
  static func keys(beside written: JSON5Value, hasContract: Bool) -> FaultPreset.Members {
    let canRestart: Bool = [FaultKind.crash, .powerLoss].contains {
      written[[$0.rawValue]]?.kind != .boolean(false)
    }
    return [
      (FaultSection.nemesisKey, .text(NemesisMode.adaptive.rawValue)),
      ("restart_all", .flag(canRestart && !hasContract && written[["max_down"]] == nil)),
    ]
  }

  /// The section of each kind. `lasts` only bounds the nemesis, and `every` matters only without it.
  static func sections(within chaos: Nanoseconds) -> [(FaultKind, FaultPreset.Members)] {
    let (shortest, longest): (Nanoseconds, Nanoseconds) = (
      .milliseconds(5), max(chaos / 2, .milliseconds(50))
    )
    let rhythm: FaultPreset.Members = [
      ("every", JSON5Value(longest)), ("lasts", .list([JSON5Value(shortest), JSON5Value(longest)])),
    ]
    let plain: [FaultKind] = [
      .cut, .clog, .crash, .powerLoss, .pause, .stalledDisk, .tornWrite, .fullDisk, .syncError,
      .connectionReset,
    ]
    return plain.map { ($0, rhythm) } + [(.gracefulStop, rhythm + [("grace", .text("2s"))])]
  }

  /// The kinds that only the preset's nemesis places: those without an `every` in the file.
  static func kinds(of profile: FaultProfile, in document: JSON5Value) -> [FaultKind]? {
    guard let faults = document[["faults"]], isNamed(in: faults), profile.nemesis == .adaptive
    else { return nil }
    return profile.entries.map(\.parameters.kind).filter { faults[[$0.rawValue, "every"]] == nil }
  }
}
