import ProtocolKit

/// The rules of PBFT's steps; each speaks of correct replicas only.
enum PBFTRule: Int, RuleName {
  case agreement, prePrepare, oneVote, durable, preparedQuorum, committedQuorum
  case timeout, viewChange, viewChangeCause, newViewQuorum, newView, checkpoint
  case atMostOnce, result

  var rule: Rule {
    switch self {
    case .agreement:
      Rule(
        "pbft-agreement", "correct replicas execute the same batch at each sequence number",
        because: "If the states of correct replicas diverge, no f+1 replies can be trusted.")
    case .prePrepare:
      Rule(
        "pbft-pre-prepare",
        """
        a replica accepts pre-prepare and new-view messages only from the view's primary, and no \
        pre-prepare above its high watermark
        """,
        because:
          "Without these checks, a faulty backup can block any view, and a primary can exhaust the log."
      )
    case .oneVote:
      Rule(
        "pbft-one-vote",
        """
        a correct replica votes for at most one batch per view and sequence number, and never in \
        a view that it has left
        """,
        because: "Two quorums share a correct replica, which helps only if it keeps its word.")
    case .durable:
      Rule(
        "pbft-durable",
        "every prepare, commit, view-change and new-view message is on disk before it is sent",
        because: "A replica that forgets what it has signed is one more Byzantine replica.")
    case .preparedQuorum:
      Rule(
        "pbft-prepared-quorum",
        """
        a replica sends a commit message for a batch only after a quorum has sent prepare \
        messages for it
        """,
        because: "With fewer, an equivocating primary gets two batches prepared in one view.")
    case .committedQuorum:
      Rule(
        "pbft-committed-quorum", "a batch is executed only when a quorum has durably prepared it",
        because: "With fewer, a view change may find no certificate for it.")
    case .timeout:
      Rule(
        "pbft-timeout",
        """
        a replica suspects the primary only after waiting election_timeout for progress, and \
        does suspect it before a request has waited more than five times that long in one view
        """,
        because: "A needless view change stalls every client; a missing one lets a primary censor.")
    case .viewChange:
      Rule(
        "pbft-view-change",
        """
        a view-change message carries the sender's latest prepared certificate for each sequence \
        number above its stable checkpoint
        """,
        because: "The omitted one may be the only witness of a committed batch.")
    case .viewChangeCause:
      Rule(
        "pbft-view-change-cause",
        """
        a replica asks for a view change only after its own timeout, or after a correct replica \
        has asked for one
        """,
        because: "Faulty replicas alone must not be able to replace a correct primary.")
    case .newViewQuorum:
      Rule(
        "pbft-new-view-quorum",
        "a replica enters a new view only after a quorum has sent view-change messages for it",
        because: "Fewer need not include a witness of every committed batch.")
    case .newView:
      Rule(
        "pbft-new-view",
        """
        at each sequence number, a new view proposes the batch whose prepared certificate has \
        the highest view, and never replaces an executed batch
        """,
        because: "A replica that is behind would execute the other batch.")
    case .checkpoint:
      Rule(
        "pbft-checkpoint", "a checkpoint is stable only when a quorum has reached it",
        because: "Replicas install a stable checkpoint without executing what led to it.")
    case .atMostOnce:
      Rule(
        "pbft-at-most-once",
        "a request is executed only once, even if it is included in several batches",
        because: "A faulty replica can replay any request that it has seen.")
    case .result:
      Rule(
        "pbft-client-result", "a client accepts only a result that a correct replica has sent",
        because: "Faulty replicas can invent any result.")
    }
  }
}
