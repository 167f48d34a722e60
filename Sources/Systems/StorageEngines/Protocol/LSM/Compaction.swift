/// A choice of tables to merge.
struct Compaction {
  /// The newest first.
  let inputs: [SSTable]
  /// Where the result goes.
  let level: Int
  /// The tables that stay and are older than the inputs: a tombstone may hide a value in them.
  let older: [SSTable]

  /// What is due, if anything; `turn` lets the tables of a level take turns.
  init?(of tables: TableSet, turn: Int, with configuration: StorageConfiguration) {
    let runs = tables.levels[0]
    if configuration.compactionStyle == .universal {
      guard runs.count >= configuration.level0Trigger else { return nil }
      let count = Self.runsToMerge(runs.map(\.size), with: configuration)
      (inputs, level) = (Array(runs[..<count]), 0)
      older = Array(runs[count...]) + tables.levels[1...].joined()
      return
    }
    guard let source = Self.fullestLevel(of: tables, with: configuration) else { return nil }
    let upper = source == 0 ? runs : [tables.levels[source][turn % tables.levels[source].count]]
    let low = upper.reduce(UInt64.max) { min($0, $1.keys.lowerBound) }
    let high = upper.reduce(0) { max($0, $1.keys.upperBound) }
    level = source + 1
    inputs = upper + tables.levels[level].filter { $0.keys.overlaps(low...high) }
    older = Array(tables.levels[(level + 1)...].joined())
  }

  /// The level that is furthest over its limit; the last level has none.
  private static func fullestLevel(
    of tables: TableSet, with configuration: StorageConfiguration
  ) -> Int? {
    var best = (level: 0, percent: tables.levels[0].count * 100 / configuration.level0Trigger)
    var limit = configuration.levelBase
    for level in 1..<tables.levels.count - 1 {
      let percent = tables.size(of: level) * 100 / limit
      if percent > best.percent { best = (level, percent) }
      limit *= configuration.levelMultiplier
    }
    return best.percent >= 100 ? best.level : nil
  }

  /// All runs if they waste too much space; else the newest, while the next is not larger than they.
  private static func runsToMerge(_ sizes: [Int], with configuration: StorageConfiguration) -> Int {
    let (newer, oldest) = (sizes.dropLast().reduce(0, +), sizes[sizes.count - 1])
    guard newer * 100 <= oldest * configuration.sizeAmplificationPercent else { return sizes.count }
    var count = sizes.count - configuration.level0Trigger + 2
    while count < sizes.count, sizes[count] <= sizes[..<count].reduce(0, +) { count += 1 }
    return count
  }
}
