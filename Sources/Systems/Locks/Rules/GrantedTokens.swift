import Determinism
import ProtocolKit

/// The rules of tokens and leases.
enum TokenRule: Int, RuleName {
  case wasGranted, refusesTheLate, leaseFromRequest

  var rule: Rule {
    switch self {
    case .wasGranted:
      Rule(
        "token-was-granted",
        "the storage accepts only fencing tokens that the lock service has granted",
        because:
          """
          A resource trusts the highest token that it is shown. One that was never granted fences \
          out every future holder.
          """)
    case .refusesTheLate:
      Rule(
        "refusal-has-reason",
        """
        the storage never rejects a request whose fencing token is higher than all that it has \
        seen
        """,
        because: "A resource that rejects the current holder is safe, but lets no holder work.")
    case .leaseFromRequest:
      Rule(
        "lease-from-request",
        """
        a client counts its lease from when it sent its last acknowledged request, not from the \
        reply, and for at most the TTL minus the allowance for clock drift
        """,
        because: "The leader may have started the TTL as soon as the request was sent.")
    }
  }
}

/// What must hold between a lock service, the resources behind it and who uses both, which none of them
/// sees alone.
///
/// A resource cannot ask whether a token is real: it believes the highest. So one that was never
/// granted locks out every holder to come.
struct GrantedTokens<Client: LockServiceUser>: Invariants, RuleKeeper {
  /// Lock servers, storages, and clients of both.
  typealias Machine = Roles3<LockServer, Storage<LocksMessage>, Client>

  /// The tokens that were granted, the highest of each lock.
  private var highest = SortedMap<LockName, FencingToken>()
  /// How many events of the service are in the map.
  private var seen = 0
  var counts: RuleCounts<TokenRule>
  /// What each client asked of a storage last.
  private var asked = SortedMap<NodeID, StorageRequest>()
  private var leases: SessionLeases = SessionLeases()

  /// True: leases are about time.
  static var watchesSteps: Bool { true }

  var caveats: Caveats { counts.caveats }

  /// Creates the observer of a cluster before its first event.
  init(configuration: Machine.Configuration, nodeCount: Int) {
    counts = RuleCounts(waivedBy: configuration.first.defects)
  }

  /// Notes the time at which a client may ask for a renewal.
  mutating func observe(step: MachineStep<LocksMessage>) { leases.now = step.now }

  /// Judges refusals by what was asked.
  mutating func observeSend(
    of message: LocksMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    leases.observeSend(of: message, from: sender, to: recipient)
    if let request = message.asStorageRequest { asked[sender] = request }
    guard let reply = message.asStorageReply, case .fenced(let mark) = reply.body,
      let request = asked[recipient], request.id == reply.id
    else { return }
    counts[.refusesTheLate] += 1
    guard request.point > mark else { return }
    throw TokenRule.refusesTheLate.broken(
      "a storage refused a holder although nobody had come later",
      detail: """
        \(sender) rejected fencing token \(request.point) of \(recipient) for \
        file/\(request.resource), though the highest that it had seen was \(mark)
        """)
  }

  /// Judges what a storage has let in.
  mutating func observe(
    _ deed: LocksObservation, by node: NodeID
  ) throws(InvariantViolation) {
    guard let served = deed.asServed, served.request.point.token != .none else { return }
    try judge(served.request, at: node)
  }

  /// Remembers what servers have granted, and judges the leases of clients.
  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if let server = machine.first { return remember(server.service) }
    guard let client = machine.rest?.rest else { return }
    try leases.judge(client.lockClient, at: node, &counts)
  }

  /// A client that restarts has no session.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) { leases.forget(node) }

  private mutating func remember(_ service: LockService) {
    while seen < service.events.count {
      if case .granted(let lock, _, let token) = service.events[seen] {
        highest[lock] = max(token, highest[lock] ?? .none)
      }
      seen += 1
    }
  }

  private mutating func judge(
    _ request: StorageRequest, at node: NodeID
  ) throws(InvariantViolation) {
    counts[.wasGranted] += 1
    let (token, lock) = (request.point.token, request.resource)
    let granted = highest[lock] ?? .none
    guard token > granted else { return }
    throw TokenRule.wasGranted.broken(
      "a storage let in a token that was never granted",
      detail: """
        \(node) accepted fencing token \(token) from \(request.grant.holder) for file/\(lock), \
        but the highest ever granted is \(granted)
        """)
  }
}
