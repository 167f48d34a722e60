import Determinism
import ProtocolKit

/// How the set of servers changes: dissertation, chapter 4.
///
/// Every quorum of a configuration meets every quorum of the next: they differ in one voter, or one of them is joint.
/// Only the configuration of the leader or candidate counts, so a server takes entries and grants votes whatever its
/// own says: it may lack the very entry that makes it a voter.
extension Raft {
  /// The configuration in force; nil where membership is fixed.
  var seats: Seats? { roster?.latest.seats }

  /// The generation under which our configuration knows a server.
  @inline(__always)
  func generation(of node: NodeID) -> UInt16 {
    UInt16(truncatingIfNeeded: roster?.latest.generations[node.denseIndex] ?? 0)
  }

  /// The highest value that a replication quorum has reached; our own counts only while we are a voter.
  @inline(__always)
  func reachedByQuorum<Value: Comparable>(own: Value, others: (NodeID) -> Value) -> Value {
    let values: [Value] = configuration.members.nodes.map { $0 == id ? own : others($0) }
    return seats?.reached(values, defects: defects) ?? configuration.quorums.reached(values)
  }

  /// Whether some votes elect a leader: so many where membership is fixed, else a majority of the voters.
  func elects(_ votes: NodeSet, quorum: Int) -> Bool {
    guard seats != nil else { return votes.count >= quorum }
    return reachedByQuorum(own: votes.contains(id) ? 1 : 0) { votes.contains($0) ? 1 : 0 } == 1
  }

  func isVoter(_ node: NodeID) -> Bool { seats?.allVoters.contains(node) ?? true }

  /// Whether we vote, or may still be needed to commit our own removal (section 4.2.2).
  var mayCampaign: Bool {
    guard let roster else { return true }
    let isSeated = { (version: Roster.Version) in
      version.seats.allVoters.contains(id) && version.generations[id.denseIndex] == generation
    }
    let index = roster.latest.index
    return isSeated(roster.latest)
      || index > commitIndex && isSeated(roster.version(at: index.previous))
  }

  /// Whether we are a learner that a candidate, whose log we must refuse, has promoted in an entry that we lack.
  ///
  /// It may need our vote while the others need its own, and then only the most up-to-date log can win: ours
  /// (section 4.2.4). Elected without a vote of our own, we overwrite the promotion and `retire`.
  func mustStand(insteadOf request: RequestVote) -> Bool {
    guard case .follower = role, seats?.learners.contains(id) == true else { return false }
    return request.lastIndex >= log.start && log.term(at: request.lastIndex) != request.lastTerm
  }

  /// Whether a server gets our entries; a removed one does until its removal commits.
  @inline(__always)
  func isReplica(_ node: NodeID) -> Bool {
    guard let seats else { return true }
    return seats.members.contains(node)
      || roster?.version(at: commitIndex).seats.members.contains(node) == true
  }

  /// Whether a message is for an earlier disk of ours; if it is a leader's, we say who we are now.
  @inline(__always)
  func isMisaddressed(_ addressee: UInt16, by leader: NodeID, _ effects: inout Effects<Message>)
    -> Bool
  {
    guard addressee != generation else { return false }
    // The last generation may have been another disk's too, so it never joins.
    if generation < .max { effects.send(.wiped(generation: generation), to: leader) }
    return true
  }

  /// One change at a time, and none before an entry of our term has committed.
  ///
  /// The latter is Ongaro's correction of 2015. An earlier leader's uncommitted change and ours can be two voters
  /// apart, with disjoint quorums; once a quorum of the common configuration has our no-op, that leader's log loses.
  private var mayReconfigure: Bool {
    guard let roster, roster.latest.index <= commitIndex, let first = role.leadership?.firstIndex,
      tenure.transfer == nil
    else { return false }
    if defects.contains(.memberNoTermCommit) { return true }
    return commitIndex >= first
  }

  /// Takes the next step that the configuration or the script asks of a leader.
  mutating func reconfigure(_ effects: inout Effects<Message>) {
    guard mayReconfigure, let seats else { return }
    if seats.isJoint { return propose(seats.leavingJoint, &effects) }
    guard seats.voters.contains(id) else { return retire(among: seats.voters, &effects) }
    if let wiped = tenure.wiped.take(), wiped.generation > generation(of: wiped.node) {
      return replace(wiped.node, by: wiped.generation, in: seats, &effects)
    }
    if !seats.staging.isEmpty, let ready = caughtUp(seats.staging).nodes.first {
      return propose(applying(ChangeRequest(promote: ServerSet([ready])), to: seats), &effects)
    }
    if let threshold = features.deadServerThreshold,
      let next = withoutDeadVoter(in: seats, after: threshold, &effects)
    {
      return propose(next, &effects)
    }
    guard Int(seats.step) < features.script.count else { return }
    let step = features.script[Int(seats.step)]
    let promoted = step.request.promote & seats.learners
    var next = applying(step.request, to: seats)
    guard effects.now.nanoseconds >= step.time.count, caughtUp(promoted) == promoted,
      !next.voters.isEmpty
    else { return }
    next.step += 1
    propose(next, &effects)
    for target in step.request.transfer.nodes { transferLeadership(to: target, &effects) }
  }

  /// Carries out an operator's request if that is safe now; nobody waits for a reply.
  ///
  /// It must leave three voters, and a quorum that is in contact (etcd's strict reconfiguration check).
  mutating func receive(_ request: ChangeRequest, _ effects: inout Effects<Message>) {
    for target in request.transfer.nodes { transferLeadership(to: target, &effects) }
    guard mayReconfigure, let seats, !seats.isJoint, seats.voters.contains(id) else { return }
    var request = request
    request.promote = caughtUp(request.promote & seats.learners)
    let next = applying(request, to: seats)
    let active = next.voters.nodes.count { isActive($0, at: effects.now) }
    guard next != seats.successor, next.voters.count >= 3 || (seats.voters - next.voters).isEmpty,
      active > next.voters.count / 2
    else { return }
    propose(next, &effects)
  }

  private func applying(_ request: ChangeRequest, to seats: Seats) -> Seats {
    seats.applying(request, isAlwaysJoint: features.jointConsensus)
  }

  /// The learners that are at most one batch behind, so that promoting them stalls nothing (section 4.2.1).
  private func caughtUp(_ learners: ServerSet) -> ServerSet {
    ServerSet(
      learners.nodes.filter { node in
        let match = role.leadership?.followers[node].matchIndex ?? .zero
        return match > .zero && match.advanced(by: configuration.maxEntriesPerAppend) >= commitIndex
      })
  }

  /// Removes a wiped server and adds it as a new learner, which is promoted again if it was a voter.
  private mutating func replace(
    _ node: NodeID, by generation: UInt16, in seats: Seats, _ effects: inout Effects<Message>
  ) {
    let server = ServerSet([node])
    guard seats.members.contains(node) else { return }
    var next = seats.successor
    (next.voters, next.learners) = (seats.voters - server, seats.learners | server)
    next.staging = seats.staging | (seats.voters & server)
    (next.replaced, next.generation) = (server, generation)
    let end = log.lastIndex.next
    role.leadership?.followers[node] = RaftLeadership.Progress(nextIndex: end, resendIndex: end)
    tenure.contacts[node] = nil
    tenure.snapshots[node] = nil
    effects.mark("member-replaced")
    propose(next, &effects)
  }

  private mutating func propose(_ seats: Seats, _ effects: inout Effects<Message>) {
    assert(roster?.latest.index ?? .zero <= commitIndex, "changes do not overlap")
    append(RaftEntry(term: term, payload: .configuration(seats)), &effects)
    effects.mark("configuration-appended")
    if seats.isJoint { effects.mark("joint-consensus-entered") }
    effects.note(
      """
      \(id), leader of term \(term) with commit index \(commitIndex), appends configuration entry \
      \(log.lastIndex): \(seats.inWords)
      """)
    replicate(&effects)
  }

  /// A leader that is no voter in the committed configuration hands over to the voter with the longest log.
  private mutating func retire(among voters: ServerSet, _ effects: inout Effects<Message>) {
    guard let followers = role.leadership?.followers,
      let heir = voters.nodes.max(by: { followers[$0].matchIndex < followers[$1].matchIndex })
    else { return }
    effects.mark("leader-removed")
    effects.send(.timeoutNow(term: term, addressee: generation(of: heir)), to: heir)
    resign(because: "is no voter any more", &effects)
  }
}
