import Determinism
import ProtocolKit

/// Promises and numbers that never go back.
extension RaftInvariants {
  mutating func tell(term: RaftTerm, by node: NodeID) throws(InvariantViolation) {
    ghosts[node].toldTerm = max(ghosts[node].toldTerm, term)
  }

  /// One vote a term, across restarts (section 3.4: the vote is persistent).
  mutating func tell(
    voteFor candidate: NodeID, in term: RaftTerm, by node: NodeID
  ) throws(InvariantViolation) {
    counts[.oneVotePerTerm] += 1
    if let told = ghosts[node].toldVote, told.term == term, told.candidate != candidate {
      throw RaftRule.oneVotePerTerm.broken(
        "a server voted twice in one term",
        detail: "\(node) voted for \(told.candidate) and for \(candidate) in term \(term)")
    }
    if (ghosts[node].toldVote?.term ?? .zero) <= term {
      ghosts[node].toldVote = (term, candidate)
    }
  }

  /// The last entry that a server has, in its log or in its snapshot.
  func logEnd(of node: NodeID) -> (term: RaftTerm, index: LogIndex) {
    (ghosts[node].log.last?.term ?? .zero, LogIndex(ghosts[node].log.count))
  }

  /// Voters compare logs by what a candidate says of its own, so that must be true.
  func checkClaim(_ request: RequestVote, by node: NodeID) throws(InvariantViolation) {
    guard let (term, last) = ghosts[node].candidacy, term == request.term,
      last != (request.lastTerm, request.lastIndex)
    else { return }
    throw RaftRule.electionRestriction.broken(
      "a candidate misreports the end of its log",
      detail: "\(node) asks for votes in term \(term) with entry \(request.lastIndex) of term "
        + "\(request.lastTerm), but its log ends at entry \(last.index) of term \(last.term)")
  }

  /// A new vote is compared with what its candidate said about its log (section 3.6.1).
  mutating func checkVote(
    of server: Raft<Application>, at node: NodeID
  ) throws(InvariantViolation) {
    guard let candidate = server.votedFor else { return }
    if let known = ghosts[node].vote, known == (server.term, candidate) { return }
    ghosts[node].vote = (server.term, candidate)
    // What a restarted server finds on its disk was voted long ago.
    guard ghosts[node].isUp, candidate != node, let claim = ghosts[candidate].claim,
      claim.term == server.term
    else { return }
    counts[.electionRestriction] += 1
    let own = logEnd(of: node)
    guard (claim.last.term, claim.last.index) < own else { return }
    throw RaftRule.electionRestriction.broken(
      "a server voted for a candidate whose log is behind its own",
      detail: "\(node) voted for \(candidate) in term \(server.term), whose log ends at entry "
        + "\(claim.last.index) of term \(claim.last.term), its own at entry \(own.1) of term \(own.0)"
    )
  }

  mutating func checkMonotone(
    _ server: Raft<Application>, at node: NodeID
  ) throws(InvariantViolation) {
    let latest = max(ghosts[node].term, ghosts[node].toldTerm)
    if server.term < latest {
      throw RaftRule.monotoneTerm.broken(
        "a server's term went back",
        detail: "\(node) is in term \(server.term) after term \(latest)")
    }
    // A server whose journal has an entry but not its term could take part in that term anew.
    if !ghosts[node].isUp, server.term < server.log.lastTerm {
      throw RaftRule.monotoneTerm.broken(
        "a server restarted in a term before that of its last entry",
        detail:
          "\(node) restarts in term \(server.term) with an entry of term \(server.log.lastTerm)")
    }
    let known = (commit: ghosts[node].commitIndex, applied: ghosts[node].appliedIndex)
    if server.commitIndex < known.commit {
      throw RaftRule.monotoneCommit.broken(
        "a server's commit index went back",
        detail: "\(node) went from \(known.commit) to \(server.commitIndex)")
    }
    if server.appliedIndex < known.applied || server.appliedIndex > server.commitIndex {
      throw RaftRule.monotoneApplied.broken(
        "a server's applied index went back or ran ahead",
        detail:
          "\(node) applied \(server.appliedIndex) after \(known.applied), commit \(server.commitIndex)"
      )
    }
    ghosts[node].term = server.term
  }
}
