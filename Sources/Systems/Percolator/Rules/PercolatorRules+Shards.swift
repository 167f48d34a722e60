import Determinism
import ProtocolKit
import Workloads

/// Records.
extension PercolatorRules {
  mutating func judge(
    _ record: Columns.Record, at node: NodeID
  ) throws(InvariantViolation) {
    switch record {
    case .closed, .collected, .version, .rewritten: return  // nothing new
    case .locked(let key, let lock):
      (locks[key], values[key]) = (lock.start, lock.value)
      transactions[lock.start, default: Transaction()].locked.append(key)
      if let user = key.user, let value = lock.value {
        transactions[lock.start]?.receipt = (user, Receipt(value: value))
        try judge(Receipt(value: value), of: user, writtenBy: lock.start)
      }
      if let earliest = lock.earliest { try judgeLock(of: lock.start, on: key, earliest: earliest) }
    case .ended(let key, let transaction, let fate):
      try judgeCause(of: fate, for: transaction, at: key, by: node)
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
    let newest = versions[key]?.last?.time ?? Timestamp(0)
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
    versions[key, default: []].append(Version(time: time, value: values[key]))
    isolation.install(key, at: time, by: start)
  }
}

/// What shards say.
extension PercolatorRules {
  mutating func judge(_ claim: Claim, of node: NodeID) throws(InvariantViolation) {
    let (start, key) = (claim.transaction, claim.key)
    switch claim.word {
    case .found(let version):
      let newest = versions[key]?.last { $0.time <= start }
      try require(
        .snapshots, that: version == newest,
        otherwise: "a read did not show the newest version",
        detail: """
          \(node) served the read of \(key.description) at \(start) from \
          \(version.map { "version \($0.time)" } ?? "no version"), but its snapshot has \
          \(newest.map { "version \($0.time)" } ?? "no version")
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
    case .tooOld:
      let horizon = storage.columns[node]?.horizon ?? start
      try require(
        .justified, that: start < horizon,
        otherwise: "a shard called a transaction too old that is not",
        detail: "\(node) refused transaction \(start) as too old, but its safe point is \(horizon)")
    case .read, .prewrite, .check, .inquiry: break  // promises nothing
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
