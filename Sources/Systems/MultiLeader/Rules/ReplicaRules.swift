import Determinism
import ProtocolKit

/// What must hold among all replicas, as somebody sees it who sees them all at once.
struct ReplicaRules: Invariants, RuleKeeper {
  typealias Machine = Replica

  /// A change, and how it came to be.
  struct Origin: Sendable {
    let change: Change
    /// Who made it; nil, once that replica has lost its disk.
    var maker: NodeID?
    let request: ClientRequest
    /// Where it stands in the journal of its maker.
    let position: JournalPosition
  }

  /// What is remembered of one replica.
  struct Ghost: Sendable {
    /// The changes that it has applied.
    var known = VersionVector()
    /// The changes that others know from it.
    var told = VersionVector()
    /// The latest time of anything that it knows.
    var latest: HybridTime?
    /// The last request of each session that it made a change of.
    var served = SortedMap<SessionID, UInt64>()
    /// What clients would be shown.
    var contents = SortedMap<UInt64, [Int64]>()
    /// Whether it has crashed and was not looked at since.
    var isRestarted = false
    /// What it last answered to each session.
    var answers: SortedMap<SessionID, Served> = SortedMap()
    /// What a power loss would leave.
    var durable: Checkpoint = Checkpoint()
    /// What it had after each step that is not synced yet.
    var unsynced: DurableGhost<Checkpoint> = DurableGhost()
  }

  /// What a replica had when its journal ended at some place.
  struct Checkpoint: Sendable {
    var known: VersionVector = VersionVector()
    var answers: SortedMap<SessionID, Served> = SortedMap()
  }

  let configuration: MultiLeaderConfiguration
  var origins = ChunkedMap<Dot, Origin>()
  var ghosts: DenseMap<NodeID, Ghost>
  /// The fingerprints of contents, by those of the keys and changes that led to them.
  var agreed = ChunkedMap<UInt64, UInt64>()
  /// The keys that the event under way has changed.
  private var touched: [UInt64] = []
  /// The request that the event under way has answered, unless anything else has changed in it.
  var soleRequest: (action: Action, body: ClientReply.Body)?
  /// How many changes, deltas and requests the event has taken in.
  var inputs: Int = 0
  /// Where the journal ends, if the event has written.
  private var journalEnd: JournalPosition?
  var caveats: Caveats = Caveats()
  var counts = RuleCounts<ReplicaRule>()

  init(configuration: MultiLeaderConfiguration, nodeCount: Int) {
    self.configuration = configuration
    ghosts = DenseMap(repeating: Ghost(), count: nodeCount)
  }

  /// Judges what a replica does.
  mutating func observe(_ deed: Deed, by node: NodeID) throws(InvariantViolation) {
    switch deed {
    case .made(let change, let request, let position):
      try judge(
        Origin(change: change, maker: node, request: request, position: position), by: node)
    case .applied(let change):
      try judge(change, at: node)
      for update in change.updates { touched.append(update.key) }
      inputs += 1
    case .merged(let delta):
      try judge(delta, at: node)
      touched += delta.entries.keys
      inputs += 1
    case .answered(let request, let reply): try judge(reply, to: request, at: node)
    case .wrote(let end): journalEnd = end
    }
  }

  /// Compares what a replica holds with what others held who knew the same.
  mutating func observe(
    _ replica: Replica, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if ghosts[node].isRestarted {
      try judgeMemory(of: replica)
      try judgeRecovery(of: replica)
      touched = Array(replica.store.entries.keys)
    }
    let request = soleRequest.take()
    let before = request.map { contents(for: $0.action, at: node) } ?? []
    while let key = touched.popLast() { try judge(key, of: replica) }
    if let request { try judge(request.action, answered: request.body, on: before, at: node) }
    inputs = 0
    try judgeDisk(of: node, endingAt: journalEnd.take(), synced: synced)
  }

  /// Remembers what others know from a replica.
  mutating func observeSend(
    of message: MultiLeaderMessage, from sender: NodeID, to recipient: NodeID
  ) {
    switch message {
    case .reply(let reply): ghosts[sender].told.merge(reply.seen)
    case .changes(let changes): for change in changes { ghosts[sender].told.include(change.dot) }
    case .delta(let delta): ghosts[sender].told.merge(delta.known)
    case .ask, .known: break  // they promise nothing
    }
  }

  /// Forgets the changes that went with the memory of their maker; no replica knows them.
  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    ghosts[node].isRestarted = true
    ghosts[node].served.removeAll()
    ghosts[node].unsynced.crash(journalEnd: journalEnd)
    for (dot, origin) in origins where origin.maker == node {
      if origin.position > journalEnd {
        origins[dot] = nil
        // Another change will have its name.
        agreed = ChunkedMap()
      } else {
        ghosts[node].served[origin.request.session] = origin.request.sequence
      }
    }
  }

  /// Forgets all that a replica can have forgotten.
  mutating func observeWipe(of node: NodeID) {
    ghosts[node] = Ghost(isRestarted: true)
    for (dot, origin) in origins where origin.maker == node { origins[dot]?.maker = nil }
  }
}
