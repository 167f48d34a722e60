import Determinism
import ProtocolKit

/// What must hold among the consumers of a log: by what counts in the log of their group, and by what takes effect.
struct ConsumerRules: Invariants, RuleKeeper {
  typealias Machine = Ruled<LogCluster, LogRules>

  private let consumers: ConsumerConfiguration
  private var audit = GroupAudit()
  private var commits: CommitAudit = CommitAudit()
  private var slowBatches: SlowBatchAudit = SlowBatchAudit()
  private var input: InputAudit
  private var causes: CauseAudit?
  /// What each consumer works on, for all that it knows.
  private var claims = SortedMap<NodeID, (member: MemberID, partitions: [PartitionID])>()
  /// The latest generation that each consumer knows itself to be in.
  private var entered = SortedMap<MemberID, Generation>()
  /// For each member that was expelled, the latest generation that it could know of then.
  private var expelled = SortedMap<MemberID, Generation>()
  /// The log of the group, and those of results, as far as they count.
  private var logs = SortedMap<PartitionID, CountedLog>()
  /// What transactions in each of them let through.
  private var filters = SortedMap<PartitionID, TransactionFilter>()
  /// The records of each partition that count and have not taken effect for all that is known, oldest first.
  private var waiting = SortedMap<PartitionID, [PartitionReader.Item]>()
  private var generationAtHeal = Generation.none
  /// Where the journal of the sink ends that each effect needs, by the intent behind the record.
  private var effects = SortedMap<Int64, JournalPosition>()
  /// Whether a loss was admitted: nothing is known any more of what should be here.
  private var isForfeited = false
  /// The extreme value for which the group could not settle, if it has not.
  private var settleWaiver: String?
  /// When records became visible to the group and when they took effect, by the true time of the latest step.
  private var times: RecordTimes = RecordTimes()
  private var now: Instant = .start
  var counts = RuleCounts<GroupRule>()

  var caveats: Caveats {
    var caveats = causes?.caveats ?? Caveats()
    caveats.absent = inapplicable.map(\.rule.slug)
    guard consumers.sink != nil else { return caveats }
    // After a loss the rules read no more results, and cannot tell which records still wait.
    caveats.backlog = times.backlog(until: isForfeited ? .start : nil)
    if isForfeited {
      caveats.waive(GroupRule.allCases, by: consumers.logWaiver ?? "an unclean election")
    }
    if !consumers.repeatsNothing {
      caveats.waive([GroupRule.effectOnce], by: consumers.repeatWaiver)
    }
    if !consumers.skipsNothing { caveats.waive([GroupRule.leftBehind], by: consumers.skipWaiver) }
    if audit.allowsRewinds {
      caveats.waive([GroupRule.forwards], by: ConsumerConfiguration.rewindWaiver)
    }
    if let setting = consumers.gapWaiver { caveats.waive([GroupRule.gapsReported], by: setting) }
    if let setting = consumers.lagWaiver { caveats.waive([GroupRule.catchesUp], by: setting) }
    if let settleWaiver { caveats.waive([GroupRule.settled], by: settleWaiver) }
    if consumers.readsAborted {
      caveats.waive([GroupRule.committedInput], by: "consumers.isolation: \"read-uncommitted\"")
    }
    if input.isForfeited {
      caveats.waive([GroupRule.gapsReported, .committedInput], by: "an unclean election")
    }
    return caveats
  }

  /// The rules about options that are off.
  private var inapplicable: [GroupRule] {
    let applies: [(rule: GroupRule, isOn: Bool)] = [
      (.commitStored, audit.allowsRewinds), (.resumes, true),
      (.gapsReported, consumers.options.reset == .error),
      (.committedInput, consumers.hasTransactionalInput),
      (.catchesUp, consumers.options.commit == .auto),
    ]
    return applies.filter { !$0.isOn || consumers.sink == nil }.map(\.rule)
  }

  /// Deeds tell all.
  static var watchesMachines: Bool { false }

  static var watchesSteps: Bool { true }

  var exercised: [Int] {
    [audit.exercised, commits.exercised, input.exercised].reduce(counts.values) { sum, next in
      zip(sum, next).map { $0 + $1 }
    }
  }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    consumers = configuration.consumers
    (input, causes) = (InputAudit(consumers), CauseAudit(consumers))
    audit.allowsRewinds = consumers.options.group.commitCheck == .generation
    guard consumers.sink != nil else { return }
    for partition in [.groups] + consumers.results + consumers.partitions {
      logs[partition] = CountedLog()
    }
  }

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {}

  mutating func observe(step: MachineStep<LogMessage>) { now = step.instant }

  mutating func observe(_ deed: LogObservation, by node: NodeID) throws(InvariantViolation) {
    causes?.observe(deed, by: node)
    if case .consumer(let deed) = deed { slowBatches.observe(deed, by: node) }
    switch deed {
    case .appended, .truncated, .opened, .removed, .restarted: logs.follow(deed, by: node)
    case .counts(let partition, let end, _): try read(partition, upTo: end, by: node)
    case .decided(let image):
      if image.partitions[.groups]?.isUnclean ?? false { isForfeited = true }
      if image.partitions.values.contains(where: \.isUnclean) { input.isForfeited = true }
    case .retained(let partition, let start, _): input.retain(partition, from: start)
    case .consumer(.claims(let partitions, let member)):
      claims[node] = (member, partitions)
      for partition in partitions { try judge(partition, of: member) }
    case .consumer(.enters(let generation, let member)): entered[member] = generation
    case .consumer(.expelled(let member, let generation)):
      // The member may know of a generation that was lost together with its coordinator.
      expelled[member] = max(generation, entered[member] ?? .none, expelled[member] ?? .none)
    case .consumer(.begins(let offset, let member)):
      try judge(offset, of: member)
      try judge(resumption: offset, of: member, in: offset.partition)
    case .consumer(.resets(let partition, let member)):
      try judge(resumption: nil, of: member, in: partition)
    case .consumer(.committed(let offsets, let member)):
      if audit.allowsRewinds, !isForfeited { try commits.judge(acknowledged: offsets, to: member) }
    case .consumer(.polls(let partition, let first)):
      commits.poll(partition, from: first)
      try input.judge(pollFrom: first, in: partition) { [effects] in effects[$0] != nil }
    case .consumer(.misses(let partition, let first, let end)):
      try input.judge(gapFrom: first, until: end, in: partition)
    case .consumer(.tookEffect(let request, let position)): try judge(request, until: position)
    case .consumer(.skips), .consumer(.exceedsPollInterval): break  // for the audits above
    case .recovered, .leads, .acknowledged, .promised, .shown, .viewed, .produce,
      .replayed,
      .changed, .compacted, .rewritten, .adopted, .read, .timedOut:
      break  // for the rules of brokers
    }
  }

  /// Reads what counts from now on, as a broker has it.
  private mutating func read(
    _ partition: PartitionID, upTo end: Offset, by node: NodeID
  ) throws(InvariantViolation) {
    guard !isForfeited, logs.contains(key: partition) else { return }
    while let batch = logs[existing: partition].next(upTo: end, by: node) {
      if partition.topic == .events {
        let visible = filters[partition, default: .init()].take(batch)
        for batch in visible {
          waiting[partition, default: []] += batch.items
          for record in batch.records {
            times.acknowledge(record.intent, inLane: partition.place, at: now)
          }
        }
        input.read(batch, releasing: visible, in: partition)
        continue
      }
      if partition == .groups { try audit.judge(batch) }
      if partition == .groups, audit.allowsRewinds { commits.read(batch) }
      for batch in filters[partition, default: .init()].take(batch) {
        if partition == .groups { try audit.read(batch) } else { try judge(results: batch) }
      }
    }
  }

  /// Judges results that consumers have committed, each by the record that it was made of.
  private mutating func judge(results batch: RecordBatch) throws(InvariantViolation) {
    for record in batch.records {
      try input.judge(effectOf: record.intent)
      causes?.countEffect(of: record.intent)
      times.noteEffect(of: record.intent, at: now)
    }
    guard consumers.repeatsNothing else { return }
    for record in batch.records {
      let origin = effects[record.intent] == nil ? nil : origin(of: record.intent)
      try require(
        .effectOnce, that: effects[record.intent] == nil, otherwise: "a record took effect twice",
        detail:
          """
          the result of record \(intent: record.intent)\(origin ?? "") was \
          committed twice
          """
      )
      effects[record.intent] = .start
    }
  }

  /// Where a record stands in the input, if that is still known.
  private func origin(of intent: Int64) -> Sentence {
    for (partition, items) in waiting {
      guard let offset = items.first(where: { $0.record.intent == intent })?.offset else {
        continue
      }
      return " (\(partition.words(from: offset, until: offset.advanced(by: 1))))"
    }
    return ""
  }

  /// Judges that somebody begins with a partition, or goes on with it.
  private mutating func judge(
    _ partition: PartitionID, of member: MemberID
  ) throws(InvariantViolation) {
    // The audit has stopped reading the group's log, so it no longer knows who was expelled.
    guard !isForfeited else { return }
    let other = claims.values.first { claim in
      claim.member != member && claim.partitions.contains(partition) && isLive(claim.member)
    }
    try require(
      .givenUpFirst, that: other == nil || !isLive(member),
      otherwise: "a partition was taken over before it was given up",
      detail:
        "\(member) took over \(partition) while \(other?.member ?? member) was still consuming it")
  }

  /// Whether a consumer is a member and no zombie.
  ///
  /// A delayed copy of an old join request can put an expelled consumer's name back into the group,
  /// even before the log shows that it was gone. It stays a zombie until it rejoins itself.
  private func isLive(_ member: MemberID) -> Bool {
    guard audit.isMember(member, of: .only) else { return false }
    guard let last = expelled[member] else { return true }
    return entered[member] ?? .none > last
  }

  /// Judges where somebody begins with a partition.
  private mutating func judge(
    _ begin: GroupOffset, of member: MemberID
  ) throws(InvariantViolation) {
    // Results take effect together with their offsets, and readers see them a little later.
    guard consumers.skipsNothing, consumers.results.isEmpty else { return }
    waiting[begin.partition]?.removeAll { effects[$0.record.intent] != nil }
    let missed = waiting[begin.partition]?.first { $0.offset < begin.next }
    try require(
      .leftBehind, that: missed == nil,
      otherwise: "a partition was taken over behind a record that nobody processed",
      detail:
        """
        \(member) resumed at the committed \(begin.inWords), so record \
        \(intent: missed?.record.intent ?? 0) at offset \(missed?.offset ?? .zero) is never \
        processed
        """)
  }

  /// Judges the offset that a member was given; once a later generation exists, others may have moved it.
  private mutating func judge(
    resumption begin: GroupOffset?, of member: MemberID, in partition: PartitionID
  ) throws(InvariantViolation) {
    guard !isForfeited, entered[member] == audit.generation(of: .only)
    else { return }
    try commits.judge(
      begin: begin, of: member, in: partition, last: audit.offset(of: partition, in: .only))
  }

  private mutating func judge(
    _ request: SinkRequest, until position: JournalPosition
  ) throws(InvariantViolation) {
    try input.judge(effectOf: request.intent)
    times.noteEffect(of: request.intent, at: now)
    let isKnown = effects[request.intent] != nil
    effects[request.intent] = position
    guard consumers.repeatsNothing else { return }
    try require(
      .effectOnce, that: !isKnown, otherwise: "a record took effect twice",
      detail: "the sink applied record \(intent: request.intent) twice")
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    claims[node] = nil
    guard node == consumers.sink else { return }
    // What a loss of power took back may happen again.
    for (intent, position) in effects where position > journalEnd { effects[intent] = nil }
  }

  mutating func observeHeal() {
    generationAtHeal = audit.generation(of: .only)
    (commits.isHealed, slowBatches.isHealed) = (true, true)
  }

  mutating func observeEnd() throws(InvariantViolation) {
    guard consumers.sink != nil, !isForfeited else { return }
    try judgeSettling()
    guard consumers.options.commit == .auto, consumers.lagWaiver == nil else { return }
    try commits.judgeLag(of: audit)
  }

  private mutating func judgeSettling() throws(InvariantViolation) {
    let generation = audit.generation(of: .only)
    let owned = audit.owned(in: .only)
    let count = Int(generation.number - generationAtHeal.number)
    // Each consumer may come back, have an earlier life removed, and give a partition up, one by one.
    let isSettled: Bool = owned == consumers.partitions && count <= 6 * consumers.consumers.count
    // The rule presumes that a batch fits the poll interval. A scenario that breaks this itself gets the finding.
    if !isSettled, slowBatches.hasSlowBatch, let extreme = consumers.options.pollExtreme {
      settleWaiver = "the extreme value \(extreme), with which a batch outlasts the poll interval"
      return
    }
    let cause: String =
      slowBatches.hasSlowBatch
      ? "; a batch of consumers.poll_records takes longer than consumers.poll_interval" : ""
    try require(
      .settled, that: isSettled,
      otherwise: "a group does not come to rest after the heal",
      detail: """
        the group has rebalanced \(count, of: "time") since the heal, and \(generation) assigns \
        \(owned.inWords)\(cause)
        """)
  }
}
