import Determinism
import Histories

/// Which transactions reach which along dependencies, by looking at all pairs.
struct LogTwinGraph {
  typealias Edges = [(Int, Int)]

  /// How many cycles there are of each kind, by name.
  private(set) var counts: [(name: String, count: Int)] = []
  /// Whether some cycle is one that interleaved writes do not explain.
  private(set) var hasFatal = false

  private let steps: [LogTwin.Step]
  private let happened: [Int]
  private var told: [(hasReads: Bool, node: Int)] = []

  init(_ twin: LogTwin) {
    steps = twin.steps
    happened = steps.indices.filter { twin.hasHappened(twin.steps[$0]) }
    let reads = reads
    let (writes, lone) = (writes(twin) { _ in true }, writes(twin, among: isLone))
    counts = ["G1c", "G0"].flatMap { name in
      ["", "-process", "-realtime"].map { (name + $0, 0) }
    }
    let orders: [(String, Edges)] = [
      ("", []), ("-process", pairs { $0.process == $1.process }),
      ("-realtime", pairs { _, _ in true }),
    ]
    for (suffix, edges) in orders { count(suffix, reads: reads, others: lone + edges) }
    hasFatal = !told.isEmpty
    for (suffix, edges) in orders { count(suffix, reads: [], others: writes + edges) }
    for (suffix, edges) in orders { count(suffix, reads: reads, others: writes + edges) }
  }

  private func writer(_ item: LogTwin.Item) -> Int? {
    happened.first {
      steps[$0].sends.contains { $0.key == item.key && $0.value == item.value }
    }
  }

  private var reads: Edges {
    happened.flatMap { reader in
      steps[reader].polls.compactMap { writer($0) }.filter { $0 != reader }.map { ($0, reader) }
    }
  }

  /// Not only neighbours: a writer depends on every earlier writer of the key.
  private func writes(_ twin: LogTwin, among isMeant: (Int) -> Bool) -> Edges {
    var edges: Edges = []
    for key in Broker.keys {
      let order = twin.offsets(of: key).compactMap { offset in
        twin.values(at: offset, of: key).first.flatMap {
          writer(LogTwin.Item(key: key, value: $0, offset: offset))
        }
      }.filter(isMeant)
      for (place, from) in order.enumerated() {
        for to in order[(place + 1)...] where to != from { edges.append((from, to)) }
      }
    }
    return edges
  }

  private func isLone(_ step: Int) -> Bool {
    steps[step].sends.count == 1 && steps[step].keys.isEmpty
  }

  /// All pairs of which the first completed before the second began.
  private func pairs(where areMeant: (Invocation, Invocation) -> Bool) -> Edges {
    let involved = happened.filter { !steps[$0].sends.isEmpty || !steps[$0].polls.isEmpty }
    return involved.flatMap { from in
      involved.filter { to in
        let (before, after) = (steps[from].operation, steps[to].operation)
        guard steps[from].isOK, let end = before.completedAt else { return false }
        return end < after.invokedAt && areMeant(before.invocation, after.invocation)
      }.map { (from, $0) }
    }
  }

  /// Counts the groups in which no cycle of their kind was found before.
  private mutating func count(_ suffix: String, reads: Edges, others: Edges) {
    for group in Self.groups(reads + others, count: steps.count) {
      let hasReads = reads.contains { group.contains($0.0) && group.contains($0.1) }
      guard !told.contains(where: { $0.hasReads == hasReads && group.contains($0.node) }) else {
        continue
      }
      told.append((hasReads, group[0]))
      for place in counts.indices where counts[place].name == (hasReads ? "G1c" : "G0") + suffix {
        counts[place].count += 1
      }
    }
  }

  /// The groups of at least two nodes that all reach one another.
  private static func groups(_ edges: Edges, count: Int) -> [[Int]] {
    var reaches = Array(repeating: Array(repeating: false, count: count), count: count)
    for (from, to) in edges { reaches[from][to] = true }
    for middle in 0..<count {
      for from in 0..<count where reaches[from][middle] {
        for to in 0..<count where reaches[middle][to] { reaches[from][to] = true }
      }
    }
    return (0..<count).compactMap { node in
      let group = (0..<count).filter { $0 == node || reaches[node][$0] && reaches[$0][node] }
      return group.count > 1 && group[0] == node ? group : nil
    }
  }
}
