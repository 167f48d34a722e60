import ProtocolKit

/// The rules of replication among several leaders.
enum ReplicaRule: Int, RuleName {
  case uniqueNames, oncePerRequest, causalDelivery, causesAreEarlier, equalContents
  case concurrentSiblings, lastingKnowledge, allArrives, definedContents
  case saidIsDurable, recoversAll, tokenIsHonoured, answerStands, requestTakesEffect

  var rule: Rule {
    switch self {
    case .uniqueNames:
      Rule(
        "unique-names", "no two changes have the same ID",
        because:
          """
          Replicas identify a change by its dot, an actor and a counter. Of two changes with one \
          dot, each replica applies the first to arrive and drops the other as a duplicate.
          """)
    case .oncePerRequest:
      Rule(
        "once-per-request", "a leader executes a request once, however often it is retried",
        because:
          "A client that gets no reply retries. Without deduplication, one increment counts twice.")
    case .causalDelivery:
      Rule(
        "causal-delivery",
        "a replica applies each change exactly once, after its causal dependencies",
        because:
          """
          Operations are neither idempotent nor all commutative. Applied twice, or before a \
          change that they depend on, they have another effect than at their origin.
          """)
    case .causesAreEarlier:
      Rule(
        "causes-are-earlier",
        "a change has a higher timestamp than every change that its leader had applied",
        because:
          """
          Under last-write-wins, a write with a lower timestamp than the value that it overwrites \
          is discarded, although its client got an acknowledgement.
          """)
    case .equalContents:
      Rule(
        "strong-eventual-consistency",
        "replicas that applied the same changes to a key hold the same value",
        because:
          """
          Replicas converge only by applying the same changes. Two that have applied them all and \
          still differ will differ for ever.
          """)
    case .concurrentSiblings:
      Rule(
        "concurrent-siblings",
        "a replica keeps two values of a key as siblings only if they were written concurrently",
        because:
          """
          A write that had seen a sibling has already resolved that conflict. Keeping both brings \
          back overwritten data.
          """)
    case .lastingKnowledge:
      Rule(
        "lasting-knowledge",
        "a replica that restarts still has every change that it had sent to a peer or shown to a client",
        because:
          """
          A leader that forgets a change reuses its ID for another, and a client sees data that \
          it has read disappear.
          """)
    case .allArrives:
      Rule(
        "all-arrives", "after the faults heal, every change reaches every replica",
        because:
          "Replication is asynchronous, but it must complete: a change that never arrives is lost.")
    case .definedContents:
      Rule(
        "defined-contents",
        """
        at the end of a run, each key holds the correct merge of all its changes, such as the sum \
        of a counter's increments
        """,
        because:
          """
          Replicas can converge on a wrong value. A counter must equal the sum of its increments, \
          and a set must hold every add that no remove observed.
          """)
    case .saidIsDurable:
      Rule(
        "said-is-durable",
        "a replica sends a change to a peer, or shows it to a client, only once the change is on its disk",
        because:
          """
          A power loss would take back a change that others have applied or a client has read.
          """)
    case .recoversAll:
      Rule(
        "recovers-what-it-had",
        """
        a restarted replica recovers every change and every reply to a client that it had written \
        to its journal
        """,
        because:
          """
          A replica that forgets an answer executes the retry anew, and one that forgets a change \
          shows older data than before.
          """)
    case .tokenIsHonoured:
      Rule(
        "token-is-honoured",
        """
        a replica answers only once it has every change in the client's session token, and returns \
        a token that covers every change that it has applied
        """,
        because:
          """
          Session guarantees hold at another replica only if that waits for every change that the \
          client has seen.
          """)
    case .answerStands:
      Rule(
        "answer-stands",
        """
        a write is acknowledged if and only if it was executed, and every retry at that replica \
        gets the same answer
        """,
        because:
          """
          A client acts on the first answer that reaches it, whichever attempt it belongs to.
          """)
    case .requestTakesEffect:
      Rule(
        "request-takes-effect",
        """
        at the replica that executes it, a request has the result and the effect that it would \
        have in an unreplicated database
        """,
        because:
          """
          Replicas also converge on a change that is not what the client asked for, and on a \
          refusal without cause.
          """)
    }
  }
}
