public import Determinism

/// What the runs of one scenario showed besides findings; it does not depend on their order.
public struct ScenarioTally: Codable, Hashable, Sendable {
  /// The runs that lost acknowledged data as their settings allow, with the first of them.
  public struct Loss: Codable, Hashable, Sendable {
    /// How many runs that were.
    public fileprivate(set) var runs: Int
    /// The seed of the first.
    public let seed: UInt64
    /// What it lost, each with the option that makes that a failure.
    public let details: [String]
    let ordinal: UInt64
  }

  /// The longest time without service, with the first run that had it.
  public struct LongestOutage: Codable, Hashable, Sendable {
    /// How long it lasted.
    public let length: Nanoseconds
    /// The seed of the run.
    public let seed: UInt64
    let ordinal: UInt64
  }

  /// How many runs are counted.
  public private(set) var runs = 0
  /// The properties in alphabetical order.
  public private(set) var properties: [PropertyTally] = []
  /// Permitted losses of acknowledged data, if any run had one.
  public private(set) var loss: Loss?
  /// The longest time without service, if any run measured one.
  public private(set) var outage: LongestOutage?
  /// How often each kind of fault hit the nodes of each role; nil if an earlier version made some runs.
  package private(set) var faultsByRole: [RoleFaults]? = []

  /// Takes in the run at a place in the campaign.
  mutating func add(_ outcome: Outcome, ordinal: UInt64) {
    runs += 1
    faultsByRole?.add(outcome.faultsByRole)
    for result in outcome.properties where result.kind != .sometimes {
      properties[place(of: result.name)].add(result)
    }
    if !outcome.losses.isEmpty {
      note(Loss(runs: 1, seed: outcome.seed, details: outcome.losses, ordinal: ordinal))
    }
    if let length = outcome.longestOutage {
      note(LongestOutage(length: length, seed: outcome.seed, ordinal: ordinal))
    }
  }

  /// Takes in the runs of another part of the campaign.
  mutating func merge(_ other: ScenarioTally) {
    runs += other.runs
    if let hits = other.faultsByRole { faultsByRole?.add(hits) } else { faultsByRole = nil }
    for tally in other.properties { properties[place(of: tally.name)].merge(tally) }
    if let loss = other.loss { note(loss) }
    if let outage = other.outage { note(outage) }
  }

  /// Where the tally of a property is, after adding it if it is new.
  private mutating func place(of name: String) -> Int {
    if let place = properties.firstIndex(where: { $0.name == name }) { return place }
    let place = properties.firstIndex { $0.name > name } ?? properties.count
    properties.insert(PropertyTally(name: name), at: place)
    return place
  }

  private mutating func note(_ other: Loss) {
    let count = other.runs + (loss?.runs ?? 0)
    if other.ordinal < loss?.ordinal ?? .max { loss = other }
    loss?.runs = count
  }

  private mutating func note(_ other: LongestOutage) {
    if let outage, (outage.length, other.ordinal) > (other.length, outage.ordinal) { return }
    outage = other
  }
}
