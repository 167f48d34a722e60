import Determinism
public import ProtocolKit

/// An ordered key-value store in the files of a node: an LSM-tree or a B-tree.
///
/// It needs no timers and no messages: flushes, compactions and checkpoints advance when syncs end.
/// A host keeps one in a stored property and forwards two callbacks:
///
///     mutating func start(_ effects: inout Effects<Message>) {
///       try? engine.open(&effects)  // Recovers. If that fails, every later call throws.
///     }
///
///     mutating func receive(_ message: Message, from client: NodeID, _ effects: inout Effects<Message>) {
///       do {
///         let old = try engine.get(1, &effects)
///         let sequence = try engine.write([.put(2, old ?? []), .delete(1)], &effects)
///         waiting.append((sequence, client))
///       } catch {
///         effects.send(.unavailable, to: client)
///       }
///     }
///
///     mutating func fileSynced(_ sync: FileSync, _ effects: inout Effects<Message>) {
///       engine.fileSynced(sync, &effects)
///       while let first = waiting.first, first.sequence <= engine.durable {
///         effects.send(.done, to: waiting.removeFirst().client)
///       }
///     }
///
///     mutating func fileSyncFailed(
///       _ sync: FileSync, with failure: JournalFailure, _ effects: inout Effects<Message>
///     ) -> JournalFailureResponse {
///       engine.fileSyncFailed(sync, with: failure, &effects)
///     }
///
/// Reads see every batch up to `sequence`, which includes unsynced ones that recovery found after a
/// crash of the process. What was read may be promised to others once `durable` has reached the
/// `sequence` of that moment. The host's `System` declares `StorageEngine.marks`.
public struct StorageEngine: Sendable {
  /// The marks that the engines reach.
  public static let marks: [String] = [
    "wal-replayed", "wal-tail-discarded", "file-renamed", "memtable-flushed", "compaction-finished",
    "tombstone-dropped", "bloom-filter-useful", "page-split", "dirty-page-evicted",
    "checkpoint-pages-written", "checkpoint-finished", "page-restored", "corruption-detected",
  ]

  /// The engine and its sizes.
  public let configuration: StorageConfiguration
  /// Why the engine has stopped: it has found corruption, or a sync has failed.
  ///
  /// From then on every call throws this, and `durable` stands still, until the process restarts.
  public private(set) var failure: StorageFailure?

  // Side by side and not in an enum, so that they change in place.
  private(set) var lsm: LSMTree?
  private(set) var btree: BTree?

  /// Creates an engine that is not open yet.
  public init(_ configuration: StorageConfiguration) {
    self.configuration = configuration
  }

  /// The number of the last batch that reads see; batches count from one.
  ///
  /// The numbers of batches that a power loss has undone are used again.
  public var sequence: UInt64 { lsm?.log.sequence ?? btree?.log.sequence ?? 0 }

  /// The number of the last batch that survives any power loss, with all before it.
  public var durable: UInt64 { lsm?.log.durable ?? btree?.log.durable ?? 0 }

  /// Recovers from the node's files, or creates an empty store; call it once, in `start`.
  public mutating func open(_ effects: inout Effects<some WireMessage>) throws(StorageFailure) {
    try StorageIO.borrow(from: &effects) { (io) throws(StorageFailure) in try open(&io) }
  }

  /// Applies a batch atomically, in order, and returns its number; reads see it at once.
  ///
  /// Without `sync` it becomes durable only with a later batch, flush or checkpoint. A value longer
  /// than `configuration.maxValueSize` traps.
  @discardableResult
  public mutating func write(
    _ batch: [StorageMutation], sync: Bool = true, _ effects: inout Effects<some WireMessage>
  ) throws(StorageFailure) -> UInt64 {
    try StorageIO.borrow(from: &effects) { (io) throws(StorageFailure) in
      try write(batch, sync: sync, &io)
    }
  }

  /// The value of a key; nil if it has none.
  public mutating func get(
    _ key: UInt64, _ effects: inout Effects<some WireMessage>
  ) throws(StorageFailure) -> [UInt8]? {
    try StorageIO.borrow(from: &effects) { (io) throws(StorageFailure) in try get(key, &io) }
  }

  /// The keys of a range that have values, in ascending order.
  public mutating func scan(
    _ range: ClosedRange<UInt64>, _ effects: inout Effects<some WireMessage>
  ) throws(StorageFailure) -> [StorageRow] {
    try StorageIO.borrow(from: &effects) { (io) throws(StorageFailure) in try scan(range, &io) }
  }

  /// Learns that a sync has ended; `durable` may advance, or `failure` be set.
  public mutating func fileSynced(_ sync: FileSync, _ effects: inout Effects<some WireMessage>) {
    StorageIO.borrow(from: &effects) { fileSynced(sync, &$0) }
  }

  /// Learns that a sync failed; the host returns the response, which stops its process.
  public mutating func fileSyncFailed(
    _ sync: FileSync, with failure: JournalFailure, _ effects: inout Effects<some WireMessage>
  ) -> JournalFailureResponse {
    if configuration.defects.contains(.retriesSync),
      StorageIO.borrow(
        from: &effects, for: { lsm?.log.retry(sync, &$0) ?? btree?.log.retry(sync, &$0) }) == true
    {
      return .carryOn
    }
    self.failure = self.failure ?? StorageFailure(file: "a file", reason: failure.rawValue)
    return .stop
  }
}

/// The same operations without the host's types, so that they are compiled once.
extension StorageEngine {
  mutating func open(_ io: inout StorageIO) throws(StorageFailure) {
    precondition(lsm == nil && btree == nil && failure == nil, "an engine is opened once")
    do {
      switch configuration.kind {
      case .lsm: lsm = try LSMTree(configuration, &io)
      case .btree: btree = try BTree(configuration, &io)
      }
    } catch {
      throw fail(error, &io)
    }
  }

  mutating func write(
    _ batch: [StorageMutation], sync: Bool, _ io: inout StorageIO
  ) throws(StorageFailure) -> UInt64 {
    try requireOpen()
    precondition(
      batch.allSatisfy { $0.value?.count ?? 0 <= configuration.maxValueSize },
      "a value is longer than maxValueSize")
    do {
      try lsm?.write(batch, sync: sync, &io)
      try btree?.write(batch, sync: sync, &io)
    } catch {
      throw fail(error, &io)
    }
    return sequence
  }

  mutating func get(_ key: UInt64, _ io: inout StorageIO) throws(StorageFailure) -> [UInt8]? {
    try requireOpen()
    do {
      return configuration.kind == .lsm ? try lsm?.get(key, &io) : try btree?.get(key, &io)
    } catch {
      throw fail(error, &io)
    }
  }

  mutating func scan(
    _ range: ClosedRange<UInt64>, _ io: inout StorageIO
  ) throws(StorageFailure) -> [StorageRow] {
    try requireOpen()
    do {
      let entries =
        configuration.kind == .lsm ? try lsm?.scan(range, &io) : try btree?.scan(range, &io)
      return (entries ?? []).compactMap { entry in
        entry.value.map { StorageRow(key: entry.key, value: $0) }
      }
    } catch {
      throw fail(error, &io)
    }
  }

  mutating func fileSynced(_ sync: FileSync, _ io: inout StorageIO) {
    guard failure == nil else { return }
    do {
      try lsm?.synced(sync, &io)
      try btree?.synced(sync, &io)
    } catch {
      _ = fail(error, &io)
    }
  }

  private func requireOpen() throws(StorageFailure) {
    if let failure { throw failure }
    precondition(lsm != nil || btree != nil, "an engine is opened before it is used")
  }

  private mutating func fail(_ error: StorageFailure, _ io: inout StorageIO) -> StorageFailure {
    failure = error
    io.mark("corruption-detected")
    io.note("the engine stops: \(error.sentence)")
    return error
  }
}
