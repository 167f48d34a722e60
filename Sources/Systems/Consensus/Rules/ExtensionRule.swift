import ProtocolKit

/// The rules of Raft's extensions.
enum ExtensionRule: Int, RuleName {
  case electionQuorum, undisturbedLeader, freshReads, configurationInForce, configurationChange
  case configurationProgress, termAdoption, checkQuorum, leasePromise, deadServerCleanup
  case leaseForfeit

  var rule: Rule {
    switch self {
    case .electionQuorum:
      Rule(
        "election-quorum",
        "a server becomes leader only with the votes of a quorum of its cluster configuration",
        because: "Two sets of voters that are no quorums need not meet, so both can elect.")
    case .undisturbedLeader:
      Rule(
        "undisturbed-leader",
        """
        while there is a leader, another server starts an election only if a quorum has granted \
        it pre-votes, or leadership is being transferred to it
        """,
        because: "A server that cannot win would raise the term and depose a working leader.")
    case .termAdoption:
      Rule(
        "term-adoption",
        "a server adopts any higher term that it sees in a leader's message or in a reply",
        because:
          "A server that stays behind is refused for its term, though only it may be electable.")
    case .checkQuorum:
      Rule(
        "check-quorum",
        "a leader steps down when, and only when, no quorum has replied for two election timeouts",
        because: "The heartbeats of a leader that hears nothing keep the others from electing one.")
    case .leasePromise:
      Rule(
        "lease-promise",
        """
        with lease reads, a server that has heard from a leader ignores vote requests for one \
        election timeout, even if it restarts; a leadership transfer is the exception
        """,
        because: "The leader serves reads on the strength of that promise.")
    case .leaseForfeit:
      Rule(
        "lease-forfeit",
        """
        a leader stops answering reads from its lease once it has told a successor to start an \
        election (the TimeoutNow message of a leadership transfer)
        """,
        because: "Its successor's voters are released from the promise on which the lease rests.")
    case .deadServerCleanup:
      Rule(
        "dead-server-cleanup",
        """
        dead server cleanup demotes only a voter that has been silent for longer than the \
        threshold, and leaves at least min_quorum voters
        """,
        because:
          "A cluster that has shrunk around partitioned servers does not survive one real failure.")
    case .freshReads:
      Rule(
        "fresh-reads",
        """
        a read sees every entry that was committed before the read was sent, and is not answered \
        by a leader that had already been replaced by then
        """,
        because: """
          A read index or a lease stands for a quorum's word that nobody else leads. Otherwise \
          the read can miss an acknowledged write.
          """)
    case .configurationInForce:
      Rule(
        "configuration-in-force", "a server uses the latest configuration in its log or snapshot",
        because: "A server with another configuration counts quorums that need not meet the others."
      )
    case .configurationChange:
      Rule(
        "configuration-change",
        """
        a leader changes at most one voter at a time unless it uses joint consensus, and \
        promotes only learners that have caught up; it first waits until the previous change and \
        an entry of its own term have committed
        """,
        because: """
          Only the quorums of consecutive configurations meet. Two changes from one \
          configuration, by leaders of different terms, can have disjoint quorums.
          """)
    case .configurationProgress:
      Rule(
        "configuration-progress",
        """
        after the faults heal, every scripted membership change commits, unless it promotes a \
        server that is down
        """,
        because:
          "A change that stalls leaves the cluster with fewer voters than its operator counts on.")
    }
  }
}
