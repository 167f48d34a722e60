import Determinism
import ProtocolKit

/// What must hold among brokers and controllers, by what they do.
struct LogRules: Invariants, RuleKeeper {
  typealias Machine = LogCluster

  let configuration: BrokerConfiguration
  /// The latest decisions of the controllers.
  private(set) var cluster = ClusterImage()
  var partitions = SortedMap<PartitionID, PartitionGhost>()
  private var committedAtHeal = SortedMap<PartitionID, Offset>()
  /// How transactions ended, by producer and epoch.
  var outcomes = SortedMap<ProducerID, SortedMap<ProducerEpoch, TransactionOutcome>>()
  /// Whether a disk was lost, with which everything may be.
  private var hasLostDisk = false
  /// The first records that an admitted election has lost, or else a tail that only a leader had.
  private(set) var loss: (detail: Sentence, setting: String)?
  private var promises: Promises = Promises()
  /// The brokers that have restarted without committed records, and whether a wipe took those.
  private(set) var shrunk: SortedMap<NodeID, Bool> = SortedMap()
  var sendOrder: SendOrderAudit = SendOrderAudit()
  var journals: JournalAudit = JournalAudit()
  var coordination: TransactionAudit = TransactionAudit()
  /// The nodes that never return.
  private var dead: [NodeID] = []
  var counts: RuleCounts<LogRule>

  init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration.first
    counts = RuleCounts(waivedBy: self.configuration.defects)
    for partition in self.configuration.partitions {
      let isCompacted = self.configuration.cleaning.compacts(partition)
      partitions[partition] = PartitionGhost(isViewed: self.configuration.hasViews || isCompacted)
    }
  }

  mutating func observeSend(of message: LogMessage, from sender: NodeID, to recipient: NodeID) {
    if configuration.flush == .beforeAnswer { journals.send(message, from: sender, to: recipient) }
    if configuration.hasTransactions { coordination.send(message) }
  }

  /// Judges what a step has sent, now that its deeds and the state of the disk are known.
  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try judgeClaims(of: node, synced: synced)
    try judgeTransactionMessages(of: node)
  }

  mutating func observe(_ deed: LogObservation, by node: NodeID) throws(InvariantViolation) {
    switch deed {
    case .decided(let image): try follow(image, by: node)
    case .opened(let partition, let epochs, let end, let life):
      open(.init(epochs: epochs, end: end, incarnation: life), of: partition, on: node)
    case .recovered(let partition, let watermark):
      try judge(recovered: watermark, of: partition, by: node)
    case .replayed(let logs): try judge(replayed: logs, by: node)
    case .changed(let partition, let outline, let position):
      try judge(outline, of: partition, by: node, at: position)
    case .compacted(let partition, let log): try judge(compacted: log, of: partition, by: node)
    case .rewritten(let partition, let log, let records):
      try judge(rewritten: records, of: log, in: partition, by: node)
    case .adopted(let image): try judge(adopted: image, by: node)
    case .read(let partition, let offsets, let items, let isolation):
      try judge(read: items, at: offsets, of: partition, by: node, isolation: isolation)
    case .appended(let partition, let batch): try judge(batch, in: partition, by: node)
    case .truncated(let partition, let end): try judge(truncation: end, of: partition, by: node)
    case .leads(let partition, let epoch, let producers):
      try judge(leader: node, of: partition, in: epoch)
      try judge(producers, of: partition, on: node)
    case .counts(let partition, let end, let epoch):
      claim(end, of: partition, by: node, in: epoch)
      try judge(watermark: end, of: partition, by: node)
    case .acknowledged(let partition, let end, let epoch):
      try judge(acknowledged: end, of: partition, by: node, in: epoch)
    case .promised(let records, let isAlone): promises.note(records, isByLeaderAlone: isAlone)
    case .shown(let partition, let end, let isolation):
      try judge(shown: end, of: partition, by: node, isolation: isolation)
    case .removed(let partition): partitions[partition, default: .init()].copies[node] = nil
    case .retained(let partition, let start, let now):
      promises.noteDeletion(before: start, in: partition)
      try judge(deletionBefore: start, of: partition, by: node, at: now)
    case .restarted(let partition, let epochs, let start):
      partitions[partition, default: .init()].restart(node, behind: epochs, at: start)
    case .viewed(let partition, let view, let end): try judge(view, of: partition, upTo: end)
    case .produce(let deed): try judge(deed, by: node)
    case .consumer, .timedOut: break  // for the rules of consumers and hosts
    }
  }

  /// A leader that flushes before it answers counts only what is on its disk.
  private mutating func claim(
    _ end: Offset, of partition: PartitionID, by node: NodeID, in epoch: LeaderEpoch
  ) {
    guard configuration.flush == .beforeAnswer,
      partitions[existing: partition].leaders[epoch] == node
    else { return }
    journals.claim(end, of: partition)
  }

  private mutating func open(
    _ copy: PartitionGhost.Copy, of partition: PartitionID, on node: NodeID
  ) {
    guard let ghost = partitions[partition] else { return }
    if let old = ghost.copies[node], copy.end < min(old.end, ghost.committed) {
      shrunk[node] = false
    }
    partitions[partition]?.copies[node] = copy
  }

  private mutating func judge(
    acknowledged end: Offset, of partition: PartitionID, by node: NodeID, in epoch: LeaderEpoch
  ) throws(InvariantViolation) {
    let committed = partitions[existing: partition].committed
    try demand(
      .acknowledged, that: end <= committed || isForfeited(partition),
      otherwise: "a producer was told of copies that there were not", in: partition
    ) { $0.detail(ofAcknowledging: end, of: partition, by: node) }
    // A broker that has adopted its successor's epoch has given up the right to acknowledge.
    try require(
      .oneLeader, that: partitions[existing: partition].leaders[epoch] == node,
      otherwise: "a broker acknowledges in an epoch that it does not lead",
      detail:
        "\(node) acknowledges records of \(partition) in leader epoch \(epoch), which it does not lead"
    )
  }

  /// Judges what a consumer sees.
  private mutating func judge(
    shown end: Offset, of partition: PartitionID, by node: NodeID, isolation: Isolation
  ) throws(InvariantViolation) {
    let committed = partitions[existing: partition].committed
    try demand(
      .shown, that: end <= committed || isForfeited(partition),
      otherwise: "a consumer saw records that did not count", in: partition
    ) { $0.detail(ofShowing: end, of: partition, by: node) }
    guard isolation == .committed else { return }
    let stable = partitions[existing: partition].transactions.stableEnd(below: committed)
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
    journals.crash(node, journalEnd: journalEnd)
    for partition in partitions.keys where partitions[partition]?.copies[node] != nil {
      partitions[partition, default: .init()].copies[node, default: .init()].isUp = false
    }
  }

  mutating func observeWipe(of node: NodeID) {
    (hasLostDisk, shrunk[node]) = (true, true)
    journals.wipe(node)
    for partition in partitions.keys {
      partitions[partition, default: .init()].copies[node] = nil
    }
  }

  mutating func observeDeath(of node: NodeID) { dead.append(node) }

  mutating func observeHeal() {
    for (partition, ghost) in partitions { committedAtHeal[partition] = ghost.committed }
  }

  private func remainingCopies(of partition: PartitionID) -> [PartitionGhost.Copy] {
    partitions[existing: partition].copies.filter { !dead.contains($0.key) }.map(\.value)
  }

  /// How many promised records no replica has; one that is down may lack more.
  var lostRecordCount: Int {
    guard loss != nil || !promises.lastByLeader.isEmpty else { return 0 }
    return partitions.reduce(0) { sum, entry in
      let copies: [PartitionGhost.Copy] = remainingCopies(of: entry.key)
      guard !copies.isEmpty else { return sum }
      return sum + promises.count(of: entry.key, missingFrom: entry.value.intents(in: copies))
    }
  }

  /// Notes a promised record beyond the end of every log, which no later record shows to be lost.
  private mutating func noteLostTail() {
    for (partition, promised) in promises.lastByLeader where loss == nil {
      let copies: [PartitionGhost.Copy] = remainingCopies(of: partition)
      guard !copies.isEmpty, copies.allSatisfy({ $0.end <= promised.offset }) else { continue }
      let detail: Sentence = """
        \([promised.record].inWords) was acknowledged at offset \(promised.offset) of \(partition), \
        and every replica's log ends before it
        """
      loss = (detail, "acks: \"leader\"")
    }
  }

  mutating func observeEnd() throws(InvariantViolation) {
    noteLostTail()
    for (partition, ghost) in partitions {
      let state = cluster.partitions[partition] ?? PartitionState(replicas: [])
      // A reassignment to a dead broker waits for an operator.
      try require(
        .settled, counting: state.target != nil,
        that: state.target?.contains(where: dead.contains) ?? true,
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
        .allDecided, counting: !ghost.transactions.isEmpty,
        that: stable >= committedAtHeal[partition] ?? .zero || ghost.isForfeited,
        otherwise: "a transaction is open long after the heal",
        detail: ghost.hangingTransaction(at: stable, of: partition))
    }
  }
}

/// Leaders, and who may become one.
extension LogRules {
  private mutating func follow(_ image: ClusterImage, by node: NodeID) throws(InvariantViolation) {
    guard image.version > cluster.version else { return try judge(adopted: image, by: node) }
    let earlier = cluster
    cluster = image
    for (partition, state) in image.partitions
    where state.version != earlier.partitions[partition]?.version {
      if state.isUnclean, mayLose { forfeit(partition) }
      try judgeHeirs(of: partition)
    }
    try judgeMetadata(after: earlier)
  }

  /// Admits a loss; a coordinator that has lost its log reuses producer epochs in every partition.
  private mutating func forfeit(_ lost: PartitionID) {
    for partition in partitions.keys where partition == lost || lost == .transactions {
      partitions[partition]?.isForfeited = true
    }
  }

  /// Whether the configuration, or a lost disk, lets records be lost.
  var mayLose: Bool {
    hasLostDisk || configuration.flush == .inBackground
      || configuration.uncleanElection == .allowed
  }

  /// Judges everybody whom the controller would elect, in the lives that it knows.
  mutating func judgeHeirs(of partition: PartitionID) throws(InvariantViolation) {
    guard let state = cluster.partitions[partition], let ghost = partitions[partition],
      !ghost.isForfeited
    else { return }
    // A leader is judged when it begins to lead.
    for node in state.inSync + state.eligible where node != state.leader {
      guard let copy = ghost.copies[node], copy.isUp,
        cluster.brokers[node]?.incarnation == copy.incarnation
      else { continue }
      try require(
        .inSyncComplete, counting: ghost.committed > .zero, that: ghost.isComplete(copy),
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
    let other = partitions[partition]?.leaders[epoch]
    partitions[partition, default: .init()].leaders[epoch] = node
    try require(
      .oneLeader, that: other == nil, otherwise: "two brokers lead a partition in one epoch",
      detail: other == node
        ? "\(node) begins to lead \(partition) in leader epoch \(epoch) for the second time"
        : "\(other ?? node) and \(node) both lead \(partition) in leader epoch \(epoch)")
    // A leader that takes up its office late leads no follower any more.
    guard let ghost = partitions[partition], let copy = ghost.copies[node],
      cluster.partitions[partition]?.epoch == epoch
    else { return }
    guard !ghost.isForfeited else {
      guard loss == nil, partition.topic.isForApplications, !ghost.isComplete(copy) else { return }
      let detail = ghost.loss(by: node, leading: partition, in: epoch, with: copy)
      loss = (detail, setting(thatElects: node))
      return
    }
    try require(
      .survives, counting: ghost.committed > .zero, that: ghost.isComplete(copy),
      otherwise: "a new leader lacks a record that had counted",
      detail:
        "\(node) became leader in epoch \(epoch) but lacks \(ghost.lack(of: copy, in: partition))")
  }
}
