import ProtocolKit

/// The safety rules of both phases.
enum PaxosRule: Int, RuleName {
  case promiseKept, promiseCoversVotes, promiseComplete, durableAnswer, recovery
  case preparedBallot, oneValuePerBallot, safeValue, chosenByQuorum

  var rule: Rule {
    switch self {
    case .promiseKept:
      Rule(
        "promise-kept",
        """
        an acceptor never promises or accepts a ballot lower than one that it has already \
        promised or accepted
        """,
        because: "A lower ballot could choose a value that the higher one never learns of.")
    case .promiseCoversVotes:
      Rule(
        "promise-covers-votes",
        """
        an acceptor writes its promise for a ballot to its log before it accepts a value in that \
        ballot, and never lowers its promise
        """,
        because:
          "Only the promise keeps a lower ballot from replacing the vote, also after a restart.")
    case .promiseComplete:
      Rule(
        "promise-complete",
        """
        a promise reports the last value that the acceptor has accepted in each slot that is \
        still undecided
        """,
        because: "The new leader would overwrite a value that this vote has helped to choose.")
    case .durableAnswer:
      Rule(
        "durable-answer", "a ballot, a promise or a vote is on disk before it is sent",
        because: "A loss of power would take back what a proposer has counted.")
    case .recovery:
      Rule(
        "acceptor-recovery", "a restarted acceptor has every promise and vote that it has sent",
        because: "Quorums intersect in vain if the common acceptor forgets.")
    case .preparedBallot:
      Rule(
        "prepared-ballot",
        "a leader proposes values in a ballot only after a phase 1 quorum has promised that ballot",
        because: "Fewer promises can miss every acceptor of a chosen value.")
    case .oneValuePerBallot:
      Rule(
        "one-value-per-ballot",
        "at most one value is proposed for each slot in one ballot",
        because: "Votes are counted by ballot, so two values would share one quorum.")
    case .safeValue:
      Rule(
        "safe-value",
        """
        a leader proposes a value for a slot only if no different value has been chosen, or can \
        still be chosen, in a lower ballot
        """,
        because: "This is what makes a chosen value final: P2b in Paxos Made Simple.")
    case .chosenByQuorum:
      Rule(
        "chosen-by-quorum",
        """
        a server executes a value only after a phase 2 quorum has accepted it in a single \
        ballot; for a leader, that must be its own ballot
        """,
        because: "A value with fewer votes can be replaced by the next leader.")
    }
  }
}
