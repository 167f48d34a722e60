import Determinism
import ProtocolKit

/// The rules of Redlock's clients.
enum AttemptRule: Int, RuleName {
  case majority, validity, freshValue, cleanUp

  var rule: Rule {
    switch self {
    case .majority:
      Rule(
        "grant-has-majority", "a client holds a lock only if a majority of stores set its key",
        because: "Two majorities share a store, which gives the key to only one of the clients.")
    case .validity:
      Rule(
        "validity-from-request",
        """
        a client considers its lock valid for at most the TTL minus the allowance for clock \
        drift, counted from when it sent the request
        """,
        because: "The first store may have started the TTL as soon as the request was sent.")
    case .freshValue:
      Rule(
        "attempt-has-own-value",
        "every attempt to acquire a lock writes a unique value to the key",
        because: "A late delete of one attempt removes the key of another with the same value.")
    case .cleanUp:
      Rule(
        "attempt-cleans-up", "a client deletes its key at every store before its next attempt",
        because: "A key that is left behind blocks that store for everyone until its TTL ends.")
    }
  }
}

/// What must hold between a client of Redlock and the stores, judged by the messages between them.
struct RedlockAttempts: Invariants, RuleKeeper {
  /// Stores, a storage, and workers.
  typealias Machine = Roles3<RedlockStore, Storage<RedlockMessage>, Worker<RedlockClient>>

  private struct Attempt: Sendable {
    let request: StoreRequest
    let sentAt: LocalTime
    /// The stores that were asked to set the key, that were told to delete it, and that set it.
    var asked: NodeSet = NodeSet()
    var deleted: NodeSet = NodeSet()
    var agreed: NodeSet = NodeSet()
  }

  private var attempts: SortedMap<NodeID, Attempt> = SortedMap()
  private let client: RedlockClient.Configuration
  /// The monotonic clock of the node whose step is judged.
  private var now: LocalTime = LocalTime(nanoseconds: 0)
  var counts: RuleCounts<AttemptRule>

  /// True: a validity is a time.
  static var watchesSteps: Bool { true }

  var caveats: Caveats { counts.caveats }

  /// Creates the observer of a cluster before its first event.
  init(configuration: Machine.Configuration, nodeCount: Int) {
    client = configuration.rest.rest.holder
    counts = RuleCounts(waivedBy: client.defects)
  }

  /// Notes the time at which an attempt may begin.
  mutating func observe(step: MachineStep<RedlockMessage>) { now = step.now }

  /// Follows each client's latest attempt.
  mutating func observeSend(
    of message: RedlockMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    if case .stored(let id, true) = message, attempts[recipient]?.request.id == id {
      attempts[recipient]?.agreed.insert(sender)
    }
    guard case .store(let request) = message else { return }
    let known = attempts[sender]?.request
    if request.action == .delete {
      let isOwn = known?.value == request.value && known?.lock == request.lock
      if isOwn { attempts[sender]?.deleted.insert(recipient) }
      return
    }
    if known != request { try begin(request, by: sender) }
    attempts[sender]?.asked.insert(recipient)
  }

  private mutating func begin(
    _ request: StoreRequest, by node: NodeID
  ) throws(InvariantViolation) {
    try require(
      .freshValue, that: attempts.values.allSatisfy { $0.request.value != request.value },
      otherwise: "two attempts have the same value",
      detail: "\(node) asks for \(request.lock.words) with the used value \(request.value)")
    if let last = attempts[node] {
      try require(
        .cleanUp, that: last.asked == last.deleted, otherwise: "a client left a key behind",
        detail: """
          \(node) set \(last.request.lock.words) at \(last.asked.count, of: "store"), and deleted it at \
          \(last.deleted.count)
          """)
    }
    attempts[node] = Attempt(request: request, sentAt: now)
  }

  /// Judges the lock that a worker holds.
  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    guard let grant = machine.rest?.rest?.holder.grant else { return }
    let (attempt, stores) = (attempts[node], client.stores.count)
    let agreed = attempt?.request.lock == grant.lock ? attempt?.agreed.count ?? 0 : 0
    try require(
      .majority, that: 2 * agreed > stores,
      otherwise: "a client holds a lock without a majority",
      detail: "\(node) holds \(grant.lock.words) with \(agreed) of \(stores, of: "store")")
    guard let sentAt = attempt?.sentAt, case .set(let life) = attempt?.request.action else {
      return
    }
    let drift = life.drift(at: client.driftFactor)
    let span = grant.lease.end - sentAt
    try require(
      .validity, that: grant.lease.clock == .monotonic && span <= life - drift - .milliseconds(2),
      otherwise: "a client trusts its lock for too long",
      detail: "\(node) trusts \(grant.lock.words) for \(span.inWords) with a TTL of \(life.inWords)"
    )
  }

  /// A client that crashed cannot clean up.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    attempts[node] = nil
  }
}
