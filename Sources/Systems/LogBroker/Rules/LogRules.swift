import Determinism
import ProtocolKit

/// What must hold among brokers and controllers, by what they do.
struct LogRules: Invariants, RuleKeeper {
  typealias Machine = LogCluster

  let configuration: BrokerConfiguration
  /// The latest decisions of the controllers.
  private var cluster = ClusterImage()
  var partitions = SortedMap<PartitionID, PartitionGhost>()
  private var committedAtHeal = SortedMap<PartitionID, Offset>()
  /// How transactions ended, by producer and epoch.
  private var outcomes = SortedMap<ProducerID, SortedMap<ProducerEpoch, TransactionOutcome>>()
  /// Whether a disk was lost, with which everything may be.
  private var hasLostDisk = false
  /// The first committed records that an admitted election has lost.
  private(set) var loss: String?
  var sendOrder: SendOrderAudit = SendOrderAudit()
  var counts = RuleCounts<LogRule>()

  /// Deeds tell all.
  static var watchesMachines: Bool { false }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration.first
    for partition in self.configuration.partitions {
      partitions[partition] = PartitionGhost(isViewed: self.configuration.hasViews)
    }
  }

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {}

  mutating func observe(_ deed: LogObservation, by node: NodeID) throws(InvariantViolation) {
    switch deed {
    case .decided(let image): try follow(image)
    case .opened(let partition, let epochs, let end, let incarnation):
      partitions[partition, default: .init()].copies[node] = PartitionGhost.Copy(
        epochs: epochs, end: end, incarnation: incarnation)
    case .recovered(let partition, let watermark):
      partitions[partition]?.copies[node]?.recovered = watermark
    case .appended(let partition, let batch): try judge(batch, in: partition, by: node)
    case .truncated(let partition, let end): try judge(truncation: end, of: partition, by: node)
    case .leads(let partition, let epoch): try judge(leader: node, of: partition, in: epoch)
    case .counts(let partition, let end, _): try judge(watermark: end, of: partition, by: node)
    case .acknowledged(let partition, let end, _):
      let committed = partitions[partition]?.committed ?? .zero
      try demand(
        .acknowledged, that: end <= committed || isForfeited(partition),
        otherwise: "a producer was told of copies that there were not", in: partition
      ) { $0.detail(ofAcknowledging: end, of: partition, by: node) }
    case .shown(let partition, let end, let isolation):
      try judge(shown: end, of: partition, by: node, isolation: isolation)
    case .removed(let partition): partitions[partition, default: .init()].copies[node] = nil
    case .retained(let partition, let start, let now):
      try judge(deletionBefore: start, of: partition, by: node, at: now)
    case .restarted(let partition, let epochs, let start):
      partitions[partition, default: .init()].restart(node, behind: epochs, at: start)
    case .viewed(let partition, let view, let end): try judge(view, of: partition, upTo: end)
    case .produce(let deed): try judge(deed, by: node)
    case .consumer: break  // for the rules of consumers
    }
  }

  /// Judges what a consumer sees.
  private mutating func judge(
    shown end: Offset, of partition: PartitionID, by node: NodeID, isolation: Isolation
  ) throws(InvariantViolation) {
    let committed = partitions[partition]?.committed ?? .zero
    try demand(
      .shown, that: end <= committed || isForfeited(partition),
      otherwise: "a consumer saw records that did not count", in: partition
    ) { $0.detail(ofShowing: end, of: partition, by: node) }
    guard isolation == .committed else { return }
    let stable = partitions[partition]?.transactions.stableEnd(below: committed) ?? .zero
    try demand(
      .decided, that: end <= stable || isForfeited(partition),
      otherwise: "a consumer of committed records saw others", in: partition
    ) { $0.detail(ofShowing: end, past: stable, of: partition, by: node) }
  }

  /// Whether a loss in a partition was admitted, so that the rules cannot know what counts.
  func isForfeited(_ partition: PartitionID) -> Bool {
    partitions[partition]?.isForfeited ?? false
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    for partition in partitions.keys where partitions[partition]?.copies[node] != nil {
      partitions[partition, default: .init()].copies[node, default: .init()].isUp = false
    }
  }

  mutating func observeWipe(of node: NodeID) {
    hasLostDisk = true
    for partition in partitions.keys {
      partitions[partition, default: .init()].copies[node] = nil
    }
  }

  mutating func observeHeal() {
    for (partition, ghost) in partitions { committedAtHeal[partition] = ghost.committed }
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (partition, ghost) in partitions {
      let state = cluster.partitions[partition] ?? PartitionState(replicas: [])
      try require(
        .settled, that: state.target == nil,
        otherwise: "a partition is between two sets of brokers long after the heal",
        detail: "the reassignment of \(partition) to \((state.target ?? []).asSet) never finished"
      )
      for node in state.replicas where ghost.copies[node]?.isUp == true {
        let isBack = state.inSync.contains(node)
        let watermark = ghost.copies[node].map { max($0.watermark, $0.recovered) } ?? .zero
        let isCurrent = watermark >= committedAtHeal[partition] ?? .zero || ghost.isForfeited
        try require(
          .settled, that: isBack && isCurrent,
          otherwise: "a live replica is not in sync long after the heal",
          detail:
            "\(node) never caught up with \(partition): high watermark \(watermark), \(state.inWords)"
        )
      }
      // Others may have begun since then.
      let stable = ghost.transactions.stableEnd(below: ghost.committed)
      try require(
        .allDecided, that: stable >= committedAtHeal[partition] ?? .zero || ghost.isForfeited,
        otherwise: "a transaction is open long after the heal",
        detail: ghost.hangingTransaction(at: stable, of: partition))
    }
  }
}

/// Leaders, and who may become one.
extension LogRules {
  private mutating func follow(_ image: ClusterImage) throws(InvariantViolation) {
    guard image.version > cluster.version else { return }
    let earlier = cluster
    cluster = image
    for (partition, state) in image.partitions
    where state.version != earlier.partitions[partition]?.version {
      if state.isUnclean, mayLose { partitions[partition, default: .init()].isForfeited = true }
      try judgeHeirs(of: partition)
    }
  }

  /// Whether the configuration, or a lost disk, lets records be lost.
  private var mayLose: Bool {
    hasLostDisk || configuration.flush == .inBackground
      || configuration.uncleanElection == .allowed
  }

  /// Judges everybody whom the controller would elect, in the lives that it knows.
  private mutating func judgeHeirs(of partition: PartitionID) throws(InvariantViolation) {
    guard let state = cluster.partitions[partition], let ghost = partitions[partition],
      !ghost.isForfeited
    else { return }
    // A leader is judged when it begins to lead.
    for node in state.inSync + state.eligible where node != state.leader {
      guard let copy = ghost.copies[node], copy.isUp,
        cluster.brokers[node]?.incarnation == copy.incarnation
      else { continue }
      try require(
        .inSyncComplete, that: ghost.isComplete(copy),
        otherwise: "a replica lacks what counts and may be elected",
        detail: """
          \(node) \(state.inSync.contains(node) ? "is in the ISR" : "is eligible to lead") but \
          lacks \(ghost.lack(of: copy, in: partition))
          """
      )
    }
  }

  private mutating func judge(
    leader node: NodeID, of partition: PartitionID, in epoch: LeaderEpoch
  ) throws(InvariantViolation) {
    let other = partitions[partition]?.leaders[epoch] ?? node
    partitions[partition, default: .init()].leaders[epoch] = node
    try require(
      .oneLeader, that: other == node, otherwise: "two brokers lead a partition in one epoch",
      detail: "\(other) and \(node) both lead \(partition) in leader epoch \(epoch)")
    // A leader that takes up its office late leads no follower any more.
    guard let ghost = partitions[partition], let copy = ghost.copies[node],
      cluster.partitions[partition]?.epoch == epoch
    else { return }
    guard !ghost.isForfeited else {
      guard loss == nil, partition.topic.isForApplications, !ghost.isComplete(copy) else { return }
      loss =
        "\(node) leads \(partition) in epoch \(epoch) without all of its \(ghost.committed) committed records"
      return
    }
    try require(
      .survives, that: ghost.isComplete(copy),
      otherwise: "a new leader lacks a record that had counted",
      detail:
        "\(node) became leader in epoch \(epoch) but lacks \(ghost.lack(of: copy, in: partition))")
  }
}

/// Records.
extension LogRules {
  private mutating func judge(
    _ batch: RecordBatch, in partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    if let end = batch.marker, let producer = batch.producer?.id {
      let known = outcomes[producer]?[end.epoch] ?? end.outcome
      outcomes[producer, default: .init()][end.epoch] = known
      try require(
        .oneOutcome, that: known == end.outcome,
        otherwise: "a transaction is committed here and aborted there",
        detail: """
          \(producer.transaction(in: end.epoch)) got both markers: first \(known.markerName), \
          then \(end.outcome.markerName) in \(partition.description)
          """)
    }
    let isEqual = partitions[partition, default: .init()].append(batch, to: node)
    try demand(
      .equalLogs, that: isEqual, otherwise: "two logs have different records at one place",
      in: partition
    ) { $0.detail(ofDiverging: batch, in: partition, on: node) }
  }

  private mutating func judge(
    truncation end: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    partitions[partition, default: .init()].copies[node, default: .init()].epochs.truncate(to: end)
    partitions[partition, default: .init()].copies[node, default: .init()].end = end
    let watermark = partitions[partition]?.copies[node]?.watermark ?? .zero
    try require(
      .kept, that: end >= watermark || isForfeited(partition),
      otherwise: "a broker dropped records that it took for good",
      detail:
        """
        \(node) truncated \(partition.words(from: end, until: watermark)), below its own high \
        watermark \(watermark)
        """)
    try judgeHeirs(of: partition)
  }

  private mutating func judge(
    watermark end: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    partitions[partition, default: .init()].copies[node, default: .init()].watermark = end
    guard let ghost = partitions[partition], let copy = ghost.copies[node], !ghost.isForfeited
    else { return }
    let known = min(end, ghost.committed)
    try require(
      .equalBelowWatermark, that: end <= copy.end && ghost.agrees(copy, upTo: known),
      otherwise: "two brokers take different records for good",
      detail: """
        \(node) raised its high watermark to \(end) but lacks \
        \(ghost.lack(of: copy, in: partition))
        """)
    guard end > ghost.committed else { return }
    try commit(from: ghost.committed, upTo: end, of: partition, as: copy)
    try judgeHeirs(of: partition)
  }

  /// Takes note of what counts from now on.
  private mutating func commit(
    from start: Offset, upTo end: Offset, of partition: PartitionID, as copy: PartitionGhost.Copy
  ) throws(InvariantViolation) {
    var base = start
    while base < end,
      let (batch, verdict) = partitions[partition, default: .init()].commitNext(of: copy)
    {
      defer { base = batch.end }
      guard let producer = batch.producer else { continue }
      try require(
        .writtenOnce, that: verdict != .fenced,
        otherwise: "an earlier life of a producer writes on",
        detail:
          """
          \(batch.words(in: partition)) came from the fenced epoch \(producer.epoch.number) of \
          \(producer.id): the partition already had a later producer epoch
          """)
      try require(
        .writtenOnce, that: verdict == .next, otherwise: "a batch counts twice or before its turn",
        detail: batch.detail(for: verdict, of: producer, in: partition))
    }
  }
}
