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
        "election-quorum", "a leader was granted votes by a quorum of its configuration",
        because: "Two sets of voters that are no quorums need not meet, so both can elect.")
    case .undisturbedLeader:
      Rule(
        "undisturbed-leader",
        "while a server leads, another starts an election only after pre-votes or a transfer",
        because: "A server that cannot win would raise the term and depose a working leader.")
    case .termAdoption:
      Rule(
        "term-adoption", "a server takes up a later term from a leader's message or any reply",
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
        "for an election timeout after a leader's message a server joins no election, restarted or not",
        because: "The leader serves reads on the strength of that promise.")
    case .leaseForfeit:
      Rule(
        "lease-forfeit", "a leader that has sent TimeoutNow answers no read under its lease",
        because: "Its successor's voters are released from the promise on which the lease rests.")
    case .deadServerCleanup:
      Rule(
        "dead-server-cleanup", "only a silent voter is demoted, and min_quorum voters remain",
        because:
          "A cluster that has shrunk around partitioned servers does not survive one real failure.")
    case .freshReads:
      Rule(
        "fresh-reads", "a read sees every commit and every election that preceded its request",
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
        "a leader changes the configuration by one safe step, after the last one and its no-op commit",
        because: """
          Only the quorums of consecutive configurations meet. Two changes from one \
          configuration, by leaders of different terms, can have disjoint quorums.
          """)
    case .configurationProgress:
      Rule(
        "configuration-progress",
        "after the heal every scripted change commits, unless it promotes a server that is down",
        because:
          "A change that stalls leaves the cluster with fewer voters than its operator counts on.")
    }
  }
}
