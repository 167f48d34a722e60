import Determinism
public import ProtocolKit
public import Workloads

/// The properties of total order broadcast, after Défago, Schiper and Urbán (2004).
enum BroadcastRule: Int, RuleName {
  case totalOrder, integrity, validity, agreement, state, replies

  var rule: Rule {
    switch self {
    case .totalOrder:
      Rule(
        "broadcast-total-order",
        "all replicas apply the same entry at each position of the log",
        because: "Replicas that execute different proposals, or another order, diverge.")
    case .integrity:
      Rule(
        "broadcast-integrity",
        """
        between restarts, a replica applies log entries in order, and neither skips nor repeats \
        one
        """,
        because: "A skipped or repeated position changes the state at this replica alone.")
    case .validity:
      Rule(
        "broadcast-validity",
        "every log entry that a replica applies is a no-op, or a request that a client really sent",
        because: "Replicas could agree on what nobody has asked for.")
    case .agreement:
      Rule(
        "broadcast-agreement",
        """
        by the end of the run, every live replica has applied all log entries that any replica \
        had applied before the faults healed
        """,
        because: "A replica that stays behind is one failure less that the cluster survives.")
    case .state:
      Rule(
        "broadcast-state",
        """
        a snapshot that a replica restores has exactly the data and client sessions that result \
        from applying the log up to the snapshot's last entry
        """,
        because: "A snapshot stands for the proposals that the replica will never deliver.")
    case .replies:
      Rule(
        "broadcast-replies",
        "a client gets a result only after a replica has applied the log entry with its request",
        because: "A result without a position in the order can be lost with its replica.")
    }
  }
}

/// The rules of total order broadcast, which a consensus protocol's own rules keep and feed.
///
/// It judges only the replicas that it is given, so a Byzantine protocol leaves out the faulty ones.
public struct TotalOrder: Sendable {
  private struct Keeper: RuleKeeper, Sendable {
    var counts: RuleCounts<BroadcastRule> = RuleCounts()
  }

  private struct Request: Sendable {
    var body: Proposal.Body = .noop
    var isDelivered: Bool = false
  }

  private var keeper: Keeper = Keeper()
  /// How far each replica is in its present life; dead ones are removed.
  private var positions: SortedMap<NodeID, Int> = SortedMap()
  /// The proposal of each position, who delivered it first, and the state behind it.
  private var order: ChunkedLog<(proposal: Proposal, by: NodeID, state: Digest)> = []
  private var reference: ReferenceState<KeyValueStore>
  private var requests: SortedMap<NodeID, ChunkedMap<RequestID, Request>> = SortedMap()
  /// The commands of each session, for logs that do not keep the caller.
  private var commands: SortedMap<SessionID, ChunkedMap<UInt64, KeyValueStore.Command>> =
    SortedMap()
  /// The highest sequence number that was delivered in each session of such a log.
  private var sequences: SortedMap<SessionID, UInt64> = SortedMap()
  private var owed: Int = 0

  /// The rules; their names begin with `broadcast-`.
  public static var rules: [Rule] { Keeper.rules }

  /// How often each had something to decide.
  public var exercised: [Int] { keeper.exercised }

  /// How many positions any replica has delivered.
  public var length: Int { order.count }

  /// Creates the ghost of an empty order.
  public init(replicas: [NodeID], maxSessions: Int) {
    for replica in replicas { positions[replica] = 0 }
    reference = ReferenceState(KeyValueStore(), maxSessions: maxSessions)
  }

  /// The proposal at a position, from one, if any replica has delivered it.
  public func proposal(at position: Int) -> Proposal? {
    position >= 1 && position <= order.count ? order[position - 1].proposal : nil
  }

  /// Takes note of a request that a client sends.
  public mutating func request(_ request: ServiceRequest<KeyValueStore>, from client: NodeID) {
    let body = Proposal(request, from: client).body
    // A copy for another replica changes nothing. A default that captures a value would allocate.
    requests[client, default: ChunkedMap()][request.id, default: Request()].body = body
    guard case .command(let session, let sequence, let command) = body else { return }
    commands[session, default: ChunkedMap()][sequence] = command
  }

  /// Judges that a replica executes a proposal.
  public mutating func deliver(_ proposal: Proposal, at position: Int, by replica: NodeID)
    throws(InvariantViolation)
  {
    guard let last = positions[replica] else { return }
    var place: Subject { Subject("position", name: position) }
    try keeper.require(
      .integrity, that: position == last + 1, otherwise: "a replica skipped or repeated a position",
      detail: "\(replica) delivers position \(place) after position \(last)")
    positions[existing: replica] = position
    if position <= order.count {
      let first = order[position - 1]
      return try keeper.require(
        .totalOrder, that: first.proposal == proposal,
        otherwise: "two replicas delivered different proposals at one position",
        detail: """
          \(replica) delivers \(proposal.words) at position \(place), where \(first.by) delivered \
          \(first.proposal.words)
          """)
    }
    let wasSent = claim(proposal)
    try keeper.require(
      .validity, that: wasSent, otherwise: "a proposal was delivered that no client sent",
      detail: "\(replica) delivers \(proposal.words) at position \(place)")
    reference.apply(proposal.payload, at: position)
    order.append((proposal, replica, Self.digest(reference.digest, and: reference.sessionsDigest)))
  }

  /// Judges that a replica replaces its state by a snapshot: its own after a restart, or a peer's.
  public mutating func restore(_ snapshot: ReplicatedStore.Snapshot, at replica: NodeID)
    throws(InvariantViolation)
  {
    guard let last = positions[replica], snapshot.position > 0 || last > 0 else { return }
    let (position, place) = (snapshot.position, Subject("position", name: snapshot.position))
    try keeper.require(
      .integrity, that: position >= last, otherwise: "a replica went back to an earlier snapshot",
      detail: "\(replica) restores position \(place) after position \(last)")
    var (store, application, sessions) = (KeyValueStore(), Digest(), Digest())
    for command in snapshot.content.summary { _ = store.apply(command) }
    application.absorb(store)
    for session in snapshot.content.sessions { sessions.absorb(session) }
    let isRight =
      position <= order.count
      && order[position - 1].state == Self.digest(application, and: sessions)
    try keeper.require(
      .state, that: isRight, otherwise: "a snapshot is not the state of its position",
      detail: "\(replica) restores a store or sessions that position \(place) did not have")
    positions[replica] = position
  }

  /// Judges a replica's reply to a request that went through the order.
  ///
  /// Call it after the deliveries of the same event: the simulator shows sends first.
  public mutating func reply(
    _ reply: ServiceReply<KeyValueStore>, from replica: NodeID, to client: NodeID
  ) throws(InvariantViolation) {
    if case .notLeader = reply.body { return }
    guard positions.contains(key: replica) else { return }
    let isDelivered = requests[client]?[reply.id]?.isDelivered ?? false
    try keeper.require(
      .replies, that: isDelivered, otherwise: "a request was answered before it was delivered",
      detail: "\(replica) tells \(client) \"\(reply.description)\" for request \(reply.id.number)")
  }

  /// Finds the delivery behind a reply by its content, for logs that do not keep the caller.
  mutating func credit(_ reply: ServiceReply<KeyValueStore>, to client: NodeID) {
    guard var request = requests[client]?[reply.id] else { return }
    if case .command(let session, let sequence, _) = request.body {
      request.isDelivered = sequences[session] ?? 0 >= sequence
    } else if case .sessionOpened(let session) = reply.body {
      request.isDelivered = proposal(at: Int(session.number))?.body == request.body
    }
    requests[existing: client][reply.id, default: Request()] = request
  }

  /// Takes note that a replica has lost its memory; it delivers again from a snapshot or from the start.
  public mutating func crash(of replica: NodeID) { positions[replica]? = 0 }

  /// Takes note that a replica has died, or will never be judged again for another reason.
  public mutating func remove(_ replica: NodeID) { positions[replica] = nil }

  /// Takes note that the faults have healed.
  public mutating func heal() { owed = order.count }

  /// Judges the end of the run for the replicas that are up and members.
  public mutating func judgeEnd(of isOwed: (NodeID) -> Bool) throws(InvariantViolation) {
    let owed = owed
    for (replica, position) in positions where owed > 0 && isOwed(replica) {
      try keeper.require(
        .agreement, that: position >= owed, otherwise: "a replica stayed behind after the heal",
        detail: "\(replica) ends at position \(position); position \(owed) preceded the heal")
    }
  }

  /// Whether a client has sent a proposal, which counts as delivered from now on.
  private mutating func claim(_ proposal: Proposal) -> Bool {
    if let caller = proposal.caller {
      guard let request = requests[caller.client]?[caller.request] else { return false }
      requests[existing: caller.client][caller.request, default: Request()].isDelivered = true
      return request.body == proposal.body
    }
    guard case .command(let session, let sequence, let command) = proposal.body else { return true }
    sequences[session] = max(sequences[session] ?? 0, sequence)
    return commands[session]?[sequence] == command
  }

  private static func digest(_ application: Digest, and sessions: Digest) -> Digest {
    var digest = application
    digest.absorb(sessions.value)
    return digest
  }
}
