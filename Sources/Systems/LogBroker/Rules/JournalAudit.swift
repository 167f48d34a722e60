import Determinism
import ProtocolKit

/// Follows which states of its logs each broker has on its disk, and what it says that it has.
struct JournalAudit: Sendable {
  private struct Journal: Sendable {
    /// The logs as of the last sync.
    var flushed: SortedMap<PartitionID, LogOutline> = SortedMap()
    /// The changes since then.
    var changes: DurableGhost<(partition: PartitionID, outline: LogOutline)> = DurableGhost()
  }

  /// A broker's word that it has a partition up to an offset.
  typealias Claim = (partition: PartitionID, end: Offset)

  private var journals: SortedMap<NodeID, Journal> = SortedMap()
  /// The claims of the present step.
  private var claims: [Claim] = []
  /// The requests that the leader alone acknowledges, by client.
  private var requests: SortedMap<NodeID, SortedMap<RequestID, ProduceRequest>> = SortedMap()

  /// Nothing needs to back a claim of an empty log.
  mutating func claim(_ end: Offset, of partition: PartitionID) {
    if end > .zero { claims.append((partition, end)) }
  }

  mutating func send(_ message: LogMessage, from sender: NodeID, to recipient: NodeID) {
    if case .fetch(let request) = message, case .replica = request.reader {
      claim(request.offset, of: request.partition)
    } else if case .produce(let request) = message, request.acknowledgement == .leader {
      requests[sender, default: .init()][request.id] = request
    } else if case .produced(let reply) = message, case .written(let base) = reply.outcome,
      let request = requests[recipient]?[reply.id]
    {
      claim(base.advanced(by: request.batch.records.count), of: request.partition)
    } else if case .framed(_, let request) = message {
      send(request, from: sender, to: recipient)
    }
  }

  mutating func change(
    _ partition: PartitionID, to outline: LogOutline, on node: NodeID, at position: JournalPosition
  ) {
    journals[node, default: Journal()].changes.write((partition, outline), at: position)
  }

  /// Ends a step; returns how many claims it made, and one that no flushed state of the log backs.
  mutating func finishStep(of node: NodeID, synced: JournalPosition) -> (Int, unbacked: Claim?) {
    let count = claims.count
    guard count > 0 || journals.contains(key: node) && !journals[existing: node].changes.isSynced
    else { return (0, nil) }
    // A message that waited for the disk speaks of the log as it was then.
    for index in claims.indices.reversed() {
      let flushed: LogOutline? = journals[node]?.flushed[claims[index].partition]
      if claims[index].end <= flushed?.end ?? .zero { claims.remove(at: index) }
    }
    while let change = journals[node, default: Journal()].changes.takeDurable(through: synced) {
      journals[existing: node].flushed[change.partition] = change.outline
      guard !claims.isEmpty else { continue }
      claims.removeAll { $0.partition == change.partition && $0.end <= change.outline.end }
    }
    defer { if !claims.isEmpty { claims = [] } }
    return (count, claims.first)
  }

  /// A log as a replay of the whole journal has to yield it.
  func outline(of partition: PartitionID, on node: NodeID) -> LogOutline {
    journals[node]?.changes.pending.last { $0.entry.partition == partition }?.entry.outline
      ?? journals[node]?.flushed[partition] ?? LogOutline()
  }

  mutating func crash(_ node: NodeID, journalEnd: JournalPosition) {
    journals[node]?.changes.crash(journalEnd: journalEnd)
  }

  mutating func wipe(_ node: NodeID) { journals[node] = nil }
}

extension LogRules {
  mutating func judgeClaims(of node: NodeID, synced: JournalPosition) throws(InvariantViolation) {
    let (count, unbacked) = journals.finishStep(of: node, synced: synced)
    guard count > 0 else { return }
    try require(
      .durable, that: unbacked == nil, otherwise: "a broker reported records that are not flushed",
      detail: unbacked.map {
        "\(node) reported \($0.partition) up to offset \($0.end) before that was on its disk"
      } ?? "")
  }

  mutating func judge(
    _ outline: LogOutline, of partition: PartitionID, by node: NodeID, at position: JournalPosition
  ) throws(InvariantViolation) {
    journals.change(partition, to: outline, on: node, at: position)
    guard outline.start > .zero, !isForfeited(partition) else { return }
    try require(
      .retained, that: outline.start <= partitions[partition]?.start ?? .zero,
      otherwise: "records were deleted that had to be kept",
      detail: "\(node) deleted \(partition) below offset \(outline.start), which no leader has done"
    )
  }

  mutating func judge(
    replayed logs: [(partition: PartitionID, outline: LogOutline)], by node: NodeID
  ) throws(InvariantViolation) {
    for partition in partitions.keys {
      let found = logs.first { $0.partition == partition }?.outline ?? LogOutline()
      let had = journals.outline(of: partition, on: node)
      try require(
        .replayed, counting: had != LogOutline(), that: found == had,
        otherwise: "a broker recovered another log than it had",
        detail: "\(node) recovered \(partition) with \(found.inWords), but had \(had.inWords)")
    }
  }

  mutating func judge(
    recovered watermark: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    partitions[partition]?.copies[node]?.recovered = watermark
    try judge(recoverable: watermark, of: partition, by: node)
  }

  private mutating func judge(
    recoverable watermark: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    guard let ghost = partitions[partition], let copy = ghost.copies[node], !ghost.isForfeited
    else { return }
    try require(
      .replayed, counting: watermark > .zero,
      that: watermark <= min(copy.end, ghost.committed) && ghost.agrees(copy, upTo: watermark),
      otherwise: "a journal has a high watermark above uncommitted records",
      detail:
        """
        the journal of \(node) has the high watermark \(watermark) of \(partition), above records that \
        are not committed
        """
    )
  }

  /// Judges a rewrite at once: later records soon cover up what it lacks, so a restart rarely shows it.
  mutating func judge(
    rewritten records: [BrokerRecord], of log: PartitionLog, in partition: PartitionID,
    by node: NodeID
  ) throws(InvariantViolation) {
    var replica = Replica(of: partition, segmentSize: configuration.segmentSize)
    for record in records { replica.recover(record) }
    let copy = replica.log
    try require(
      .replayed,
      that: copy.outline == log.outline && copy.epochs == log.epochs
        && copy.producers.firstDifference(from: log.producers) == nil,
      otherwise: "a rewritten journal yields another log",
      detail: """
        \(node) rewrote \(partition) as \(copy.outline.inWords), and its records, epochs or \
        producer state differ from the original's
        """)
    try judge(recoverable: replica.highWatermark, of: partition, by: node)
  }

  /// Judges what a new leader knows of producers.
  mutating func judge(
    _ producers: ProducerTable, of partition: PartitionID, on node: NodeID
  ) throws(InvariantViolation) {
    // Compaction followed by a truncation may leave fewer batches of a producer.
    guard !configuration.cleaning.compacts(partition), let ghost = partitions[partition],
      let copy = ghost.copies[node], !ghost.isForfeited, ghost.isComplete(copy)
    else { return }
    let wrong = producers.firstDifference(from: ghost.producers(of: copy))
    try require(
      .producerState, counting: copy.end > .zero, that: wrong == nil,
      otherwise: "a leader's producer state contradicts its log",
      detail:
        "\(node) leads \(partition) with a state of \(wrong ?? ProducerID(0)) that does not follow from its log"
    )
  }
}
