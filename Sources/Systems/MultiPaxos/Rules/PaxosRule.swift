import ProtocolKit

/// The safety rules of both phases.
enum PaxosRule: Int, RuleName {
  case promiseKept, promiseCoversVotes, promiseComplete, durableAnswer, recovery
  case preparedBallot, oneValuePerBallot, safeValue, chosenByQuorum

  var rule: Rule {
    switch self {
    case .promiseKept:
      Rule(
        "promise-kept", "an acceptor answers no ballot below one that it has promised or accepted",
        because: "A lower ballot could choose a value that the higher one never learns of.")
    case .promiseCoversVotes:
      Rule(
        "promise-covers-votes",
        "an acceptor logs a promise before it votes in that ballot, and never lowers it",
        because:
          "Only the promise keeps a lower ballot from replacing the vote, also after a restart.")
    case .promiseComplete:
      Rule(
        "promise-complete", "a promise reports the acceptor's latest vote in every open slot",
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
        "prepared-ballot", "a ballot proposes only after a phase 1 quorum has promised it",
        because: "Fewer promises can miss every acceptor of a chosen value.")
    case .oneValuePerBallot:
      Rule(
        "one-value-per-ballot", "a ballot proposes one value for each slot",
        because: "Votes are counted by ballot, so two values would share one quorum.")
    case .safeValue:
      Rule(
        "safe-value",
        "no lower ballot has chosen, or can still choose, another value than a proposed one",
        because: "This is what makes a chosen value final: P2b in Paxos Made Simple.")
    case .chosenByQuorum:
      Rule(
        "chosen-by-quorum",
        "an executed value has a phase 2 quorum in one ballot; at a leader, in its own",
        because: "A value with fewer votes can be replaced by the next leader.")
    }
  }
}
