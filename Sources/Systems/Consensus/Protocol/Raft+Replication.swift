import Determinism
import ProtocolKit
import Workloads

/// How entries reach a majority: dissertation, section 3.5, with its faster back-off.
///
/// A follower takes entries only behind one that it shares with the leader, so logs that agree on an entry agree on
/// all before it. The leader's `nextIndex` is a guess that costs time if wrong; its `matchIndex` is knowledge.
extension Raft {
  /// Tells every follower that we lead, and asks whether they agree.
  mutating func sendHeartbeats(_ effects: inout Effects<Message>) {
    guard role.isLeader else { return }
    effects.setTimer(Timer.heartbeat, after: configuration.heartbeatInterval)
    for peer in peers { rewindIfSilent(peer) }
    startRound(&effects)
  }

  /// Sends everyone an append of a new round; answers to it prove that we lead now.
  mutating func startRound(_ effects: inout Effects<Message>) {
    role.leadership?.round += 1
    if features.leaseReads { recordRound(at: effects.now) }
    // Also to a follower whose window is full: if all of that was lost, only an answer to this one reopens it.
    for peer in peers { sendAppend(to: peer, mayBeEmpty: true, &effects) }
    // Where a server alone is a quorum, no follower's answer will end its round.
    if configuration.quorums.deciding == 1 || roster != nil { confirmRound(&effects) }
  }

  /// Sends new entries to every follower that has room for them.
  mutating func replicate(_ effects: inout Effects<Message>) {
    for peer in peers { sendAppend(to: peer, mayBeEmpty: false, &effects) }
  }

  /// After a silent heartbeat interval, unanswered entries count as lost and are sent again.
  private mutating func rewindIfSilent(_ peer: NodeID) {
    guard let progress = role.leadership?.followers[peer] else { return }
    role.leadership?.followers[peer].isResponsive = false
    guard !progress.isResponsive else { return }
    role.leadership?.followers[peer].nextIndex = progress.resendIndex
    role.leadership?.followers[peer].inFlight = 0
  }

  /// Sends a follower the entries that it is thought to lack, as far as its window allows.
  private mutating func sendAppend(
    to peer: NodeID, mayBeEmpty: Bool, _ effects: inout Effects<Message>
  ) {
    guard let (round, progress) = role.leadership.map({ ($0.round, $0.followers[peer]) }),
      isReplica(peer)
    else { return }
    assert(progress.matchIndex < progress.nextIndex, "what a follower has is not sent again")
    let (next, hasRoom) = (progress.nextIndex, progress.inFlight < configuration.maxAppendsInFlight)
    if next <= log.start, mayBeEmpty {
      effects.note(
        "\(peer) needs entry \(next), and \(id) has compacted its log up to \(log.start)")
    }
    if next == log.start, defects.contains(.snapBoundary) {
      if mayBeEmpty { send([], after: next.previous, to: peer, in: round, &effects) }
      return
    }
    guard next > log.start else {
      return sendSnapshot(to: peer, hasRoom: hasRoom, mayRepeat: mayBeEmpty, &effects)
    }
    let entries = hasRoom ? log.entries(from: next, atMost: configuration.maxEntriesPerAppend) : []
    guard mayBeEmpty || !entries.isEmpty else { return }
    send(entries, after: next.previous, to: peer, in: round, &effects)
    guard !entries.isEmpty else { return }
    // The next batch does not wait for the answer (section 10.2.2).
    role.updateLeadership {
      $0.followers[peer].nextIndex = next.advanced(by: entries.count)
      $0.followers[peer].inFlight += 1
    }
  }

  /// Entries need not wait for our own disk: `advanceCommit` counts our copy only once it is there (section 10.2.1).
  @inline(__always)
  func send(
    _ entries: [RaftEntry<Application>], after previous: LogIndex, to peer: NodeID,
    in round: UInt64, _ effects: inout Effects<Message>
  ) {
    let append = AppendEntries(
      term: term, previousIndex: previous, previousTerm: log.term(at: previous) ?? .zero,
      entries: entries, commitIndex: commitIndex, round: round, addressee: generation(of: peer))
    effects.send(.append(append), to: peer)
  }

  /// Accepts a leader's entries if our log agrees with what comes before them.
  mutating func receive(
    _ append: AppendEntries<Application>, from leader: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if isMisaddressed(append.addressee, by: leader, &effects) { return }
    stepDownIfBehind(append.term, &effects)
    var outcome = conflict(with: append)
    if append.term == term {
      guard follow(leader, &effects) else { return }
      if outcome == nil {
        try store(append, &effects)
        outcome = .matched(commit(after: append, &effects))
      }
    }
    // A deposed leader is refused, and learns our term. Rounds begin anew with every leadership, so its round is not
    // echoed: the same server may lead again when the reply arrives.
    let previous = append.previousIndex
    var reply = AppendReply(
      term: term, round: append.term == term ? append.round : 0,
      outcome: outcome ?? .conflict(at: previous, term: nil, first: previous),
      generation: generation)
    if version >= RaftRelease.tellsCommitInConflicts, case .conflict = reply.outcome {
      reply.committed = commitIndex
    }
    note(reply, &effects)
    if defects.contains(.ackBeforeFsync) { return effects.send(.appendReply(reply), to: leader) }
    promise(.appendReply(reply), to: leader, &effects)
  }

  /// Commits as far as an append has verified our log, and returns that index.
  ///
  /// Entries behind it may be those of a deposed leader, so they are neither committed nor acknowledged.
  private mutating func commit(
    after append: AppendEntries<Application>, _ effects: inout Effects<Message>
  ) -> LogIndex {
    let last = append.previousIndex.advanced(by: append.entries.count)
    commit(upTo: min(append.commitIndex, last), &effects)
    guard last < log.lastIndex else { return last }
    if defects.contains(.commitMinLastIndex) {
      commit(upTo: min(append.commitIndex, log.lastIndex), &effects)
    }
    let matched: LogIndex = defects.contains(.ackWholeLog) ? log.lastIndex : last
    guard narratesReplication else { return matched }
    effects.note(
      """
      \(id) has entries up to \(log.lastIndex), and the leader's message ends at \(last); it \
      reports a match up to \(matched), with commit index \(commitIndex)
      """)
    return matched
  }

  /// Follows the leader of our term; false if we do, which makes two: the invariants report it.
  mutating func follow(_ leader: NodeID, _ effects: inout Effects<Message>) -> Bool {
    if case .leader = role { return false }
    (leaderContact, preVotes) = (effects.now, nil)
    role = .follower(leader: leader)
    resetElectionTimer(&effects)
    return true
  }

  /// Where our log and the leader's differ, or nil if ours contains what comes before its entries.
  private func conflict(with append: AppendEntries<Application>) -> AppendReply.Outcome? {
    // What a snapshot stands for was committed, and is the same everywhere.
    guard append.previousIndex >= log.start else { return nil }
    guard let ours = log.term(at: append.previousIndex) else {
      return .conflict(at: append.previousIndex, term: nil, first: log.lastIndex.next)
    }
    guard ours != append.previousTerm else { return nil }
    let first = log.firstIndex(ofTermAt: append.previousIndex)
    return .conflict(at: append.previousIndex, term: ours, first: first)
  }

  /// Adds the entries that we lack; only a real conflict removes entries of ours.
  ///
  /// An append may be older than one that we have acknowledged, and the leader counts on those entries.
  private mutating func store(
    _ append: AppendEntries<Application>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    var index = append.previousIndex
    if defects.contains(.truncateOnAnyAppend), max(index, commitIndex) < log.lastIndex {
      truncate(from: max(index, commitIndex).next, &effects)
    }
    for entry in append.entries {
      index = index.next
      if index <= log.start { continue }
      let ours = log.term(at: index)
      if ours == entry.term { continue }
      if ours != nil {
        guard index > commitIndex else {
          throw RaftRule.stateMachineSafety.broken(
            "a leader overwrites a committed entry",
            detail: "\(id) committed entry \(index), the leader of term \(term) has another one")
        }
        effects.mark("entries-truncated")
        effects.note(
          "entry \(index) of \(id) conflicts with the leader's entry of term \(entry.term.number)")
        truncate(from: index, &effects)
      }
      self.append(entry, &effects)
    }
  }

  /// Learns how far a follower's log equals ours.
  mutating func receive(
    _ reply: AppendReply, from follower: NodeID, _ effects: inout Effects<Message>
  ) {
    stepDownIfBehind(reply.term, &effects)
    // An answer of an earlier term is about a log that either of us may have replaced since.
    guard reply.term == term, var progress = role.leadership?.followers[follower],
      reply.generation == generation(of: follower)
    else { return }
    if isExtended { hear(from: follower, round: reply.round, at: effects.now) }
    // Replies arrive late, twice and out of order, so what is known only grows.
    progress.isResponsive = true
    progress.round = max(progress.round, reply.round)
    progress.inFlight = max(0, progress.inFlight - 1)
    switch reply.outcome {
    case .matched(let index):
      progress.matchIndex = max(progress.matchIndex, index)
      progress.nextIndex = max(progress.nextIndex, progress.matchIndex.next)
      progress.resendIndex = progress.matchIndex.next
    case .conflict(let index, let conflictTerm, let first):
      if index > progress.matchIndex {
        effects.mark("log-conflict")
        // Skip the follower's whole term at once, but keep what we have of that term too.
        let sameTerm = conflictTerm.flatMap { log.lastIndex(of: $0, atMost: index) }
        let candidate = max(min(sameTerm?.next ?? first, index), noEarlier(than: reply.committed))
        progress.nextIndex = max(candidate, progress.matchIndex.next)
        progress.resendIndex = progress.nextIndex
        progress.inFlight = 0
        if defects.contains(.nackHintAsMatch) { progress.matchIndex = progress.nextIndex.previous }
        if narratesReplication { effects.note(note(ofBackingOff: progress, for: follower)) }
      }
    }
    role.updateLeadership { $0.followers[follower] = progress }
    advanceCommit(&effects)
    confirmRound(&effects)
    sendAppend(to: follower, mayBeEmpty: false, &effects)
  }

  /// Where backing off may stop: what a follower committed is in every leader's log.
  ///
  /// Release 1 does not know of this and backs off further; both end at the same place.
  private func noEarlier(than committed: LogIndex?) -> LogIndex {
    guard version >= RaftRelease.tellsCommitInConflicts, let committed else { return .zero }
    return min(committed, log.lastIndex).next
  }

  /// Commits what a majority has on disk, provided that it ends with an entry of our own term.
  ///
  /// An entry of an earlier term can be on a majority and still be overwritten, by a leader whose log ends in a later
  /// term (figure 3.7). It is committed along with one of ours, which outranks every such log.
  mutating func advanceCommit(_ effects: inout Effects<Message>) {
    guard log.lastIndex > commitIndex, let followers = role.leadership?.followers else { return }
    let agreed = reachedByQuorum(own: durableIndex) { followers[$0].matchIndex }
    guard agreed > commitIndex else { return }
    if defects.contains(.commitPriorTerm) {
      return commit(upTo: min(agreed, log.lastIndex), &effects)
    }
    if log.term(at: agreed) == term { commit(upTo: agreed, &effects) }
  }

  /// The story of a host is about its application, which routine replication would crowd out.
  private var narratesReplication: Bool { Application.self == KeyValueStore.self }

  @inline(__always)
  private func note(_ reply: AppendReply, _ effects: inout Effects<Message>) {
    guard effects.isNarrated, narratesReplication, case .matched(let last) = reply.outcome,
      last > durableIndex
    else { return }
    let unsynced = (durableIndex.number..<last.number).suffix(64).map { LogIndex($0 + 1).subject }
    effects.note(
      Sentence(
        "\(id) has entries up to \(last), fsynced up to \(durableIndex)",
        about: [id.subject] + unsynced))
  }

  private func note(ofBackingOff progress: RaftLeadership.Progress, for follower: NodeID)
    -> Sentence
  {
    "\(id) backs off to entry \(progress.nextIndex) for \(follower), whose match index is \(progress.matchIndex)"
  }
}
