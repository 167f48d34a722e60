import Simulation

/// What a campaign owes for the kinds that the preset `production` has chosen for real servers.
///
/// The user has asked for none of them, so one that has disturbed a program is enough. The summary names the idle ones.
enum PresetEvidence {
  private static let name: String = "any fault of the preset"
  /// A change of a clock counts as a hit even if no program looks.
  private static let disturbing: [FaultKind] = FaultKind.allCases.filter { $0.layer != .clock }

  static func owed(for kinds: [FaultKind]) -> [String] {
    kinds.contains(where: disturbing.contains) ? [name] : kinds.map(\.evidence)
  }

  /// The evidence of a run, with that of the preset if it has any.
  static func completing(_ outcome: Outcome) -> [Outcome.NamedCount] {
    guard outcome.reach != nil else { return outcome.faults }
    let hits: Int = outcome.faults.count { entry in
      entry.count > 0 && disturbing.contains { $0.evidence == entry.name }
    }
    return outcome.faults + [Outcome.NamedCount(name: name, count: hits)]
  }
}
