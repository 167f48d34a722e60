import Determinism
import ProtocolKit

/// A machine's whole durable state as one journal record, which replaces the earlier ones.
struct Checkpoint<State: BinaryCodable & Equatable>: Sendable {
  /// The state that was last written.
  private(set) var written: State
  /// Where that record ends; nil until the first write of this life.
  private(set) var end: JournalPosition?
  /// The latest state that is known to be on disk; nil until the first sync of this life.
  private(set) var durable: State?
  private var unsynced: [(until: JournalPosition, state: State)] = []
  private var compaction: JournalCompaction = JournalCompaction()

  init(initially state: State, recovery: Recovery) throws(RecoveryFailure) {
    var latest = state
    try recovery.replay(State.self) { state, _ in
      latest = state
      return nil
    }
    written = latest
  }

  /// Writes and syncs a state, unless this life has just done so; a recovered one may not be on disk yet.
  mutating func store(_ state: State, _ effects: inout Effects<PipelineMessage>) {
    guard state != written || durable == nil && unsynced.isEmpty else { return }
    written = state
    let old = effects.journalEnd
    unsynced.append((effects.append(state), state))
    end = effects.journalEnd
    if !compaction.isUnderWay { compaction.supersede(through: old, &effects) }
    effects.syncJournal()
  }

  mutating func synced(_ position: JournalPosition, _ effects: inout Effects<PipelineMessage>) {
    compaction.synced(position, &effects)
    while let first = unsynced.first, first.until <= position {
      durable = unsynced.removeFirst().state
    }
  }
}
