import Determinism
import LogBroker
import ProtocolKit

/// A cache that the application fills on a miss and the change topic invalidates.
///
/// Leases after Nishtala et al., *Scaling Memcache at Facebook* (2013): a miss hands out a token, and an
/// invalidation or a later miss voids it, so no fill can bring back what was read before. Entries are in memory only.
struct LookAsideCache: StateMachine {
  typealias Message = PipelineMessage
  typealias Configuration = PipelineConfiguration

  enum Timer: UInt64, Sendable {
    case poll = 1
    case checkpoint
  }

  private let id: NodeID
  private let configuration: Configuration
  private var readers: TopicReaders
  /// Only the offsets are used.
  private(set) var image: Materialization.Image
  private(set) var checkpoint: Checkpoint<Materialization.Image>
  private var leases: SortedMap<UInt64, UInt64> = SortedMap()
  private var tokens: RequestCounter
  /// Each entry with the position at which it was read as its version.
  private(set) var entries: SortedMap<UInt64, RowVersion> = SortedMap()

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration) = (id, configuration)
    checkpoint = try Checkpoint(initially: .init(of: configuration), recovery: recovery)
    image = checkpoint.written
    readers = TopicReaders(
      id: id, log: configuration.log, from: image.partitions.map(\.position), recovery: recovery)
    tokens = RequestCounter(incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.poll, after: configuration.tick)
    effects.setTimer(Timer.checkpoint, after: configuration.views.checkpointInterval)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    if case .store(.query(let request, let key, let token)) = message {
      effects.send(.store(lookUp(key, after: token, for: request, &effects)), to: sender)
    } else if case .store(.fill(let row, let lease)) = message {
      fill(row, lease: lease, &effects)
    }
    for item in readers.receive(message, from: sender, &effects) {
      image.partitions[item.record.partition].position = item.next
      guard let event = ChangeEvent(item.record) else { continue }
      if event.kind == .change { invalidate(event.row, &effects) }
      // The changes before a snapshot were never published.
      if event.kind == .begin { (entries, leases) = (SortedMap(), SortedMap()) }
    }
  }

  private mutating func lookUp(
    _ key: UInt64, after token: WriteToken, for request: RequestID,
    _ effects: inout Effects<Message>
  ) -> StoreMessage {
    let wanted = configuration.defects.contains(.ignoredPosition) ? 0 : token.position
    if let entry = entries[key], entry.version >= wanted {
      effects.mark("cache-hit")
      effects.note(
        """
        the cache \(id) answers with \(entry.words.text), read at LSN \
        \(entry.version)\(token.position == 0 ? "" : "; the reader's last write is at LSN \(token.position)")
        """)
      return .answer(request, entry, derived: [])
    }
    let lease = tokens.next().number
    leases[key] = lease
    return .miss(request, lease: lease)
  }

  private mutating func fill(_ row: RowVersion, lease: UInt64, _ effects: inout Effects<Message>) {
    let checksLease =
      configuration.views.cache == .asideWithLeases && !configuration.defects.contains(.staleSet)
    let isValid = leases[row.key] == lease
    effects.note(
      """
      the cache \(id) \(isValid || !checksLease ? "stores" : "rejects") the fill \
      \(row.words), read at LSN \(row.version); its lease \
      \(isValid ? "is current" : "is no longer current")
      """)
    guard isValid || !checksLease else { return effects.mark("fill-refused") }
    (entries[row.key], leases[row.key]) = (row, nil)
  }

  private mutating func invalidate(_ row: RowVersion, _ effects: inout Effects<Message>) {
    effects.note("the cache \(id) invalidates its entry on the change to \(row.words)")
    (entries[row.key], leases[row.key]) = (nil, nil)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .poll:
      effects.setTimer(timer, after: configuration.tick)
      readers.poll(&effects)
    case .checkpoint:
      effects.setTimer(timer, after: configuration.views.checkpointInterval)
      checkpoint.store(image, &effects)
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    checkpoint.synced(position, &effects)
  }
}
