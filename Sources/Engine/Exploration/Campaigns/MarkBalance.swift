import Determinism

/// Shares the runs of a campaign so that marks which few scenarios reach, or reach seldom, get more of them.
///
/// It learns from a pilot with equally many runs of each scenario, and does not depend on their order.
package struct MarkBalance: Sendable {
  /// How many runs of each scenario the pilot has.
  package static let pilotRuns: Int = 12

  /// For each scenario, in how many of its runs each mark was reached.
  private var reached: [SortedMap<String, Int>]

  /// Creates the balance of scenarios of which nothing is known yet.
  package init(scenarios: Int) { reached = Array(repeating: SortedMap(), count: scenarios) }

  /// Takes in the marks that a run of the pilot has reached.
  package mutating func add(_ marks: [String], of scenario: Int) {
    for mark in marks { reached[scenario][mark, default: 0] += 1 }
  }

  /// Each scenario's turns in a round: its usual ones, and a part of as many again.
  ///
  /// Each further turn goes to the scenario that adds most to the marks it reaches, relative to what they get already.
  /// That is proportional fairness among marks.
  package func shares(beyond usual: [Int]) -> [Int] {
    var places: SortedMap<String, Int> = SortedMap()
    for mark in reached.flatMap(\.keys) where places[mark] == nil { places[mark] = places.count }
    let reaches: [[(mark: Int, runs: Int)]] = reached.map { marks in
      marks.map { (places[$0.key, default: 0], $0.value) }
    }
    var (shares, hits): ([Int], [Int]) = (usual, Array(repeating: 0, count: places.count))
    for (reach, share) in zip(reaches, usual) {
      for (mark, runs) in reach { hits[mark] += runs * share }
    }
    for _ in 0..<usual.reduce(0, +) {
      let gains: [Int] = reaches.map { $0.reduce(0) { $0 + ($1.runs << 24) / hits[$1.mark] } }
      let best: Int = gains.max() ?? 0
      let candidates: [Int] = gains.indices.filter { gains[$0] == best }
      guard best > 0, let winner = candidates.min(by: { shares[$0] < shares[$1] }) else { break }
      shares[winner] += 1
      for (mark, runs) in reaches[winner] { hits[mark] += runs }
    }
    return shares
  }
}
