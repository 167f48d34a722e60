import Determinism
import ProtocolKit

/// Judges recovery and the stages of garbage collection, by the records as shards first wrote them.
struct StorageGhost: Sendable {
  /// What is durable at each shard.
  private(set) var columns: SortedMap<NodeID, Columns> = SortedMap()
  /// The highest safe point that each shard has confirmed.
  private var confirmed: SortedMap<NodeID, Timestamp> = SortedMap()
  private var hasRecords: Bool = false

  init(_ configuration: PercolatorConfiguration) {
    for shard in configuration.shards.nodes {
      columns[shard] = Columns(defects: configuration.defects)
      confirmed[shard] = Timestamp(0)
    }
  }

  /// Takes in a record that has become durable.
  mutating func apply(
    _ record: Columns.Record, at node: NodeID, counts: inout RuleCounts<PercolatorRule>
  ) throws(InvariantViolation) {
    hasRecords = true
    guard case .rewritten = record, var copy = columns[node] else {
      columns[node]?.apply(record)
      return
    }
    copy.apply(record)
    try judge(collectionBelow: copy.memory, by: node, counts: &counts)
    columns[node]?.apply(.collected(copy.memory))
    try judge(copy, at: node, after: [], counts: &counts)
  }

  /// Compares a state with what is durable and the unsynced records that have survived.
  func judge(
    _ state: Columns, at node: NodeID, after unsynced: [Columns.Record],
    counts: inout RuleCounts<PercolatorRule>
  ) throws(InvariantViolation) {
    guard var written = columns[node] else { return }
    for record in unsynced { written.apply(record) }
    if hasRecords || !unsynced.isEmpty { counts[.recovered] += 1 }
    guard let part = state.difference(from: written) else { return }
    throw PercolatorRule.recovered.broken(
      "a shard's log has something other than it had written",
      detail: "the log of \(node) gives other \(part) than its records had made")
  }

  mutating func judge(
    confirmationOf time: Timestamp, by node: NodeID, counts: inout RuleCounts<PercolatorRule>
  ) throws(InvariantViolation) {
    guard let state = columns[node] else { return }
    counts[.safePoint] += 1
    confirmed[node] = max(confirmed[node] ?? time, time)
    guard state.horizon < time || state.locks.values.contains(where: { $0.start < time })
    else { return }
    throw PercolatorRule.safePoint.broken(
      "a shard confirmed a safe point too early",
      detail: """
        \(node) confirmed the safe point \(time), but on its disk \
        \(state.horizon < time ? "the safe point is lower" : "an older transaction has a lock")
        """)
  }

  func judge(
    collectionBelow time: Timestamp, by node: NodeID, counts: inout RuleCounts<PercolatorRule>
  ) throws(InvariantViolation) {
    counts[.safePoint] += 1
    guard let shard = confirmed.first(where: { $0.value < time })?.key else { return }
    throw PercolatorRule.safePoint.broken(
      "garbage collection began before every shard had confirmed its safe point",
      detail: "\(node) collects below \(time), which \(shard) has not confirmed")
  }

  mutating func wipe(_ node: NodeID) {
    columns[node] = columns[node].map { Columns(defects: $0.defects) }
  }
}
