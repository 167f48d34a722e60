import Determinism
import ProtocolKit

/// The checkpoints that a node has written, and which of them its disk has.
struct JournalGhost<State: BinaryCodable & Equatable & Sendable>: Sendable {
  private let initial: State
  /// The last synced record, and those behind it.
  private var records: [(end: JournalPosition, state: State)]
  /// The end of the last record of this life.
  private var end: JournalPosition?
  private var isDown: Bool = false

  init(initially state: State) {
    (initial, records) = (state, [(.start, state)])
  }

  /// What survives a power loss.
  var durable: State { records[0].state }
  /// What survives a crash of the process.
  var written: State { records[records.count - 1].state }
  var isSynced: Bool { records.count == 1 }

  /// Follows a node whose working state is `state`; returns what it had written before, if it has written again.
  mutating func observe(
    _ checkpoint: Checkpoint<State>, state: @autoclosure () -> State, at node: NodeID,
    synced: JournalPosition, _ promises: inout Promises
  ) throws(InvariantViolation) -> State? {
    if isDown { try judge(recovered: state(), at: node, &promises) }
    var replaced: State?
    if let next = checkpoint.end, next != end {
      (replaced, end) = (written, next)
      records.removeAll { $0.end >= next && $0.end > .start }
      records.append((next, checkpoint.written))
    }
    while records.count > 1, records[1].end <= synced { records.removeFirst() }
    return replaced
  }

  private mutating func judge(
    recovered state: State, at node: NodeID, _ promises: inout Promises
  ) throws(InvariantViolation) {
    isDown = false
    let place = records.lastIndex { $0.state == state }
    try promises.check(
      .recovers, that: place != nil,
      otherwise: "a node restarts with a state that it did not store",
      detail: "\(node) restarts with neither its last synced checkpoint nor a later one")
    if let place { records.removeSubrange((place + 1)...) }
  }

  mutating func observeCrash() { (isDown, end) = (true, nil) }

  mutating func observeWipe() { records = [(.start, initial)] }
}
