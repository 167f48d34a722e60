import Determinism
import ProtocolKit

/// The rules of a store.
enum RedlockRule: Int, RuleName {
  case ownership, contents, response, restartDelay

  var rule: Rule {
    switch self {
    case .ownership:
      Rule(
        "key-belongs-to-its-value", "a key stays until its TTL ends or its owner deletes it",
        because:
          """
          The random value identifies the owner. If another client can delete the key, the lock \
          can be acquired while its owner still uses it.
          """)
    case .contents:
      Rule(
        "store-keeps-its-keys",
        """
        a store holds exactly the keys that were set and have not been deleted or expired; with \
        persistence, it keeps them across a restart
        """,
        because: "A key that goes early lets a second client in; one that stays blocks all.")
    case .response:
      Rule(
        "store-reply-is-true",
        """
        a store's reply says correctly whether the command took effect; with persistence, it is \
        sent only once that effect is on disk
        """,
        because: "A client counts each acknowledgement as a key that lasts for its TTL.")
    case .restartDelay:
      Rule(
        "store-waits-after-restart", "a store that lost its keys is silent for the restart delay",
        because: "Until the keys that it forgot have expired, it would give them out again.")
    }
  }
}

/// What a store must do, whatever its clock shows: keep each key until it expires or its owner deletes it.
struct RedlockInvariants: Invariants, RuleKeeper {
  /// The stores that are judged.
  typealias Machine = RedlockStore

  var counts: RuleCounts<RedlockRule>
  private var shadows: [RedlockShadow]
  private let isPersistent: Bool
  private let restartDelay: Nanoseconds
  /// The step that is judged.
  private var step: MachineStep<RedlockMessage> = MachineStep(.start, at: NodeID(0))

  /// True: commands are inputs, and keys expire by the clock that they meet.
  static var watchesSteps: Bool { true }

  var caveats: Caveats {
    var caveats = counts.caveats
    if isPersistent { caveats.absent = [RedlockRule.restartDelay.rule.slug] }
    return caveats
  }

  /// Creates the observer of a cluster before its first event.
  init(configuration: RedlockStore.Configuration, nodeCount: Int) {
    counts = RuleCounts(waivedBy: configuration.defects)
    shadows = Array(repeating: RedlockShadow(), count: nodeCount)
    (isPersistent, restartDelay) = (
      configuration.persistence == .always, configuration.restartDelay
    )
  }

  /// Follows a persistent store, which takes every command; any other shows by its reply that it took one.
  mutating func observe(step: MachineStep<RedlockMessage>) {
    self.step = step
    let place: Int = step.node.denseIndex
    if case .start = step.input { shadows[place].start(at: step.now) }
    guard isPersistent else { return }
    shadows[place].sync(through: step.synced)
    shadows[place].take(step, isPersistent: true)
  }

  /// Compares a reply with what its command gives.
  mutating func observeSend(
    of message: RedlockMessage, from sender: NodeID, to client: NodeID
  ) throws(InvariantViolation) {
    guard case .stored(let id, let isDone) = message else { return }
    let place: Int = sender.denseIndex
    if !isPersistent { shadows[place].take(step, isPersistent: false) }
    if !isPersistent, let restart = shadows[place].restartedAt {
      let age: Nanoseconds = step.now - restart
      try require(
        .restartDelay, that: age >= restartDelay,
        otherwise: "a store served too soon after it lost its keys",
        detail: "\(sender) served \(client) \(age.inWords) after its restart")
    }
    let due: RedlockShadow.Response? = shadows[place].takeResponse(to: client, id: id)
    try require(
      .response, that: due?.isDone == isDone, otherwise: "a store misreported what a command did",
      detail: "\(sender) gave \(client) a wrong reply to request \(id.number)")
    guard let due, isDone else { return }
    try require(
      .response, counting: false, that: due.until <= step.synced,
      otherwise: "a store acknowledged a command before it was on the disk",
      detail: "\(sender) acknowledged request \(id.number) of \(client) before its fsync")
  }

  /// Judges a key that went: deleted by its owner, or expired by the store's clock.
  mutating func observe(
    _ deed: RedlockObservation, by node: NodeID
  ) throws(InvariantViolation) {
    guard case .removed(let removal) = deed else { return }
    let left: Nanoseconds = removal.end - step.wallClock
    try require(
      .ownership, that: removal.by == removal.owner || left <= .zero,
      otherwise: "a store gave a key away that was not expired",
      detail: """
        \(node) deleted lock/\(removal.lock), which held \(removal.owner) and had \
        \(left.inWords) left, for a client with the value \(removal.by)
        """)
  }

  /// Compares a store with what its commands give.
  mutating func observe(
    _ store: RedlockStore, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try require(
      .contents, counting: !store.keys.isEmpty, that: shadows[node.denseIndex].keys == store.keys,
      otherwise: "a store does not hold what its commands left",
      detail: "\(node) has other keys, values or expiry times than its commands left")
  }

  /// Forgets what a store had in memory only.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    shadows[node.denseIndex].keep(through: journalEnd)
  }

  /// Forgets all keys of a store.
  mutating func observeWipe(of node: NodeID) { shadows[node.denseIndex].wipe() }
}
