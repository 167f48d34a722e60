import Determinism
import Simulation

/// What the runs of a scenario of external programs have reached, and what none has; it does not depend on their order.
package struct ReachTally: Codable, Hashable, Sendable {
  /// A value that `varies` lists.
  package struct Value: Codable, Hashable, Sendable {
    package let path: String
    /// As a setting writes it.
    package let text: String
    /// Enough of that to tell it from the others.
    package let label: String
    /// The checkers that come with it, and not with every value of its path.
    package let checkers: [String]

    package init(at path: String, text: String, label: String, checkers: [String]) {
      (self.path, self.text, self.label, self.checkers) = (path, text, label, checkers)
    }

    package var setting: String { "\(path)=\(text)" }
  }

  /// A kind of fault that a preset has chosen, and whose effect a campaign does not owe.
  package struct OptionalFault: Codable, Hashable, Sendable {
    package let kind: String
    /// The name of the count that shows its effect.
    package let evidence: String
  }

  /// What a campaign of real servers is measured in, in the order of reports.
  package enum Measure: String, CaseIterable, Sendable {
    case leaderChanges = "leader changes"
    case restarts
    case unsyncedLosses = "losses of unsynced data"
    case tornWrites = "torn writes"
    case diskErrors = "disk errors"
    case actions = "operator actions"
    case combinations
    case operations = "client operations"

    /// The prefix of the names whose sum it is.
    package var prefix: String? {
      self == .actions ? "action " : self == .combinations ? "combination " : nil
    }

    /// Nil if the cluster counts it under this name itself.
    fileprivate func count(in outcome: Outcome) -> Int? {
      switch self {
      case .leaderChanges, .unsyncedLosses: nil
      case .restarts: outcome.hits(of: .restarts)
      case .tornWrites: outcome.hits(of: .sectorsTorn)
      case .diskErrors: outcome.hits(of: .syncsFailed) + outcome.hits(of: .syncsWithoutRoom)
      case .actions, .combinations:
        outcome.reach?.filter { $0.name.hasPrefix(prefix ?? "") }.map(\.count).reduce(0, +)
      case .operations: outcome.operations.ok + outcome.operations.fail + outcome.operations.info
      }
    }
  }

  /// The prefix of the names that count how often the threads of a runtime got a hook.
  package static let preemption: String = "preemption of "

  /// The prefix of the names that count the runs in which something about the machine was varied.
  package static let variation: String = "variation "
  /// The name of the variation that reorders tests, which has only been reached if their runner has obeyed it.
  package static let orderOfTests: String = variation + "order"

  /// The values that no run has drawn.
  package private(set) var undrawn: [Value]
  /// The faults that have had no effect.
  package private(set) var idle: [OptionalFault] = []
  /// The sums of real servers by name, the measures among them; zero for what was only expected.
  package private(set) var counts: [Outcome.NamedCount] = []

  /// Creates the tally of no runs.
  package init(values: [Value], variants: [SimulationExperiment], owing owed: [String]) {
    undrawn = values
    let chosen: [FaultKind] = variants.flatMap(\.kindsOfPreset)
    for kind in FaultKind.allCases where chosen.contains(kind) {
      // The usual evidence of a crash is a restart, which other faults cause too.
      let evidence: String = kind == .crash ? FaultEvidence.Effect.crashes.name : kind.evidence
      guard !owed.contains(evidence) else { continue }
      idle.append(OptionalFault(kind: kind.rawValue, evidence: evidence))
    }
  }

  mutating func add(_ outcome: Outcome) {
    undrawn.removeAll { outcome.drawn.contains($0.setting) }
    idle.removeAll { outcome.hits(named: $0.evidence) > 0 }
    guard let reach = outcome.reach else { return }
    let measured: [Outcome.NamedCount] = Measure.allCases.map {
      Outcome.NamedCount(name: $0.rawValue, count: $0.count(in: outcome) ?? 0)
    }
    sum(reach + measured.filter { $0.count > 0 })
  }

  /// Nil if an earlier version made the other part, which may have reached anything.
  func merged(with other: ReachTally?) -> ReachTally? {
    guard let other else { return nil }
    var both: ReachTally = self
    both.undrawn.removeAll { !other.undrawn.contains($0) }
    both.idle.removeAll { !other.idle.contains($0) }
    both.sum(other.counts)
    return both
  }

  private mutating func sum(_ others: [Outcome.NamedCount]) {
    counts = Self.sums(of: counts + others)
  }

  /// One count for each name, in alphabetical order.
  package static func sums(of counts: [Outcome.NamedCount]) -> [Outcome.NamedCount] {
    var sums: SortedMap<String, Int> = SortedMap()
    for entry in counts {
      sums[entry.name] = entry.count.saturatingSum(with: sums[entry.name] ?? 0)
    }
    return sums.map { Outcome.NamedCount(name: $0.key, count: $0.value) }
  }
}

extension SimulationExperiment {
  fileprivate var kindsOfPreset: [FaultKind] {
    profile.isPreset ? profile.entries.map(\.parameters.kind) : []
  }
}

extension Outcome {
  fileprivate func hits(of effect: FaultEvidence.Effect) -> Int { hits(named: effect.name) }

  fileprivate func hits(named name: String) -> Int { faults.first { $0.name == name }?.count ?? 0 }
}
