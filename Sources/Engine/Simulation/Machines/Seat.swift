import ProtocolKit

/// Where the latest machine of a node is kept; whether its process lives is for the world to know.
///
/// Inputs go through these functions because of how Swift reaches into an array: an access that can end
/// in three places (no machine, done, a broken rule) is never inlined and allocates memory each time.
struct Seat<Machine: StateMachine>: Sendable {
  var machine: Machine?

  @inline(__always)
  mutating func receive(
    _ message: Machine.Message, from sender: NodeID, _ effects: inout Effects<Machine.Message>
  ) throws(InvariantViolation) {
    try machine?.receive(message, from: sender, &effects)
  }

  @inline(__always)
  mutating func fire(
    _ rawTimer: UInt64, _ effects: inout Effects<Machine.Message>
  ) throws(InvariantViolation) {
    guard let timer = Machine.Timer(rawValue: rawTimer) else {
      preconditionFailure("a machine set a timer that is not its Timer: is timerFired missing?")
    }
    try machine?.timerFired(timer, &effects)
  }

  @inline(__always)
  mutating func tellSynced(
    _ position: JournalPosition, _ effects: inout Effects<Machine.Message>
  ) throws(InvariantViolation) {
    try machine?.journalSynced(position, &effects)
  }

  @inline(never)
  mutating func tellSynced(
    _ sync: FileSync, _ effects: inout Effects<Machine.Message>
  ) throws(InvariantViolation) {
    try machine?.fileSynced(sync, &effects)
  }

  @inline(__always)
  mutating func show(
    to rules: inout Machine.Rules, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try machine?.show(to: &rules, at: node, synced: synced)
  }
}
