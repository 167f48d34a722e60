import Determinism
import ProtocolKit

/// The checkpoints that a node has written, and which of them its disk has.
struct JournalGhost<State: BinaryCodable & Equatable & Sendable>: Sendable {
  private let initial: State
  /// What survives a power loss.
  private(set) var durable: State
  private var unsynced: DurableGhost<State> = DurableGhost()
  /// The end of the last record of this life.
  private var end: JournalPosition?
  /// Where the journal of a node that is down ends.
  private var kept: JournalPosition?

  init(initially state: State) {
    (initial, durable) = (state, state)
  }

  /// What survives a crash of the process.
  var written: State { unsynced.pending.last?.entry ?? durable }
  var isSynced: Bool { unsynced.isSynced }

  /// Follows a node whose working state is `state`; returns what it had written before, if it has written again.
  mutating func observe(
    _ checkpoint: Checkpoint<State>, state: @autoclosure () -> State, at node: NodeID,
    synced: JournalPosition, _ promises: inout Promises
  ) throws(InvariantViolation) -> State? {
    if let kept = kept.take() {
      unsynced.crash(journalEnd: kept)
      try promises.check(
        .recovers, that: state() == written,
        otherwise: "a node restarts with a state that it did not store",
        detail: "\(node) does not restart with the last checkpoint that its journal has kept")
    }
    var replaced: State?
    if let next = checkpoint.end, next != end {
      (replaced, end) = (written, next)
      unsynced.write(checkpoint.written, at: next)
    }
    while let state = unsynced.takeDurable(through: synced) { durable = state }
    return replaced
  }

  mutating func observeCrash(journalEnd: JournalPosition) { (kept, end) = (journalEnd, nil) }

  mutating func observeWipe() { (durable, unsynced) = (initial, DurableGhost()) }
}
