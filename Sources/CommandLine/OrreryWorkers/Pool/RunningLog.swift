import Supervisor

/// What the nodes of a worker's current run have logged, so that a campaign can keep that if it is interrupted.
package struct RunningLog {
  /// At least so many of the last lines are kept, and at most twice as many.
  private static let keptLines: Int = 100_000

  private var lines: [ClusterFeed.LogLine] = []

  /// Adds a line; one that does not follow the last begins another run, or the same run again.
  mutating func add(_ line: ClusterFeed.LogLine) {
    if let last = lines.last, last.seed != line.seed || last.number >= line.number { lines = [] }
    if lines.count == 2 * Self.keptLines { lines.removeFirst(Self.keptLines) }
    lines.append(line)
  }

  /// The text of each node's log in the run of a seed, with a remark wherever lines of the run are missing.
  package func texts(ofSeed seed: UInt64) -> [String: String] {
    var (texts, next): ([String: String], Int) = ([:], 0)
    let nodes: Set<String> = Set(lines.map(\.node))
    for line in lines where line.seed == seed {
      for node in nodes where line.number > next {
        texts[node, default: ""] += "(\(line.number - next) lines of all nodes are not kept)\n"
      }
      texts[line.node, default: ""] += line.text + "\n"
      next = line.number + 1
    }
    return texts
  }
}
