import Determinism

/// Which behaviours the runs of a campaign have shown, and what that says about those that none has.
///
/// What is still unseen follows from what was seen in one run or two only, as with species that somebody
/// collects (Good 1953, Chao 1987; for fuzzing Böhme 2018).
package struct BehaviourCensus: Sendable {
  /// In how many runs each behaviour was seen.
  private var sightings = SortedMap<UInt32, Int>()
  /// How many runs there were.
  package private(set) var runs = 0

  /// Creates the census of no runs.
  package init() {}

  /// How many behaviours were seen.
  package var count: Int { sightings.count }

  /// About how many behaviours no run has shown yet: rather more than fewer.
  package var unseen: Int {
    let (once, twice) = (rare(1), rare(2))
    return once * (once - 1) / (2 * (twice + 1))
  }

  /// After how many more runs a new behaviour is to be expected; nil if none is in sight.
  package var runsUntilNew: Int? {
    let once = rare(1)
    return once == 0 ? nil : max(1, runs / once)
  }

  /// Whether so many runs can have given it; behaviours of one run may share a number, but few do.
  func isPossible(after count: Int) -> Bool {
    runs == count && sightings.values.allSatisfy { $0 > 0 && $0 <= 8 * count }
  }

  private func rare(_ runs: Int) -> Int { sightings.values.count { $0 == runs } }

  /// Takes in the behaviours of a run of a scenario.
  mutating func add(_ behaviours: [UInt32], of scenario: String) {
    runs += 1
    var name = Digest()
    name.absorb(scenario)
    for behaviour in behaviours {
      var digest = name
      digest.absorb(UInt64(behaviour))
      sightings[UInt32(truncatingIfNeeded: digest.value), default: 0] += 1
    }
  }

  /// Takes in what another part of the same campaign has seen.
  mutating func merge(_ other: BehaviourCensus) {
    runs += other.runs
    for (behaviour, count) in other.sightings { sightings[behaviour, default: 0] += count }
  }
}

extension BehaviourCensus: Codable {
  private enum CodingKeys: CodingKey { case behaviours, sightings, runs }

  /// Reads a census that was written down.
  package init(from decoder: any Decoder) throws {
    let container = try decoder.container(keyedBy: CodingKeys.self)
    runs = try container.decode(Int.self, forKey: .runs)
    let behaviours = try container.decode([UInt32].self, forKey: .behaviours)
    for (behaviour, count) in zip(behaviours, try container.decode([Int].self, forKey: .sightings))
    {
      sightings[behaviour] = count
    }
  }

  /// Writes it as two lists.
  package func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(runs, forKey: .runs)
    try container.encode(Array(sightings.keys), forKey: .behaviours)
    try container.encode(Array(sightings.values), forKey: .sightings)
  }
}
