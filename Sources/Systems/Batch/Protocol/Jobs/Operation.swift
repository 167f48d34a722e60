import Determinism

/// What a task does with its rows; an imported event has its time as the group.
enum Operation: UInt8, Sendable {
  case importLog = 1
  case countViews, sum
  case profiles, activity, mergeJoin, hashJoin
  case identity, repartition, tally
  case edges, superstep, distances

  /// Computes a task's output from the rows of its first and second parent, in the order of their arrival.
  func apply(to rows: [BatchRow], and others: [BatchRow], options: BatchOptions) -> [BatchRow] {
    switch self {
    case .importLog, .identity: return rows
    case .countViews:
      let size = options.windowMilliseconds
      return rows.map { BatchRow($0.key, $0.group - ($0.group % size + size) % size, 1) }.combined
    case .sum: return rows.combined
    case .profiles: return rows.filter(\.isProfile).countedByValue
    case .activity: return rows.filter { !$0.isProfile }.countedByValue
    case .mergeJoin: return Join.merge(profiles: rows.sorted(), activity: others.sorted()).combined
    case .hashJoin:
      return Join.hash(profiles: others, activity: rows.filter { !$0.isProfile }.countedByValue)
        .combined
    case .repartition: return options.sortsBeforeRepartition ? rows.sorted() : rows
    case .tally: return rows.map { BatchRow(UInt64($0.value), 0, 1) }.combined
    case .edges: return Pregel.load(rows)
    case .superstep: return Pregel.superstep(rows)
    case .distances: return Pregel.distances(rows)
    }
  }

  /// Divides an output among the tasks of the next stage: round-robin for a repartition, else by key.
  func partition(_ rows: [BatchRow], into count: Int) -> [[BatchRow]] {
    var buckets = [[BatchRow]](repeating: [], count: count)
    for (place, row) in rows.enumerated() {
      buckets[self == .repartition ? place % count : Int(row.key % UInt64(count))].append(row)
    }
    return buckets
  }
}

/// Equi-joins by key of rows that count the events with one key and value.
enum Join {
  /// Walks two sorted inputs; a run of equal keys on one side meets the whole run on the other.
  static func merge(profiles: [BatchRow], activity: [BatchRow]) -> [BatchRow] {
    var joined: [BatchRow] = []
    var rest = activity[...]
    for profile in profiles {
      rest = rest.drop { $0.key < profile.key }
      joined += rest.prefix { $0.key == profile.key }.map { pair(profile, with: $0) }
    }
    return joined
  }

  /// Builds a hash table of the small side, and probes it with the large one.
  static func hash(profiles: [BatchRow], activity: [BatchRow]) -> [BatchRow] {
    var table = [[BatchRow]](repeating: [], count: profiles.count + 1)
    let size = UInt64(table.count)
    for profile in profiles { table[Int(profile.key % size)].append(profile) }
    return activity.flatMap { row in
      table[Int(row.key % size)].filter { $0.key == row.key }.map { pair($0, with: row) }
    }
  }

  private static func pair(_ profile: BatchRow, with activity: BatchRow) -> BatchRow {
    BatchRow(profile.key, profile.group, profile.value * activity.value * activity.group)
  }
}

extension BatchRow {
  /// Whether an imported event belongs to the small side of the joins.
  fileprivate var isProfile: Bool { value % 4 == 0 }
}

extension [BatchRow] {
  /// The combiner: sorts, and sums the values of each key and group.
  fileprivate var combined: [BatchRow] {
    var sums: [BatchRow] = []
    for row in sorted() {
      if let last = sums.last, last.key == row.key, last.group == row.group {
        sums[sums.count - 1] = BatchRow(row.key, row.group, last.value + row.value)
      } else {
        sums.append(row)
      }
    }
    return sums
  }

  fileprivate var countedByValue: [BatchRow] { map { BatchRow($0.key, $0.value, 1) }.combined }
}
