import Determinism
public import ProtocolKit

/// What must hold in a Raft cluster after every event, as an omniscient observer checks it.
///
/// The safety properties of figure 3.2 of the dissertation, and what a promise rests on: one vote a
/// term across restarts, and durability at a majority when an entry commits. Each check looks only
/// at the server that changed; an entry is hashed once, when it first appears in a log.
public struct RaftInvariants<Application: ReplicatedApplication>: Invariants {
  /// The servers that are judged.
  public typealias Machine = Raft<Application>

  /// An entry as the observer remembers it.
  struct Shadow: Sendable {
    let term: RaftTerm
    /// The journal record that first held it: it is durable once that is.
    let position: JournalPosition
    /// The record that holds it now: a snapshot writes the entries behind it again.
    var holder: JournalPosition
    /// The hash of this entry and everything before it.
    let prefix: Digest
  }

  /// What the observer remembers of one server.
  struct Ghost: Sendable {
    /// Its whole log, with the entries that a snapshot has replaced.
    var log: ChunkedLog<Shadow> = []
    /// The last entry of its snapshot.
    var start = LogIndex.zero
    var synced = JournalPosition.start
    var term = RaftTerm.zero
    var commitIndex = LogIndex.zero
    var appliedIndex = LogIndex.zero
    /// The term it led when last seen, if it led.
    var leads: RaftTerm?
    /// The latest term that any of its messages told.
    var toldTerm = RaftTerm.zero
    /// The latest vote it took, in its state.
    var vote: (term: RaftTerm, candidate: NodeID)?
    /// The end of its log as it told it when it asked for votes, and the term that it asked in.
    var claim: (term: RaftTerm, last: (term: RaftTerm, index: LogIndex))?
    /// The end of its log when it was first seen to stand in a term, since it last started.
    var candidacy: (term: RaftTerm, last: (term: RaftTerm, index: LogIndex))?
    /// What it acknowledged in the event that is being judged.
    var matched: (term: RaftTerm, index: LogIndex)?
    /// Whether it runs, as far as was seen.
    var isUp = false
    /// Whether it came back without its disk: others may count on what it had.
    var isStranger = false
    /// The leader that last counted a copy here, and up to which entry.
    var counted: (by: NodeID, term: RaftTerm, index: LogIndex)?
    /// The latest vote it told anyone of.
    var toldVote: (term: RaftTerm, candidate: NodeID)?
    /// Its configuration before the event that is being judged; `configuration-in-force` vouches for it.
    var seats: Seats?
    /// Whether some leader's configuration has been without it since the heal.
    var isExcused: Bool = false
  }

  /// A committed entry.
  struct Committed: Sendable {
    let entryTerm: RaftTerm
    let prefix: Digest
    /// The server that was first seen to have committed it, and its term.
    let by: NodeID
    let inTerm: RaftTerm
  }

  let members: Membership
  var ghosts: MemberMap<Ghost>
  var leaders = SortedMap<RaftTerm, NodeID>()
  var committed: ChunkedLog<Committed> = []
  /// For each index the hashes of the prefixes that end there, one for each term.
  var prefixes: ChunkedLog<[Shadow]> = []
  /// The state that the committed entries give, and its fingerprint after every fourth.
  var reference: ReferenceState<Application>
  var states: ChunkedLog<Digest> = []
  /// The fingerprint of the sessions after each committed entry, where snapshots are taken.
  var sessionTables: ChunkedLog<Digest> = []
  let comparesSessions: Bool
  /// How many disks make an entry safe: counted here and not by what the protocol counts with.
  let quorum: Int
  let comparesStates: Bool
  /// Whether any extension is on: then every acknowledgement is judged, not only those that commit.
  let isExtended: Bool
  /// Where membership changes, the configuration under which each entry committed.
  var committedUnder: ChunkedLog<Seats> = []
  /// How many entries were committed when all faults had ended.
  var committedAtHeal = 0
  /// The first commit that was not final, told in the end: until then the run may show the loss.
  var doubt: InvariantViolation?
  var counts = RuleCounts<RaftRule>()

  /// The rules of the paper, and those of promises.
  public static var rules: [Rule] { RaftRule.allCases.map(\.rule) }

  /// How often each rule had something to decide.
  public var exercised: [Int] { counts.values }

  /// States are compared only where the application is deterministic.
  public var caveats: Caveats {
    var caveats = Caveats()
    if !comparesStates { caveats.waive([RaftRule.equalState], by: "system.defects") }
    return caveats
  }

  /// Creates the observer of a cluster before its first event.
  public init(configuration: RaftConfiguration, nodeCount: Int) {
    members = configuration.members
    ghosts = MemberMap(repeating: Ghost(), of: members)
    quorum = configuration.replicationQuorum ?? configuration.members.count / 2 + 1
    isExtended = configuration.features.isAnyOn
    comparesStates = configuration.isApplicationDeterministic
    comparesSessions =
      comparesStates && (configuration.snapshotInterval != nil || configuration.hasSnapshotsPerNode)
    reference = ReferenceState(Application(), maxSessions: configuration.maxSessions)
  }

  /// Looks at a message: terms and votes that were told bind a server for ever.
  public mutating func observeSend(
    of message: RaftMessage<Application>, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    switch message {
    case .requestVote(let request):
      try tell(term: request.term, by: sender)
      try tell(voteFor: sender, in: request.term, by: sender)
      try checkClaim(request, by: sender)
      ghosts[sender].claim = (request.term, (request.lastTerm, request.lastIndex))
    case .voteReply(let term, let isGranted):
      try tell(term: term, by: sender)
      if isGranted { try tell(voteFor: recipient, in: term, by: sender) }
    case .append(let append):
      try tell(term: append.term, by: sender)
      guard append.previousTerm == .zero, append.previousIndex > .zero else { return }
      throw RaftRule.logMatching.broken(
        "a leader names an entry that it no longer has",
        detail:
          "\(sender) asks \(recipient) to append entry \(append.previousIndex.next) after one of no term"
      )
    case .snapshot(let message): try tell(term: message.term, by: sender)
    case .appendReply(let reply):
      try tell(term: reply.term, by: sender)
      if case .matched(let index) = reply.outcome { ghosts[sender].matched = (reply.term, index) }
    case .request, .reply, .preVote, .preVoteReply, .timeoutNow, .readIndex, .readIndexReply,
      .chunkWanted, .wiped, .change:
      break
    }
  }

  /// Looks at a server after an event.
  public mutating func observe(
    _ server: Raft<Application>, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    ghosts[node].synced = synced
    // Servers may tell the application what is not in the log before they begin.
    let isFirstEvent = counts[.monotoneTerm] == 0
    if isFirstEvent { reference.begin(with: server.application) }
    counts[.monotoneTerm] += 1
    counts[.monotoneCommit] += 1
    counts[.monotoneApplied] += 1
    try checkMonotone(server, at: node)
    try checkVote(of: server, at: node)
    let isBack = !ghosts[node].isUp
    if isBack { ghosts[node].isUp = true }
    if server.log.start != ghosts[node].start { try mirrorSnapshot(of: server, at: node) }
    try mirrorLog(of: server, at: node)
    if isBack {
      try checkMemory(at: node)
      try checkRecoveredVote(of: server, at: node)
    }
    if ghosts[node].matched != nil { try checkAcknowledgedSnapshot(of: server, at: node) }
    if case .candidate = server.role, ghosts[node].candidacy?.term != server.term {
      ghosts[node].candidacy = (server.term, logEnd(of: node))
    }
    try checkLeadership(of: server, at: node)
    try checkCounting(by: server, at: node)
    if server.commitIndex > ghosts[node].commitIndex { try checkCommit(of: server, at: node) }
    if isExtended, let seats = server.seats { mirror(seats, at: node) }
    guard server.appliedIndex != ghosts[node].appliedIndex else { return }
    ghosts[node].appliedIndex = server.appliedIndex
    try checkState(of: server, at: node)
    try checkSessions(of: server, at: node)
  }

  private mutating func mirror(_ seats: Seats, at node: NodeID) {
    ghosts[node].seats = seats
    guard ghosts[node].leads != nil else { return }
    for other in members.nodes where !seats.members.contains(other) {
      ghosts[other].isExcused = true
    }
  }

  /// Forgets what a server had in memory only.
  public mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    ghosts[node].term = .zero
    ghosts[node].commitIndex = .zero
    ghosts[node].appliedIndex = .zero
    ghosts[node].leads = nil
    ghosts[node].candidacy = nil
    ghosts[node].matched = nil
    ghosts[node].isUp = false
    while let last = ghosts[node].log.last, last.position > journalEnd {
      ghosts[node].log.truncate(to: ghosts[node].log.count - 1)
    }
    ghosts[node].synced = min(ghosts[node].synced, journalEnd)
  }

  /// Forgets a server whole: its votes and terms, too, went with its disk.
  public mutating func observeWipe(of node: NodeID) {
    ghosts[node] = Ghost()
    ghosts[node].isStranger = true
  }

  /// Remembers what every server is to have in the end.
  public mutating func observeHeal() {
    committedAtHeal = committed.count
    for node in members.nodes { ghosts[node].isExcused = false }
  }

  /// No commit was in doubt, and no live server lacks what was committed at the heal.
  ///
  /// The latter where somebody leads: whether anybody does is for progress to say, which is judged
  /// by what clients saw.
  public mutating func observeEnd() throws(InvariantViolation) {
    if let doubt { throw doubt }
    guard members.nodes.contains(where: { ghosts[$0].isUp && ghosts[$0].leads != nil })
    else { return }
    for node in members.nodes where ghosts[node].isUp && !ghosts[node].isExcused {
      if committedAtHeal > 0 { counts[.catchUp] += 1 }
      guard ghosts[node].commitIndex.number < committedAtHeal else { continue }
      throw RaftRule.catchUp.broken(
        "a live server lacks entries that were committed before the faults healed",
        detail:
          "\(node) committed up to \(ghosts[node].commitIndex) of \(committedAtHeal, of: "entry", plural: "entries")"
      )
    }
  }
}
