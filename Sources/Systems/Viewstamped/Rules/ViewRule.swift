import ProtocolKit

/// The rules of the steps of Viewstamped Replication.
enum ViewRule: Int, RuleName {
  case onePrimary, viewChangeQuorum, committedSurvive, completeLog, commitQuorum
  case durableView, durablePrepare, promisesKept, restartState, recoverySilence, recoveryQuorum
  case durableNonce, justifiedViewChange, primaryServes

  var rule: Rule {
    switch self {
    case .onePrimary:
      Rule(
        "one-primary",
        """
        only the primary of a view acts as its leader, and it stops doing so once it has left \
        the view or restarted
        """,
        because: "A restarted primary may have lost operations, and would reuse their op-numbers.")
    case .viewChangeQuorum:
      Rule(
        "view-change-quorum", "each phase of a view change waits for a majority",
        because: "Only a majority is sure to include a replica with every committed operation.")
    case .committedSurvive:
      Rule(
        "committed-survive", "a view starts with every operation committed in an earlier one",
        because: "The new primary's log replaces all others, so what it lacks is lost.")
    case .completeLog:
      Rule(
        "complete-log",
        """
        a backup acknowledges operations in a view only once it has the whole log with which \
        that view started
        """,
        because: "In the next view change its log outranks those of all earlier views.")
    case .commitQuorum:
      Rule(
        "commit-quorum", "an operation commits only when a majority has it on disk in one view",
        because:
          "With fewer copies, a view change can choose among logs that all lack the operation.")
    case .durableView:
      Rule(
        "durable-view",
        """
        a replica acts in a view only once that view number is on its disk, and the view number \
        on disk never decreases
        """,
        because: """
          After a power loss it would report an earlier view. The next view change could then prefer \
          a log that lacks the operations that it has acknowledged.
          """)
    case .durablePrepare:
      Rule(
        "durable-prepare",
        """
        a backup acknowledges an operation (with PrepareOK) only once that operation is on its \
        disk
        """,
        because: "The primary counts it as a copy that survives a power loss.")
    case .promisesKept:
      Rule(
        "promises-kept",
        """
        the log that a replica sends in a view change is at least as recent as everything that \
        it has acknowledged, and it acknowledges nothing in a view that it has left
        """,
        because: "A new primary relies on DoViewChange to tell all that can still commit.")
    case .restartState:
      Rule(
        "restart-state",
        """
        a replica restarts with the state that it wrote to disk: its view numbers, the number of \
        its last operation, and the latest recovery that it knows of for each replica
        """,
        because: "Its promises rest on them.")
    case .recoverySilence:
      Rule(
        "recovery-silence", "a recovering replica takes no part in the protocol",
        because: "A quorum that counts it may have no replica with a committed operation.")
    case .recoveryQuorum:
      Rule(
        "recovery-quorum",
        """
        a replica finishes recovery only after a quorum that includes the primary has answered \
        its current recovery request, not an earlier one
        """,
        because: "Older responses lack what the replica promised before it lost its disk.")
    case .durableNonce:
      Rule(
        "durable-nonce",
        """
        a replica answers a recovery request only after it has written that request's nonce (its \
        unique number) to disk
        """,
        because: "After a restart the sender would count messages from before that recovery.")
    case .justifiedViewChange:
      Rule(
        "justified-view-change",
        """
        a replica leaves its view only if it has heard of a later view, has timed out, or is the \
        primary and has restarted
        """,
        because: "Every view change deposes the primary and stops the service.")
    case .primaryServes:
      Rule(
        "primary-serves", "a primary refuses no request until it leaves its view",
        because: "No other replica can take the request.")
    }
  }
}
