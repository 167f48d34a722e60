import Determinism
import ProtocolKit
import Workloads

/// What must hold among oracle, shards and coordinators, judged by what is on the disks.
struct PercolatorRules: Invariants, RuleKeeper {
  typealias Machine = PercolatorCluster

  /// What a shard said, to be held against its disk.
  private struct Claim: Sendable {
    let transaction: Timestamp
    let key: Key
    let word: PercolatorMessage.Word
  }

  private struct Transaction: Sendable {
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
  }

  private let shards: Membership
  private var lastTime = Timestamp(0)
  private var transactions = SortedMap<Timestamp, Transaction>()
  /// The commit timestamps of each key, and the latest at which it was read.
  private var versions = SortedMap<Key, [Timestamp]>()
  private var lastRead = SortedMap<Key, Timestamp>()
  private var receipts = SortedMap<UserID, Receipt>()
  private var locks = SortedMap<Key, Timestamp>()
  private var locksAtHeal = SortedMap<Key, Timestamp>()
  /// What shards wrote and is not on their disks yet.
  private var pending = SortedMap<NodeID, [(record: Columns.Record, until: JournalPosition)]>()
  /// What was said in the event that is judged.
  private var claims: [Claim] = []
  private var isolation: IsolationGhost = IsolationGhost()
  private(set) var caveats: Caveats = Caveats()
  var counts = RuleCounts<PercolatorRule>()

  init(configuration: Machine.Configuration, nodeCount: Int) {
    shards = configuration.first.shards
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
      if case .prewrite = word, !(transactions[start]?.wanted.contains(key) ?? false) {
        transactions[start, default: Transaction()].wanted.append(key)
      }
      if shards.nodes.contains(sender) {
        claims.append(Claim(transaction: start, key: key, word: word))
      }
    case .request, .reply, .question, .close, .closed, .collect: break  // about no transaction
    }
  }

  mutating func observe(
    _ deed: PercolatorObservation, by node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .wrote(let record, let position): pending[node, default: []].append((record, position))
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
    try judge(at: node, synced: synced)
  }

  /// Judges what is on the disk of a node by now, and then what it said.
  mutating func judge(at node: NodeID, synced: JournalPosition) throws(InvariantViolation) {
    while let first = pending[node]?.first, first.until <= synced {
      pending[node]?.removeFirst()
      try judge(first.record, at: node)
    }
    guard !claims.isEmpty else { return }
    for claim in claims { try judge(claim, of: node) }
    claims.removeAll(keepingCapacity: true)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    pending[node]?.removeAll { $0.until > journalEnd }
  }

  mutating func observeHeal() { locksAtHeal = locks }

  mutating func observeEnd() throws(InvariantViolation) {
    for (key, transaction) in locksAtHeal {
      try require(
        .locksEnd, that: locks[key] != transaction,
        otherwise: "a key is locked since before the faults healed",
        detail:
          "transaction \(transaction) still holds its lock on \(key.description) long after the heal"
      )
    }
    try isolation.judge(isSerializable: caveats.waivers.isEmpty, counts: &counts) {
      [transactions] in
      transactions[$0]?.wanted.isEmpty == false
    }
  }
}

/// Records.
extension PercolatorRules {
  private mutating func judge(
    _ record: Columns.Record, at node: NodeID
  ) throws(InvariantViolation) {
    switch record {
    case .closed, .collected, .version, .rewritten: return  // nothing new
    case .locked(let key, let lock):
      locks[key] = lock.start
      transactions[lock.start, default: Transaction()].locked.append(key)
      if let user = key.user, let value = lock.value {
        transactions[lock.start]?.receipt = (user, Receipt(value: value))
      }
      if let earliest = lock.earliest { try judgeLock(of: lock.start, on: key, earliest: earliest) }
    case .ended(let key, let transaction, let fate):
      if locks[key] == transaction { locks[key] = nil }
      transactions[transaction, default: Transaction()].ended.append(key)
      let end = transactions[transaction]?.end
      try require(
        .oneFate, that: end == nil || end?.fate == fate,
        otherwise: "a transaction ended in two ways",
        detail: """
          transaction \(transaction) is \(fate.words(on: key)), but was \
          \(end.map { $0.fate.words(on: $0.key) } ?? "")
          """)
      guard case .committed(let time) = fate else {
        transactions[transaction, default: Transaction()].end = (fate, key)
        return
      }
      if end == nil { try judgeCommitment(of: transaction, at: time, by: key) }
      try judgeVersion(of: key, by: transaction, at: time)
    }
  }

  /// Judges a lock that may be the last one that an asynchronous commitment needs.
  private mutating func judgeLock(
    of start: Timestamp, on key: Key, earliest: Timestamp
  ) throws(InvariantViolation) {
    let time = max(transactions[start]?.earliest ?? earliest, earliest)
    transactions[start]?.earliest = time
    guard let transaction = transactions[start], transaction.end == nil,
      transaction.wanted.allSatisfy({ transaction.locked.contains($0) })
    else { return }
    try judgeCommitment(of: start, at: time, by: key)
  }

  /// Judges the first key that is committed: with it the transaction is.
  private mutating func judgeCommitment(
    of start: Timestamp, at time: Timestamp, by key: Key
  ) throws(InvariantViolation) {
    let transaction = transactions[start] ?? Transaction()
    let missing = transaction.wanted.first { !transaction.locked.contains($0) }
    try require(
      .allLocked, that: missing == nil,
      otherwise: "a transaction was committed without all of its locks",
      detail:
        "transaction \(start) committed without ever having locked \(missing?.description ?? "")"
    )
    transactions[start]?.end = (.committed(at: time), key)
    guard let (user, receipt) = transaction.receipt else { return }
    try require(
      .truthful, that: (receipts[user]?.sequence ?? 0) < receipt.sequence,
      otherwise: "an operation took effect twice",
      detail:
        "transaction \(start) executes operation \(receipt.sequence) of user \(user.number) a second time"
    )
    receipts[user] = receipt
  }

  private mutating func judgeVersion(
    of key: Key, by start: Timestamp, at time: Timestamp
  ) throws(InvariantViolation) {
    let newest = versions[key]?.last ?? Timestamp(0)
    try require(
      .firstCommitter, that: newest <= start,
      otherwise: "a transaction overwrote what it had not seen",
      detail: """
        lost update: transaction \(start) overwrote the version of \(key.description) committed \
        at \(newest), which its snapshot does not include
        """)
    let read = lastRead[key] ?? Timestamp(0)
    try require(
      .commitsAfterReads, that: read < time,
      otherwise: "something was committed before a read that did not see it",
      detail: """
        transaction \(start) committed \(key.description) at \(time), but a read at \(read) had \
        already been served without that write
        """)
    versions[key, default: []].append(time)
    isolation.install(key, at: time, by: start)
  }
}

/// What shards say.
extension PercolatorRules {
  private mutating func judge(_ claim: Claim, of node: NodeID) throws(InvariantViolation) {
    let (start, key) = (claim.transaction, claim.key)
    switch claim.word {
    case .found(let version):
      let newest = versions[key]?.last { $0 <= start }
      try require(
        .snapshots, that: version?.time == newest,
        otherwise: "a read did not show the newest version",
        detail: """
          \(node) served the read of \(key.description) at \(start) from \
          \(version.map { "version \($0.time)" } ?? "no version"), but its snapshot has \
          \(newest.map { "version \($0)" } ?? "no version")
          """)
      lastRead[key] = max(lastRead[key] ?? start, start)
      isolation.read(key, at: version?.time, by: start)
    case .locked:
      try judge(claim, of: node, isOnDisk: transactions[start]?.locked.contains(key) ?? false)
    case .ended(let fate):
      let transaction = transactions[start] ?? Transaction()
      try judge(
        claim, of: node,
        isOnDisk: transaction.end?.fate == fate && transaction.ended.contains(key))
    case .end(let fate):  // A primary tells what it knows for the sake of another key.
      try judge(claim, of: node, isOnDisk: transactions[start]?.end?.fate == fate)
    case .read, .prewrite, .check, .inquiry, .tooOld: break  // promises nothing
    }
  }

  private mutating func judge(
    _ claim: Claim, of node: NodeID, isOnDisk: Bool
  ) throws(InvariantViolation) {
    try require(
      .durable, that: isOnDisk, otherwise: "a shard said what is not on its disk",
      detail: """
        \(node) sent \"\(claim.word)\" for \(claim.key.description) in transaction \
        \(claim.transaction) without a durable record of it
        """)
  }
}
