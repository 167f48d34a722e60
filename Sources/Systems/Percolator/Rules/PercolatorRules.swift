import Determinism
import ProtocolKit
import Workloads

/// What must hold among oracle, shards and coordinators, judged by what is on the disks.
struct PercolatorRules: Invariants, RuleKeeper {
  typealias Machine = PercolatorCluster

  /// What a shard said, to be held against its disk.
  struct Claim: Sendable {
    let transaction: Timestamp
    let key: Key
    let word: PercolatorMessage.Word
  }

  struct Transaction: Sendable {
    /// The keys that its coordinator wants to lock, and those that were.
    var wanted: [Key] = []
    var locked: [Key] = []
    /// From when on it is committed if all are locked.
    var earliest: Timestamp?
    /// The keys where it has ended.
    var ended: [Key] = []
    /// How it ended, and the key where that was seen first.
    var end: (fate: Fate, key: Key)?
    /// What it tells a user.
    var receipt: (user: UserID, receipt: Receipt)?
    /// The instant of its first prewrite.
    var since: Instant?
    /// What it writes under its primary key.
    var primary: Mutation?
    /// Whether its coordinator has asked for a rollback, and whether for a commit.
    var isGivenUp: Bool = false
    var isAnnounced: Bool = false

    mutating func want(_ key: Key, with lock: Lock, at now: Instant) {
      guard !wanted.contains(key) else { return }
      wanted.append(key)
      since = since ?? now
      if key == lock.primary { primary = Mutation(key: key, value: lock.value) }
    }
  }

  let configuration: PercolatorConfiguration
  /// The coordinators that have sent anything.
  private(set) var coordinators: [NodeID] = []
  var lastTime = Timestamp(0)
  var transactions = SortedMap<Timestamp, Transaction>()
  /// The versions of each key, and the latest at which it was read.
  var versions = SortedMap<Key, [Version]>()
  var lastRead = SortedMap<Key, Timestamp>()
  var receipts = SortedMap<UserID, Receipt>()
  var locks = SortedMap<Key, Timestamp>()
  var locksAtHeal = SortedMap<Key, Timestamp>()
  /// What shards wrote and is not on their disks yet.
  private var unsynced: [DurableGhost<Columns.Record>]
  var isolation: IsolationGhost = IsolationGhost()
  var storage: StorageGhost
  /// The value that the last lock on each key brings.
  var values: SortedMap<Key, Int64> = SortedMap()
  var attempts: SortedMap<UserID, Attempt> = SortedMap()
  /// The commits that shards have made durable in this step without their coordinator.
  var recoveries: [(transaction: Timestamp, time: Timestamp)] = []
  /// The instant of the step that is judged.
  private(set) var now: Instant = .start
  /// The ends of the oracle's ranges that are not on its disk yet, and the highest that is.
  private var ranges: DurableGhost<Timestamp> = DurableGhost()
  private var reserved: Timestamp = Timestamp(0)
  /// The oldest operation of each coordinator.
  private var oldest: SortedMap<NodeID, RequestID> = SortedMap()
  private var oldestAtHeal: SortedMap<NodeID, RequestID> = SortedMap()
  /// When the faults healed, and the youngest transaction that had written by then.
  private var heal: (instant: Instant, youngest: Timestamp)?
  /// Whether a node with state is gone for good.
  private var hasLostServer: Bool = false
  private(set) var caveats: Caveats = Caveats()
  var counts = RuleCounts<PercolatorRule>()

  static var watchesSteps: Bool { true }
  static var watchesClocks: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration.first
    storage = StorageGhost(configuration.first)
    unsynced = Array(repeating: DurableGhost(), count: nodeCount)
    if configuration.first.overdraft == .joint, !configuration.first.requiresSerializability {
      caveats.waive([PercolatorRule.serializable], by: configuration.first.waiver)
    }
  }

  /// Judges records once they are durable: until then nobody may have heard of them.
  mutating func observe(step: MachineStep<PercolatorMessage>) throws(InvariantViolation) {
    let node: NodeID = step.node
    now = step.instant
    while node == configuration.oracle, let end = ranges.takeDurable(through: step.synced) {
      reserved = max(reserved, end)
    }
    while let record = unsynced[node.denseIndex].takeDurable(through: step.synced) {
      try judge(record, at: node)
      try storage.apply(record, at: node, counts: &counts)
    }
  }

  mutating func observeSend(
    of message: PercolatorMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    switch message {
    case .time(_, let time):
      let (last, reserved) = (lastTime, reserved)
      lastTime = time
      try require(
        .timestampsGrow, that: time > last, otherwise: "the oracle went back",
        detail: "the timestamp oracle \(sender) issued \(time) after it had issued \(last)")
      try require(
        .durable, that: time <= reserved,
        otherwise: "the oracle issued a timestamp that is not reserved on its disk",
        detail: "\(sender) issued \(time), but its durable range ends at \(reserved)")
    case .transaction(let start, let key, let word):
      if configuration.shards.nodes.contains(sender) {
        try judge(Claim(transaction: start, key: key, word: word), of: sender)
      } else {
        if !coordinators.contains(sender) { coordinators.append(sender) }
        try judge(word, about: key, of: start, by: sender)
      }
    case .request(let request): note(request, of: sender)
    case .reply(let reply): try judge(reply, from: sender, to: recipient)
    case .closed(let time): try storage.judge(confirmationOf: time, by: sender, counts: &counts)
    case .collect(let time): try storage.judge(collectionBelow: time, by: sender, counts: &counts)
    case .question, .close: break  // promises nothing
    }
  }

  /// Notes what a coordinator asks of a shard; after a rollback it may ask only for that.
  private mutating func judge(
    _ word: PercolatorMessage.Word, about key: Key, of start: Timestamp, by node: NodeID
  ) throws(InvariantViolation) {
    switch word {
    case .prewrite(let lock):
      transactions[start, default: Transaction()].want(key, with: lock, at: now)
    case .end(.committed) where transactions.contains(key: start):
      transactions[existing: start].isAnnounced = true
    case .end(.rolledBack) where transactions.contains(key: start):
      return transactions[existing: start].isGivenUp = true
    case .read, .found, .locked, .check, .end, .ended, .tooOld, .inquiry: return
    }
    try require(
      .oneFate, counting: false, that: !transactions[existing: start].isGivenUp,
      otherwise: "a coordinator went on with a transaction that it had rolled back",
      detail:
        "\(node) sends \"\(word)\" for \(key.description) after its rollback of transaction \(start)"
    )
  }

  mutating func observe(
    _ deed: PercolatorObservation, by node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .wrote(let record, let position): unsynced[node.denseIndex].write(record, at: position)
    case .reserved(let end, let position): ranges.write(end, at: position)
    case .recovered(let columns):
      try storage.judge(
        columns, at: node, after: unsynced[node.denseIndex].pending.map(\.entry), counts: &counts)
    case .bounded(let bound):
      let missed = lastRead.first { $0.value > bound && configuration.owner(of: $0.key) == node }
      try require(
        .commitsAfterReads, counting: !lastRead.isEmpty, that: missed == nil,
        otherwise: "a restarted shard would allow a commit below a read that it had served",
        detail: """
          \(node) takes \(bound) for its max read timestamp, but it has served a read at \
          \(missed?.value ?? bound)
          """)
    case .told(let told, let user):
      let known = receipts[user]
      try require(
        .truthful, that: known.map { $0 == told || $0.sequence > told.sequence } ?? false,
        otherwise: told.isDone
          ? "a user was told of an effect that there is not"
          : "a user was told that something failed which was committed",
        detail: """
          \(node) reports operation \(told.sequence) of user \(user.number) as \
          \(told.isDone ? "done" : "failed"), which no committed transaction records
          """)
    }
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {
    if machine.rest?.rest?.first != nil {
      oldest[node] = machine.rest?.rest?.first?.open.keys.first
    }
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    unsynced[node.denseIndex].crash(journalEnd: journalEnd)
    if node == configuration.oracle { ranges.crash(journalEnd: journalEnd) }
    oldest[node] = nil
  }

  mutating func observeWipe(of node: NodeID) {
    observeCrash(of: node, journalEnd: .start)
    storage.wipe(node)
  }

  /// Neither shards nor the oracle are replicated, so nothing stands in for them.
  mutating func observeDeath(of node: NodeID) {
    guard !hasLostServer, node == configuration.oracle || configuration.shards.nodes.contains(node)
    else { return }
    hasLostServer = true
    caveats.waive([PercolatorRule.locksEnd, .collected], by: "death")
  }

  mutating func observeHeal() {
    guard !hasLostServer else { return }
    (locksAtHeal, oldestAtHeal) = (locks, oldest)
    heal = transactions.keys.last.map { (now, $0) }
  }

  /// A round of collection may need a second to resolve locks, and one may be under way at the heal.
  private mutating func judgeCollection() throws(InvariantViolation) {
    let needed = configuration.retention * 5 + configuration.lockLife * 4 + configuration.patience
    guard let (instant, youngest) = heal, now - instant > needed else { return }
    for (shard, columns) in storage.columns {
      try require(
        .collected, that: columns.memory >= youngest,
        otherwise: "a shard keeps what is older than the heal",
        detail: """
          \(shard) has collected only below \(columns.memory) long after the heal, which followed \
          transaction \(youngest)
          """)
    }
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (key, transaction) in locksAtHeal {
      try require(
        .locksEnd, that: locks[key] != transaction,
        otherwise: "a key is locked since before the faults healed",
        detail:
          "transaction \(transaction) still holds its lock on \(key.description) long after the heal"
      )
    }
    for (node, operation) in oldestAtHeal {
      try require(
        .locksEnd, that: oldest[node] != operation,
        otherwise: "a coordinator works on an operation since before the faults healed",
        detail: "\(node) has not finished its operation \(operation.number) long after the heal")
    }
    try judgeCollection()
    let isSerializable = configuration.overdraft != .joint || configuration.requiresSerializability
    try isolation.judge(isSerializable: isSerializable, counts: &counts) {
      [transactions] in
      transactions[$0]?.wanted.isEmpty == false
    }
  }
}
