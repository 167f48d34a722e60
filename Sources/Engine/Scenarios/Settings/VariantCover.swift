import Determinism
import Text

/// The first boots of a campaign, chosen so that they draw every value of `varies`, and then every pair of values.
///
/// This is a greedy covering array. A seed keeps its variant, so each row is planned first, and a seed that draws it
/// is searched for.
package struct VariantCover {
  /// A variation with several values, which are numbered across all columns, the preferred first.
  private struct Column {
    let variation: ScenarioVariation
    let key: UInt64
    /// The number of the value at each place of the variation's list.
    let listed: [Int]
    let values: Range<Int>
  }

  private typealias Cell = (column: Int, value: Int)

  private static let mostBoots: Int = 1_000
  /// How many seeds are tried for a row while values are missing, and while only pairs are.
  private static let attempts: (values: UInt64, pairs: UInt64) = (1 << 18, 1 << 14)

  /// The first seed of each boot.
  package private(set) var boots: [UInt64] = []
  /// How many of them draw every value; nil if there are too many values.
  package private(set) var bootsForValues: Int?

  private let randomness: Randomness
  private let runsPerBoot: UInt64
  /// The longest first, since they need the most boots.
  private var columns: [Column] = []
  /// The pairs that have been drawn; a value counts as a pair with itself.
  private var drawn: SortedMap<Int, Bool> = SortedMap()

  /// Plans the campaign with a base seed; nil if the scenario has only one variant.
  package init?(of scenario: Scenario, from base: UInt64) {
    randomness = Randomness(seed: base)
    runsPerBoot = scenario.runsPerBoot
    let varying: [ScenarioVariation] = scenario.variations.filter {
      $0.isCovered && $0.distinctPlaces.count > 1
    }
    guard !varying.isEmpty else { return nil }
    for variation in varying.sorted(by: { $0.distinctPlaces.count > $1.distinctPlaces.count }) {
      columns.append(column(of: variation))
    }
    while boots.count < Self.mostBoots {
      let missing: [Cell] = bootsForValues == nil ? missingValues : missingPair
      guard !missing.isEmpty else { break }
      add(boot: seed(drawing: row(with: missing)))
      if bootsForValues == nil, missingValues.isEmpty { bootsForValues = boots.count }
    }
  }

  /// Prefers what is listed most often.
  ///
  /// The base seed orders the rest, so that short campaigns do not all leave out the same values.
  private func column(of variation: ScenarioVariation) -> Column {
    let texts: [String] = variation.values.map(\.settingText)
    let key: UInt64 = variation.key
    var ranks: [(weight: Int, lot: UInt64, text: String)] = []
    for place in variation.distinctPlaces {
      let lot: UInt64 = randomness.draw(.campaign, key, UInt64(place)).bits
      ranks.append((texts.count { $0 == texts[place] }, lot, texts[place]))
    }
    let order: [String] = ranks.sorted { ($0.weight, $0.lot) > ($1.weight, $1.lot) }.map(\.text)
    let first: Int = columns.last?.values.upperBound ?? 0
    let listed: [Int] = texts.compactMap { order.firstIndex(of: $0) }.map { first + $0 }
    return Column(
      variation: variation, key: key, listed: listed, values: first..<(first + order.count))
  }

  private static func pair(of one: Int, and other: Int) -> Int {
    min(one, other) << 32 | max(one, other)
  }

  private func lacks(_ one: Int, with other: Int) -> Bool {
    !drawn.contains(key: Self.pair(of: one, and: other))
  }

  /// The next value of each column that has one left.
  private var missingValues: [Cell] {
    columns.indices.compactMap { column -> Cell? in
      columns[column].values.first { lacks($0, with: $0) }.map { (column, $0) }
    }
  }

  /// Empty if all pairs have been drawn.
  private var missingPair: [Cell] {
    for short in columns.indices {
      for long in 0..<short {
        for value in columns[short].values {
          if let other = columns[long].values.first(where: { lacks($0, with: value) }) {
            return [(long, other), (short, value)]
          }
        }
      }
    }
    return []
  }

  /// Some cells, and after them the value of each other column that makes the most new pairs.
  private func row(with cells: [Cell]) -> [Cell] {
    var row: [Cell] = cells
    for column in columns.indices where !cells.contains(where: { $0.column == column }) {
      var best: (value: Int, gain: Int) = (0, -1)
      for value in columns[column].values {
        let gain: Int = row.count { lacks($0.value, with: value) }
        if gain > best.gain { best = (value, gain) }
      }
      row.append((column, best.value))
    }
    return row
  }

  /// The boot that draws a row, or the longest prefix of it if the variants are too many to search.
  private func seed(drawing row: [Cell]) -> UInt64 {
    var best: (seed: UInt64, length: Int) = (0, -1)
    for attempt in 0..<(bootsForValues == nil ? Self.attempts.values : Self.attempts.pairs) {
      let bits: UInt64 = randomness.draw(.campaign, attempt, UInt64(boots.count)).bits
      let seed: UInt64 = bits - bits % runsPerBoot
      let miss: Int? = row.firstIndex { value(in: $0.column, of: seed) != $0.value }
      guard let length = miss else { return seed }
      if length > best.length { best = (seed, length) }
    }
    return best.seed
  }

  private func value(in column: Int, of boot: UInt64) -> Int {
    let own: Column = columns[column]
    return own.listed[own.variation.choice(for: Randomness(seed: boot), key: own.key)]
  }

  private mutating func add(boot: UInt64) {
    boots.append(boot)
    let values: [Int] = columns.indices.map { value(in: $0, of: boot) }
    for one in values {
      for other in values { drawn[Self.pair(of: one, and: other)] = true }
    }
  }
}
