import Checking
import Determinism
import Histories

/// Judges the committed offset of each partition as a regular register.
///
/// It need not grow, since a consumer that is behind may commit a lower offset. But a read must return a commit that no
/// acknowledged commit had replaced when the read began. A commit with an unknown outcome may take effect at any time.
///
/// A deposed coordinator may answer a read from its cache. So only a final read must know the commits of other clients.
struct CommittedOffsets {
  private let commits: [TopicOperation]
  private let reads: [TopicOperation]
  private let partitions: Range<Int64>
  private let clientCount: Int64

  init(in all: [TopicOperation], under options: WorkloadOptions) {
    commits = all.filter { $0.function == .commit && $0.completion != .fail }
    reads = all.filter { $0.function == .committed && $0.hasSucceeded }
    (partitions, clientCount) = (0..<Int64(options.topic.partitions), Int64(options.count))
  }

  /// The first wrong read of the first partition that has one.
  var anomaly: Anomaly? {
    for partition in partitions {
      let own: [(commit: TopicOperation, offset: Int64)] = commits.compactMap { commit in
        commit.offset(of: partition).map { (commit, $0) }
      }
      for read in reads {
        if let anomaly = judge(read, of: partition, after: own) { return anomaly }
      }
    }
    return nil
  }

  private func judge(
    _ read: TopicOperation, of partition: Int64,
    after commits: [(commit: TopicOperation, offset: Int64)]
  ) -> Anomaly? {
    let seen: Int64? = read.offset(of: partition)
    let sources: [TopicOperation] = commits.filter {
      $0.offset == seen && !read.endsBefore($0.commit)
    }.map(\.commit)
    if let seen, sources.isEmpty {
      return Anomaly(
        "uncommitted-offset", of: [read],
        saying:
          "the group's offset of partition \(partition) is \(seen), which no consumer has committed"
      )
    }
    // Of the commits that the read must know, the one that began last replaces the most.
    guard
      let (latest, offset) = commits.last(where: {
        $0.commit.hasSucceeded && $0.commit.endsBefore(read)
          && (read.isFinal || $0.commit.process % clientCount == read.process % clientCount)
      }), sources.allSatisfy({ $0.hasSucceeded && $0.endsBefore(latest) })
    else { return nil }
    let state: String = seen.map { "the earlier offset \($0)" } ?? "no offset"
    return Anomaly(
      "lost-commit", of: [latest, read],
      saying: """
        the commit of offset \(offset) of partition \(partition) was acknowledged and then lost: \
        a later read returns \(state)
        """)
  }
}
