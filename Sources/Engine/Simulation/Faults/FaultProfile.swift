public import Determinism
public import ProtocolKit

/// Which faults may happen and how often: the distribution that a seed draws its plan from.
public struct FaultProfile: Hashable, Sendable {
  /// How often a fault begins, and how long it lasts.
  public struct Rhythm: Hashable, Sendable {
    /// The mean time between two beginnings; gaps are exponential.
    public let every: Nanoseconds
    /// The shortest it lasts.
    public let shortest: Nanoseconds
    /// The longest it lasts.
    public let longest: Nanoseconds
    /// The span from the start within which it begins for the first time; nil for a gap like any other.
    public var first: Nanoseconds?

    /// Creates a rhythm.
    public init(every: Nanoseconds, shortest: Nanoseconds, longest: Nanoseconds) {
      self.every = every
      self.shortest = shortest
      self.longest = longest
    }
  }

  /// What a profile says about one kind.
  public struct Entry: Hashable, Sendable {
    /// The kind with what is to be drawn.
    public let parameters: FaultParameters
    /// How often and how long.
    public let rhythm: Rhythm
    /// Who can be hit, if it is a kind that hits nodes.
    public let victims: [NodeID]

    /// Creates an entry.
    public init(parameters: FaultParameters, rhythm: Rhythm, victims: [NodeID]) {
      self.parameters = parameters
      self.rhythm = rhythm
      self.victims = victims
    }
  }

  /// The kinds that may happen, at most one entry each.
  public var entries: [Entry] = []
  /// The nodes that share a zone or a rack, and fail together; domains may overlap.
  public var domains: [[NodeID]] = []
  /// How many servers of one group may be down at once; the injector stays inside this bound.
  public var maxDown = DownBudget.atMost(0)
  /// What the system promises to survive, and what the injector stays inside; nil promises all.
  public var contract: FaultContract?
  /// Whether each run switches whole kinds off and draws its own intensities.
  public var isSwarm = false
  /// What decides when the faults happen: the seed before the run, or a nemesis during it.
  package var nemesis: NemesisMode = .random
  /// Whether any number of servers may restart at once, whatever `maxDown` says.
  package var restartsAll: Bool = false

  /// Whether a preset has chosen the kinds.
  package var isPreset: Bool = false
  /// Which part of the preset `production` a run has.
  package var mix: FaultMix = .any

  /// Creates the profile of a world without faults.
  public init() {}

  /// Draws the plan of one seed; faults begin and end within the span from the start.
  ///
  /// The faults of a script stand behind those that are drawn. Draws are keyed by kind and ordinal, so
  /// switching one kind off leaves the draws of the others as they were; only `maxDown` couples the
  /// kinds that take servers down.
  public func plan(
    for cluster: ClusterShape, within span: Nanoseconds, by randomness: Randomness,
    besides script: FaultPlan = FaultPlan()
  ) -> FaultPlan {
    var sampler = FaultSampler(profile: self, cluster: cluster, span: span, randomness: randomness)
    let last: [FaultPlan.Entry] = finalRestart(of: cluster, within: span, by: randomness)
    var drawn: [FaultPlan.Entry] = sampler.plan().entries
    drawn.removeAll { isWaiting($0, in: cluster) }
    return FaultPlan(drawn + last + script.entries)
  }
}

/// What a scenario allows a `FaultPlacer` to do.
package struct PlacerScope: Sendable {
  package let profile: FaultProfile
  package let cluster: ClusterShape
  package let healsAt: Instant
  /// The length of the chaos phase, or its usual length if a test ends it.
  package let span: Nanoseconds
  /// The random power losses that the seed has drawn, which wait for unsynced data.
  package let waiting: [FaultPlan.Entry]
  /// The source of all its choices.
  package let draw: Draw

  /// Nil if the scenario does not have the kind, or the system does not promise to survive it.
  package func entry(of kind: FaultKind) -> FaultProfile.Entry? {
    profile.contract?.kinds.contains(kind) ?? true ? profile.entry(of: kind) : nil
  }

  /// A fault of one node, with the scenario's parameters; nil if the node is no victim of that kind.
  package func fault(_ kind: FaultKind, at node: NodeID, by draw: Draw) -> Fault? {
    occurrence(of: kind, at: node, from: .start, lasting: span, by: draw).first?.fault
  }

  /// The plan entries for one occurrence of a kind at a node; a rolling fault has one entry for each server.
  ///
  /// The result is empty if the node is no victim of that kind.
  package func occurrence(
    of kind: FaultKind, at node: NodeID, from begins: Instant, lasting lasts: Nanoseconds,
    by draw: Draw
  ) -> [FaultPlan.Entry] {
    guard let source = entry(of: kind), source.victims.contains(node) else { return [] }
    let aimed: FaultProfile.Entry = FaultProfile.Entry(
      parameters: source.parameters, rhythm: source.rhythm, victims: [node])
    let time: FaultTime = FaultTime(
      begins: begins, drawn: lasts, end: healsAt, bounds: lasts...lasts)
    let occasion: FaultOccasion = FaultOccasion(
      entry: aimed, cluster: cluster, domains: [[node]], time: time)
    return kind.type.draw(occasion, by: draw)
  }

  /// The fault that a script with these keys asks for.
  package func fault(_ kind: FaultKind, with keys: [(name: String, value: ParameterValue)]) -> Fault
  {
    kind.fault(keys, in: cluster)
  }

  /// Whether an entry stays within `assumes`, and within `max_down` unless it is exempt from that.
  package func admits(_ entry: FaultPlan.Entry, beside others: [FaultPlan.Entry], isExempt: Bool)
    -> Bool
  {
    guard entry.begins < healsAt, profile.contract?.permits(entry.fault) ?? true else {
      return false
    }
    let budgets: [DownBudget] = [isExempt ? nil : profile.maxDown, profile.contract?.maxDown]
      .compactMap(\.self)
    guard !budgets.isEmpty, let own = entry.downtime(in: cluster, until: healsAt) else {
      return true
    }
    let down: [NodeID] = others.compactMap { $0.downtime(in: cluster, until: healsAt) }
      .filter { $0.begins <= own.ends && own.begins <= $0.ends }.map(\.server)
    return budgets.allSatisfy { !cluster.exceeds($0, down: down + [own.server]) }
  }
}
