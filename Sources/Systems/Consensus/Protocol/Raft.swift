import Determinism
public import ProtocolKit

/// A server of a replicated state machine, after Ongaro's dissertation (chapters 3 and 6).
///
/// Read the handlers below, then `Raft+Election`, `Raft+Replication` and `Raft+Persistence`: they are basic Raft.
/// Each call into `Extensions` or `Membership` does nothing unless its option is on. An `if` that tests `defects` is
/// a known bug, and the algorithm is what remains without it.
public struct Raft<Application: ReplicatedApplication>: StateMachine {
  /// What servers and clients send each other.
  public typealias Message = RaftMessage<Application>
  /// What every server is told.
  public typealias Configuration = RaftConfiguration
  /// The rules of the paper.
  public typealias Rules = RaftInvariants<Application>

  /// What a server waits for.
  public enum Timer: UInt64, Sendable {
    /// Too long without a leader.
    case election = 1
    /// Time to tell the followers that the leader lives.
    case heartbeat = 2
  }

  /// This server.
  public let id: NodeID
  let configuration: RaftConfiguration
  /// Which release of the protocol this server runs.
  public let version: Int
  /// The other servers.
  let peers: [NodeID]

  /// The latest term this server has seen; it never goes back, not even in a restart.
  public internal(set) var term = RaftTerm.zero
  /// The candidate this server voted for in that term; it is durable before anyone hears of it.
  public internal(set) var votedFor: NodeID?
  /// The replicated log as this server has it.
  public internal(set) var log = RaftLog<Application>()
  /// Follower, candidate or leader.
  public internal(set) var role = RaftRole.follower(leader: nil)
  /// The last entry known to be committed; a restarted server learns it again from the leader.
  public internal(set) var commitIndex = LogIndex.zero
  /// The last entry that was applied.
  public internal(set) var appliedIndex = LogIndex.zero
  var state: SessionedApplication<Application>
  var pendingReads: [PendingRead] = []
  /// The shortest election timeout, where it adapts.
  var electionTimeout: AdaptiveTimeout?

  /// The last entry that is on this server's disk.
  var durableIndex = LogIndex.zero
  /// What waits for the disk before it is told.
  var gate = PromiseGate<Message>()
  /// The part of the journal that a snapshot has made superfluous.
  var compaction = JournalCompaction()
  var syncRequested = JournalPosition.start
  var isHardStateDirty = false
  /// For a known bug: the fsync that was under way for entries that were truncated since.
  var staleSync: (position: JournalPosition, index: LogIndex)?

  /// Whether any of `features` is on; the stored properties from here on serve them alone.
  let isExtended: Bool
  /// Nil where membership is fixed.
  var roster: Roster?
  /// Which disk this server runs on: zero for its first, else the incarnation that found it empty.
  var generation: UInt16 = 0
  var leaderContact: LocalTime?
  /// Who has granted a pre-vote; nil unless we are asking.
  var preVotes: NodeSet?
  var tenure: Tenure<Application> = Tenure()
  var followerReads: [FollowerRead] = []
  /// The number of the latest follower read; no two lives of a server share one.
  var lastRead: UInt64
  /// The chunks of a snapshot that have arrived, and the term of their sender.
  var incoming: (term: RaftTerm, index: LogIndex, parts: [LogSnapshot<Application>])?

  /// Whether this server takes itself for the leader; another one may know better.
  public var isLeading: Bool { role.isLeader }
  var features: RaftFeatures { _read { yield configuration.features } }
  @inline(__always) var defects: RaftDefects { configuration.defects }

  /// Creates a server from what survived in its journal.
  public init(
    id: NodeID, configuration: RaftConfiguration, recovery: Recovery
  ) throws(RecoveryFailure) {
    try self.init(id: id, configuration: configuration, recovery: recovery, from: Application())
  }

  /// Creates a server whose application begins with what is not in the log, the same at every server.
  public init(
    id: NodeID, configuration: RaftConfiguration, recovery: Recovery, from beginning: Application
  ) throws(RecoveryFailure) {
    self.id = id
    self.configuration = configuration
    version = recovery.version
    peers = configuration.members.others(than: id)
    state = SessionedApplication(beginning, maxSessions: configuration.maxSessions)
    isExtended = configuration.features.isAnyOn
    if configuration.adaptsElectionTimeout {
      electionTimeout = AdaptiveTimeout(atLeast: configuration.electionTimeout)
    }
    lastRead = UInt64(recovery.incarnation) << 32
    roster = configuration.initialSeats.map { Roster($0, of: configuration.members.count) }
    if features.replacesWiped, recovery.records.isEmpty {
      // The first record tells a later restart from a wipe.
      isHardStateDirty = true
      generation = UInt16(clamping: recovery.incarnation)
    }
    try recovery.replay(VersionedRaftRecord<Application>.self) { content, position in
      guard content.version <= recovery.version else {
        return "a record of release \(recovery.version), not \(content.version)"
      }
      generation = max(generation, content.generation)
      return recover(content.record, at: position)
        ? nil : "the next entry of the log or an earlier one"
    }
  }

  /// Takes up what a record holds; returns false if it does not continue what came before.
  private mutating func recover(
    _ record: RaftRecord<Application>, at position: JournalPosition
  ) -> Bool {
    switch record {
    case .hardState(let term, let vote):
      self.term = term
      votedFor = vote
    case .entry(let index, let entry):
      guard index > .zero, index <= log.lastIndex.next else { return false }
      log.truncate(from: index)
      log.append(entry, at: position)
      roster?.truncate(from: index)
      if let seats = entry.seats { roster?.append(seats, at: index) }
    case .snapshot(let snapshot, let rest):
      state.restore(snapshot)
      begin(behind: snapshot, with: rest, at: position)
    }
    return true
  }

  /// Begins as a follower.
  ///
  /// Records that a crashed process wrote may not be on the disk yet, so the journal is synced
  /// first; until then nothing is promised on their strength.
  public mutating func start(_ effects: inout Effects<Message>) {
    startExtensions(&effects)
    if term > .zero {
      effects.note(
        """
        \(id) recovers from disk: term \(term), \
        \(votedFor.map { "voted for \($0)" } ?? "no vote"), last entry \(log.lastIndex)
        """)
    }
    resetElectionTimer(&effects)
    finishStep(&effects)
  }

  /// Handles a message from another server or a client.
  public mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch message {
    case .requestVote(let request): receive(request, from: sender, &effects)
    case .voteReply:
      // Binding a tuple in the switch itself would make every case copy the message.
      guard case .voteReply(let term, let isGranted) = message else { break }
      receiveVote(term: term, isGranted: isGranted, from: sender, &effects)
    case .append(let append): try receive(append, from: sender, &effects)
    case .appendReply(let reply): receive(reply, from: sender, &effects)
    case .snapshot(let message): receive(message, from: sender, &effects)
    case .request(let request): receive(request, from: sender, &effects)
    case .reply: break  // only clients ask
    case .preVote, .preVoteReply, .timeoutNow, .readIndex, .readIndexReply, .chunkWanted, .wiped,
      .change:
      receive(ofExtension: message, from: sender, &effects)
    }
    if isExtended { advanceExtensions(&effects) }
    finishStep(&effects)
  }

  /// Handles a timer.
  public mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .election: if features.preVote { campaign(&effects) } else { startElection(&effects) }
    case .heartbeat:
      if features.checkQuorum { checkQuorum(&effects) }
      sendHeartbeats(&effects)
    }
    if isExtended { advanceExtensions(&effects) }
    finishStep(&effects)
  }

  /// Releases the messages that waited for the disk, and counts this server's own copy.
  public mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    gate.open(through: position, &effects)
    compaction.synced(position, &effects)
    shorten(&effects)
    while durableIndex < log.lastIndex, log.position(at: durableIndex.next) <= gate.synced {
      durableIndex = durableIndex.next
    }
    if staleSync != nil { acknowledgeStaleSync(&effects) }
    countOwnVote(&effects)
    advanceCommit(&effects)
    if isExtended { advanceExtensions(&effects) }
    finishStep(&effects)
  }
}
