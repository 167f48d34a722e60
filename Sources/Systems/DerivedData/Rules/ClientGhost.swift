import Determinism
import ProtocolKit

/// What the application's instances have written and seen.
struct ClientGhost: Sendable {
  /// What one life of an instance is owed.
  private struct Life: Sendable {
    /// The position of its last acknowledged write to each key.
    var written: SortedMap<UInt64, UInt64> = SortedMap()
    /// The last row of its subscription, and the earliest version that explains it.
    var notified: (row: RowVersion, index: Int)?
    var write: (begun: Instant, isDuringOutage: Bool)?
  }

  /// The operations of one kind that have failed since the heal, or since the last that succeeded after it.
  private struct Failures: Sendable {
    var count: Int = 0
    var span: ClosedRange<Instant>?

    mutating func add(at instant: Instant) {
      (count, span) = (count + 1, (span?.lowerBound ?? instant)...instant)
    }

    var duration: Nanoseconds { span.map { $0.upperBound - $0.lowerBound } ?? .zero }
  }

  private var lives: SortedMap<NodeID, Life> = SortedMap()
  private var isHealed: Bool = false
  /// Nil, or without an entry, until such an operation has ended after the heal.
  private var failedWrites: Failures?
  private var failedReads: SortedMap<NodeID, Failures> = SortedMap()
  private(set) var writeLatencies: ChunkedLog<Nanoseconds> = []
  /// The writes that began and ended while a derived store was down.
  private(set) var outage: (acknowledged: Int, ended: Int) = (0, 0)

  mutating func observe(
    _ deed: ApplicationDeed, by client: NodeID, at instant: Instant, isStoreDown: Bool,
    of source: SourceHistory, _ promises: inout Promises
  ) throws(InvariantViolation) {
    var life = lives[client] ?? Life()
    defer { lives[client] = life }
    let isInOutage = isStoreDown && life.write?.isDuringOutage == true
    switch deed {
    case .beganWrite: life.write = (instant, isStoreDown)
    case .wrote(let row):
      life.written[row.key] = row.version
      writeLatencies.append(instant - (life.write?.begun ?? instant))
      if isInOutage { outage = (outage.acknowledged + 1, outage.ended + 1) }
      if isHealed { failedWrites = Failures() }
    case .failedWrite:
      if isInOutage { outage.ended += 1 }
      if isHealed { failedWrites = failedWrites ?? Failures() }
      failedWrites?.add(at: instant)
    case .read(let row, let store):
      if isHealed { failedReads[store] = Failures() }
      guard let position = life.written[row.key], promises.keeps(.ownWrites) else { return }
      let own = source.index(of: row.key, at: position)
      try promises.check(
        .ownWrites, that: source.find(row.value, of: row.key, from: own) != nil,
        otherwise: "a read misses the reader's own write",
        detail: "\(client) reads \(row.words) from \(store) after its write of "
          + "\(RowVersion.words(row.key, value: source[row.key, own].value)) was acknowledged")
    case .failedRead(let store):
      if isHealed { failedReads[store, default: Failures()].add(at: instant) }
    case .notified(let row):
      let index = source.find(row.value, of: row.key, from: life.notified?.index ?? 0)
      try promises.check(
        .subscription, that: index != nil, otherwise: "a subscriber's row goes back",
        detail: "\(client) is notified of \(row.words) after a later version")
      life.notified = (row, index ?? 0)
    }
  }

  mutating func observeCrash(of node: NodeID) { lives[node] = nil }

  mutating func observeHeal() { isHealed = true }

  /// Writes, and the reads of each store, must not have failed for as long as `patience` at the end.
  func judgeService(patience: Nanoseconds, _ promises: inout Promises) throws(InvariantViolation) {
    let isDown = { (failures: Failures) in failures.count > 2 && failures.duration >= patience }
    if let failures = failedWrites {
      try promises.check(
        .resumes, that: !isDown(failures), otherwise: "writes fail long after the heal",
        detail: "the last \(failures.count) writes have failed")
    }
    for (store, failures) in failedReads {
      try promises.check(
        .resumes, that: !isDown(failures), otherwise: "a store does not answer long after the heal",
        detail: "the last \(failures.count) reads from \(store) have timed out")
    }
  }

  /// Judges the end; `subscriptions` has the key of each subscriber.
  func judgeEnd(
    subscriptions: [(client: NodeID, key: UInt64)], of source: SourceHistory,
    _ promises: inout Promises
  ) throws(InvariantViolation) {
    for (client, key) in subscriptions {
      let value = lives[client]?.notified?.row.value
      try promises.check(
        .subscription, that: value == source.current(key),
        otherwise: "a subscriber has missed the last change",
        detail: """
          subscriber \(client) was last notified of \(RowVersion.words(key, value: value)), but \
          the database has \
          \(RowVersion.words(key, value: source.current(key)))\(about: Subject.subscription(of: client))
          """)
    }
  }
}
