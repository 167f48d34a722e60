import Determinism
import ProtocolKit

/// How a leader is elected: dissertation, sections 3.4 and 3.6.
extension Raft {
  /// Waits for a leader, for a random time so that rival candidates are rare.
  func resetElectionTimer(_ effects: inout Effects<Message>) {
    let shortest = electionTimeout?.span ?? configuration.electionTimeout
    effects.setTimer(Timer.election, after: effects.choose().between(shortest, shortest * 2))
  }

  /// Becomes a candidate in the next term.
  mutating func startElection(isTransfer: Bool = false, _ effects: inout Effects<Message>) {
    guard !role.isLeader else { return }
    enter(term.next, votingFor: id)
    electionTimeout?.begin(attempt: term.number, at: effects.now)
    effects.mark("election-started")
    let cause = isTransfer ? "gets TimeoutNow" : preVotes == nil ? "times out" : "wins the pre-vote"
    preVotes = nil
    effects.note("\(id) \(cause) and starts an election in term \(term)")
    resetElectionTimer(&effects)
    var request = RequestVote(term: term, lastIndex: log.lastIndex, lastTerm: log.lastTerm)
    request.isTransfer = isTransfer
    if roster == nil {
      for peer in peers { promise(.requestVote(request), to: peer, &effects) }
    } else {
      for voter in electorate {
        request.addressee = generation(of: voter)
        promise(.requestVote(request), to: voter, &effects)
      }
    }
    finishStep(&effects)
    role = .candidate(Candidacy(ownVote: effects.journalEnd))
  }

  /// Grants or refuses a vote: one per term, and only to a candidate whose log is up to date.
  mutating func receive(
    _ request: RequestVote, from candidate: NodeID, _ effects: inout Effects<Message>
  ) {
    guard request.addressee == generation else { return }
    if features.checkQuorum, !request.isTransfer, isLoyal(at: effects.now) { return }
    stepDownIfBehind(request.term, &effects)
    let isUpToDate = isUpToDate(request)
    let isFree = votedFor == nil || votedFor == candidate
    let isGranted = request.term == term && isFree && isUpToDate
    if isGranted, votedFor == nil {
      votedFor = candidate
      isHardStateDirty = true
    }
    if isGranted {
      effects.mark("vote-granted")
      effects.note("\(id) votes for \(candidate) in term \(term)")
      resetElectionTimer(&effects)
    }
    if configuration.defects.contains(.replyBeforePersist) {
      effects.note("\(id) replies to \(candidate) before term \(term) and its vote are fsynced")
      return effects.send(.voteReply(term: term, isGranted: isGranted), to: candidate)
    }
    promise(.voteReply(term: term, isGranted: isGranted), to: candidate, &effects)
  }

  /// Whether a candidate's log is at least as up to date as ours (section 3.6.1).
  func isUpToDate(_ request: RequestVote) -> Bool {
    if configuration.defects.contains(.voteNoUpToDateCheck) { return true }
    if configuration.defects.contains(.upToDateLengthFirst) {
      return request.lastIndex >= log.lastIndex
    }
    return (request.lastTerm, request.lastIndex) >= (log.lastTerm, log.lastIndex)
  }

  /// Counts a vote, and leads once a majority has granted theirs.
  mutating func receiveVote(
    term voteTerm: RaftTerm, isGranted: Bool, from voter: NodeID, _ effects: inout Effects<Message>
  ) {
    electionTimeout?.hear(attempt: voteTerm.number, at: effects.now)
    stepDownIfBehind(voteTerm, &effects)
    let isCurrent = voteTerm == term || configuration.defects.contains(.staleVoteReply)
    guard isGranted, isCurrent, case .candidate(var candidacy) = role else { return }
    if candidacy.votes.contains(voter), configuration.defects.contains(.duplicateVoteCount) {
      candidacy.repeatedVotes += 1
    }
    candidacy.votes.insert(voter)
    effects.note(
      """
      \(id), a candidate in term \(term), counts the vote that \(voter) granted in term \
      \(voteTerm.number)
      """)
    role = .candidate(candidacy)
    leadIfElected(&effects)
  }

  /// Counts this server's vote for itself once it is on the disk.
  mutating func countOwnVote(_ effects: inout Effects<Message>) {
    guard case .candidate(var candidacy) = role, candidacy.ownVote <= gate.synced else { return }
    candidacy.votes.insert(id)
    role = .candidate(candidacy)
    leadIfElected(&effects)
  }

  private mutating func leadIfElected(_ effects: inout Effects<Message>) {
    guard case .candidate(let candidacy) = role, candidacy.votes.contains(id) else { return }
    let isElected =
      isMajority(candidacy.votes)
      ?? (candidacy.repeatedVotes + candidacy.votes.count >= configuration.electionQuorum)
    guard isElected else { return }
    if isExtended { tenure = Tenure(start: effects.now) }
    let next = log.lastIndex.next
    let progress = RaftLeadership.Progress(nextIndex: next, resendIndex: next)
    role = .leader(
      RaftLeadership(
        followers: MemberMap(repeating: progress, of: configuration.members),
        firstIndex: next))
    effects.mark("leader-elected")
    effects.note(
      "\(id) becomes leader of term \(term) with the votes of \(candidacy.votes.inWords)")
    effects.cancelTimer(Timer.election)
    // A leader cannot commit entries of earlier terms by counting, so it begins with one of its own.
    append(RaftEntry(term: term, payload: .noop), &effects)
    sendHeartbeats(&effects)
  }

  /// Follows when someone is in a later term.
  mutating func stepDownIfBehind(_ other: RaftTerm, _ effects: inout Effects<Message>) {
    guard other > term else { return }
    let wasLeader = role.isLeader
    if wasLeader { abandonLeadership(because: "sees a later term", &effects) }
    preVotes = nil
    enter(other, votingFor: nil)
    role = .follower(leader: nil)
    if wasLeader { resetElectionTimer(&effects) }
  }

  private mutating func enter(_ newTerm: RaftTerm, votingFor candidate: NodeID?) {
    term = newTerm
    votedFor = candidate
    isHardStateDirty = true
  }
}
