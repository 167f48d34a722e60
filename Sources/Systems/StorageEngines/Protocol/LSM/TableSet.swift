/// The SSTables that make up the tree, and what the write-ahead log has to add to them.
struct TableSet: Sendable {
  /// Level 0 has overlapping tables, the newest first; the others have disjoint ones, by key.
  private(set) var levels: [[SSTable]]
  /// The first WAL segment with batches that no table has.
  var logNumber: Int = 0
  /// The last batch in the tables.
  var sequence: UInt64 = 0

  init(levelCount: Int) {
    levels = Array(repeating: [], count: levelCount)
  }

  func size(of level: Int) -> Int { levels[level].reduce(0) { $0 + $1.size } }

  func contains(_ number: Int) -> Bool { levels.contains { $0.contains { $0.number == number } } }

  mutating func add(_ table: SSTable, to level: Int) {
    let place = levels[level].firstIndex {
      level == 0 ? $0.number < table.number : $0.keys.lowerBound > table.keys.lowerBound
    }
    levels[level].insert(table, at: place ?? levels[level].count)
  }

  mutating func remove(_ numbers: [Int]) {
    for level in levels.indices { levels[level].removeAll { numbers.contains($0.number) } }
  }

  /// The manifest record that turns another set into this one.
  func edit(since old: TableSet) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(count: logNumber)
    bytes.append(number: sequence)
    let removed = old.levels.joined().filter { !contains($0.number) }
    bytes.append(count: removed.count)
    for table in removed { bytes.append(count: table.number) }
    for (level, tables) in levels.enumerated() {
      for table in tables where !old.contains(table.number) {
        for field in [level, table.number, table.size] { bytes.append(count: field) }
      }
    }
    return bytes
  }

  /// Applies the records of a manifest, and opens the tables that remain.
  init(
    levelCount: Int, edits: [ByteCursor], _ io: inout StorageIO
  ) throws(StorageFailure) {
    self.init(levelCount: levelCount)
    var live: [(level: Int, number: Int, size: Int)] = []
    for var edit in edits {
      (logNumber, sequence) = (try edit.count(), try edit.number())
      for _ in 0..<(try edit.count()) {
        let number = try edit.count()
        live.removeAll { $0.number == number }
      }
      while !edit.isAtEnd { live.append((try edit.count(), try edit.count(), try edit.count())) }
    }
    for (level, number, size) in live {
      while levels.count <= min(level, 7) { levels.append([]) }
      add(try SSTable(opening: number, size: size, &io), to: min(level, 7))
    }
  }
}
