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
        "a store holds the keys that its commands left, with persistence also after a restart",
        because: "A key that goes early lets a second client in; one that stays blocks all.")
    case .response:
      Rule(
        "store-reply-is-true", "a reply says what its command did, once that is on the disk",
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

  var counts = RuleCounts<RedlockRule>()
  private var shadows: SortedMap<NodeID, RedlockShadow> = SortedMap()
  private let configuration: RedlockStore.Configuration
  /// False with a known bug, which is there to show what comes of it.
  private var followsStores: Bool { configuration.defects == [] }

  /// True: the restart delay is a time.
  static var watchesClocks: Bool { true }

  var caveats: Caveats {
    var caveats = Caveats()
    guard followsStores else {
      caveats.waive([RedlockRule.contents, .response, .restartDelay], by: "system.defects")
      return caveats
    }
    if configuration.persistence == .always {
      caveats.absent = [RedlockRule.restartDelay.rule.slug]
    }
    return caveats
  }

  /// Creates the observer of a cluster before its first event.
  init(configuration: RedlockStore.Configuration, nodeCount: Int) {
    self.configuration = configuration
  }

  /// Notes a reply.
  mutating func observeSend(of message: RedlockMessage, from sender: NodeID, to recipient: NodeID) {
    guard followsStores, case .stored(let id, let isDone) = message else { return }
    shadows[sender, default: RedlockShadow()].respond(to: recipient, id: id, isDone: isDone)
  }

  /// Judges a key that went: deleted by its owner, or expired by the store's clock.
  mutating func observe(
    _ deed: RedlockObservation, by node: NodeID
  ) throws(InvariantViolation) {
    if followsStores, case .took(let command) = deed { return try follow(command, at: node) }
    guard case .removed(let removal) = deed else { return }
    counts[.ownership] += 1
    guard removal.by != removal.owner, removal.at < removal.end else { return }
    throw RedlockRule.ownership.broken(
      "a store gave a key away that was not expired",
      detail: """
        \(node) deleted lock/\(removal.lock), which held \(removal.owner) and had \
        \((removal.end - removal.at).inWords) left, for a client with the value \(removal.by)
        """)
  }

  private mutating func follow(
    _ command: StoreCommand, at node: NodeID
  ) throws(InvariantViolation) {
    let (isPersistent, delay) = (configuration.persistence == .always, configuration.restartDelay)
    shadows[node, default: RedlockShadow()].take(command, isPersistent: isPersistent)
    guard let restart = shadows[node]?.restartedAt else { return }
    try require(
      .restartDelay, that: command.now - restart >= delay,
      otherwise: "a store served too soon after it lost its keys",
      detail:
        "\(node) served \(command.client) \((command.now - restart).inWords) after its restart")
  }

  /// Compares a store and its replies with what its commands give.
  mutating func observe(
    _ store: RedlockStore, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try shadows[node]?.judge(store, at: node, synced: synced, &counts)
  }

  /// Notes when a store came back without its keys.
  mutating func observeClocks(after node: NodeID, clocks: some ClockReadings) {
    guard shadows[node]?.hasForgotten == true else { return }
    shadows[node]?.hasForgotten = false
    shadows[node]?.restartedAt = clocks.monotonic(of: node)
  }

  /// Forgets what a store had in memory only.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    shadows[node]?.keep(through: journalEnd)
    shadows[node]?.hasForgotten = configuration.persistence == .none
  }

  /// Forgets all that a store had.
  mutating func observeWipe(of node: NodeID) {
    if shadows[node] != nil { shadows[node] = RedlockShadow() }
    observeCrash(of: node, journalEnd: .start)
  }
}
