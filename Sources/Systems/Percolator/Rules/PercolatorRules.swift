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
    /// An instant before its first prewrite.
    var since: Instant?
    /// What it writes under its primary key.
    var primary: Mutation?
    /// Whether its coordinator has asked for a rollback, and whether for a commit.
    var isGivenUp: Bool = false
    var isAnnounced: Bool = false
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
  var pending = SortedMap<NodeID, [(record: Columns.Record, until: JournalPosition)]>()
  /// What was said in the event that is judged.
  var claims: [Claim] = []
  var isolation: IsolationGhost = IsolationGhost()
  var storage: StorageGhost
  /// The value that the last lock on each key brings.
  var values: SortedMap<Key, Int64> = SortedMap()
  var attempts: SortedMap<UserID, Attempt> = SortedMap()
  var waits: [Wait] = []
  /// The instant of the last event that was judged.
  var now: Instant = .start
  /// The ends of the oracle's ranges that are not on its disk yet, and the highest that is.
  private var ranges: [(end: Timestamp, until: JournalPosition)] = []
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

  static var watchesClocks: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    self.configuration = configuration.first
    storage = StorageGhost(configuration.first)
    if configuration.first.overdraft == .joint, !configuration.first.requiresSerializability {
      caveats.waive([PercolatorRule.serializable], by: configuration.first.waiver)
    }
  }

  mutating func observeSend(
    of message: PercolatorMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    switch message {
    case .time(_, let time):
      let last = lastTime
      lastTime = time
      try require(
        .timestampsGrow, that: time > last, otherwise: "the oracle went back",
        detail: "the timestamp oracle \(sender) issued \(time) after it had issued \(last)")
    case .transaction(let start, let key, let word):
      if configuration.shards.nodes.contains(sender) {
        claims.append(Claim(transaction: start, key: key, word: word))
      } else {
        if !coordinators.contains(sender) { coordinators.append(sender) }
        note(word, about: key, of: start)
      }
    case .request(let request): note(request, of: sender)
    case .reply(let reply): try judge(reply, from: sender, to: recipient)
    case .closed(let time): storage.confirm(time)
    case .collect(let time): try storage.judge(collectionBelow: time, by: sender, counts: &counts)
    case .question, .close: break  // promises nothing
    }
  }

  /// Notes what a coordinator asks of a shard.
  private mutating func note(_ word: PercolatorMessage.Word, about key: Key, of start: Timestamp) {
    if case .prewrite(let lock) = word, transactions[start]?.wanted.contains(key) != true {
      transactions[start, default: Transaction()].wanted.append(key)
      if transactions[start]?.since == nil { transactions[start]?.since = now }
      if key == lock.primary {
        transactions[start]?.primary = Mutation(key: key, value: lock.value)
      }
    } else if word == .end(.rolledBack) {
      transactions[start]?.isGivenUp = true
    } else if case .end = word {
      transactions[start]?.isAnnounced = true
    }
  }

  mutating func observe(
    _ deed: PercolatorObservation, by node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .wrote(let record, let position): pending[node, default: []].append((record, position))
    case .reserved(let end, let position): ranges.append((end, position))
    case .recovered(let columns):
      try storage.judge(
        columns, at: node, after: pending[node]?.map(\.record) ?? [], counts: &counts)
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

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if node == configuration.oracle { return try judgeOracle(synced: synced) }
    if configuration.shards.nodes.contains(node) { return try judge(at: node, synced: synced) }
    oldest[node] = machine.rest?.rest?.first?.open.keys.first
  }

  private mutating func judgeOracle(synced: JournalPosition) throws(InvariantViolation) {
    while let first = ranges.first, first.until <= synced {
      reserved = max(reserved, ranges.removeFirst().end)
    }
    let (node, issued, reserved) = (configuration.oracle, lastTime, reserved)
    try require(
      .durable, that: issued <= reserved,
      otherwise: "the oracle issued a timestamp that is not reserved on its disk",
      detail: "\(node) issued \(issued), but its durable range ends at \(reserved)")
  }

  /// Judges what is on the disk of a node by now, and then what it said.
  mutating func judge(at node: NodeID, synced: JournalPosition) throws(InvariantViolation) {
    while let first = pending[node]?.first, first.until <= synced {
      pending[node]?.removeFirst()
      try judge(first.record, at: node)
      try storage.apply(first.record, at: node, counts: &counts)
    }
    try storage.judgeConfirmations(of: node, counts: &counts)
    guard !claims.isEmpty else { return }
    for claim in claims { try judge(claim, of: node) }
    claims.removeAll(keepingCapacity: true)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    pending[node]?.removeAll { $0.until > journalEnd }
    if node == configuration.oracle { ranges.removeAll { $0.until > journalEnd } }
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
