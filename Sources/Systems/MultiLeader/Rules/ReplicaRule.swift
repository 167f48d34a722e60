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
        "concurrent-siblings", "siblings are concurrent writes",
        because:
          """
          A write that had seen a sibling has already resolved that conflict. Keeping both brings \
          back overwritten data.
          """)
    case .lastingKnowledge:
      Rule(
        "lasting-knowledge", "a change that a replica has sent or shown survives its restart",
        because:
          """
          A leader that forgets a change reuses its ID for another, and a client sees data that \
          it has read disappear.
          """)
    case .allArrives:
      Rule(
        "all-arrives", "after the heal, every change reaches every replica",
        because:
          "Replication is asynchronous, but it must complete: a change that never arrives is lost.")
    case .definedContents:
      Rule(
        "defined-contents", "in the end each key holds the value that its changes define",
        because:
          """
          Replicas can converge on a wrong value. A counter must equal the sum of its increments, \
          and a set must hold every add that no remove observed.
          """)
    case .saidIsDurable:
      Rule(
        "said-is-durable", "a replica sends or shows only changes that are on its disk",
        because:
          """
          A power loss would take back a change that others have applied or a client has read.
          """)
    case .recoversAll:
      Rule(
        "recovers-what-it-had", "a replica restarts with the changes and answers of its journal",
        because:
          """
          A replica that forgets an answer executes the retry anew, and one that forgets a change \
          shows older data than before.
          """)
    case .tokenIsHonoured:
      Rule(
        "token-is-honoured", "an answer covers the client's token and names all that it rests on",
        because:
          """
          Session guarantees hold at another replica only if that waits for every change that the \
          client has seen.
          """)
    case .answerStands:
      Rule(
        "answer-stands", "a request is acknowledged exactly if it made a change, on every retry",
        because:
          """
          A client acts on the first answer that reaches it, whichever attempt it belongs to.
          """)
    case .requestTakesEffect:
      Rule(
        "request-takes-effect", "at its replica a request does what it would do on a single copy",
        because:
          """
          Replicas also converge on a change that is not what the client asked for, and on a \
          refusal without cause.
          """)
    }
  }
}
