package import Exploration
import OrreryBase
import Terminal

/// Which faults hit which roles, and which never can, in the words and records that all reports share.
package struct RoleFaultReport {
  /// Roles that some kinds of random fault can never hit, for one reason.
  package struct Exemption: Encodable, Hashable, Sendable {
    let scenario: String
    let roles: [String]
    let faults: [String]
    /// The key to change, and how.
    let remedy: String
  }

  private var roles: [String] = []
  private var hits: [RoleFaults] = []
  private var isOfSeveralScenarios: Bool = false
  /// Those that a bound causes come first: nobody asked for them.
  private(set) var exemptions: [Exemption] = []

  /// Describes one run.
  package init(_ outcome: Outcome, reach: FaultReach) {
    self.init([(outcome.scenario, reach, outcome.faultsByRole)])
  }

  /// Describes a campaign, as far as its runs have recorded it.
  package init(_ result: CampaignResult) {
    self.init(
      result.judged.compactMap { judged in
        guard let reach = judged.reach, let hits = judged.tally?.faultsByRole else { return nil }
        return (judged.scenario, reach, hits)
      })
  }

  private init(_ scenarios: [(name: String, reach: FaultReach, hits: [RoleFaults])]) {
    isOfSeveralScenarios = scenarios.count > 1
    for scenario in scenarios { hits.add(scenario.hits) }
    roles = (scenarios.flatMap(\.reach.roles) + hits.map(\.role)).withoutRepeats
    let open = scenarios.map { (name: $0.name, all: $0.reach.exemptions(despite: $0.hits)) }
    let all = open.flatMap(\.all)
    let remedies = (all.filter { !$0.isChosen } + all).map(\.remedy).withoutRepeats
    exemptions = remedies.flatMap { remedy in
      open.flatMap { name, all in Self.grouped(all.filter { $0.remedy == remedy }, of: name) }
    }
  }

  /// One entry for the roles that share their exempt faults; all have the same remedy.
  private static func grouped(_ all: [FaultReach.Exemption], of scenario: String) -> [Exemption] {
    let roles = all.map(\.role).withoutRepeats
    let faults = { (role: String) -> [String] in all.filter { $0.role == role }.map(\.fault) }
    return roles.map(faults).withoutRepeats.map { kinds in
      Exemption(
        scenario: scenario, roles: roles.filter { faults($0) == kinds }, faults: kinds,
        remedy: all[0].remedy)
    }
  }

  package var hasHits: Bool { !hits.isEmpty }

  /// The count of each fault, by role.
  var counts: [String: [String: Int]] { Self.counts(of: hits, roles: roles) }

  static func counts(of hits: [RoleFaults], roles: [String] = []) -> [String: [String: Int]] {
    var counts: [String: [String: Int]] = [:]
    for role in roles { counts[role] = [:] }
    for hit in hits { counts[hit.role, default: [:]][hit.fault] = hit.count }
    return counts
  }

  /// A line for each role, such as `server: crash 12, pause 3`; none if no fault is about nodes.
  package var hitLines: [String] {
    guard !hits.isEmpty || !exemptions.isEmpty else { return [] }
    return roles.map { role in
      let own = hits.filter { $0.role == role }.map {
        "\($0.fault) \(TextLayout.grouped($0.count))"
      }
      return "\(role): \(own.isEmpty ? "none" : own.joined(separator: ", "))"
    }
  }

  /// How often any fault hit each role, such as `server 15`.
  package var totals: [String] {
    roles.map { role in
      let count: Int = hits.filter { $0.role == role }.reduce(0) { $0 + min($1.count, .max - $0) }
      return "\(role) \(TextLayout.grouped(count))"
    }
  }

  /// A sentence for each exemption.
  package var exemptionLines: [String] {
    exemptions.map {
      (isOfSeveralScenarios ? "\($0.scenario): " : "")
        + "\($0.faults.joined(separator: ", ")) can never hit \($0.roles.joined(separator: ", ")); "
        + $0.remedy
    }
  }
}
