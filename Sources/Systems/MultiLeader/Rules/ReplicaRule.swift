import ProtocolKit

/// The rules of replication among several leaders.
enum ReplicaRule: Int, RuleName {
  case uniqueNames, oncePerRequest, causalDelivery, causesAreEarlier, equalContents
  case concurrentSiblings, lastingKnowledge, allArrives, definedContents

  var rule: Rule {
    switch self {
    case .uniqueNames:
      Rule(
        "unique-names", "no two changes have one name",
        because:
          "Replicas tell changes apart by their names: of two with the same one, each replica applies the "
          + "one that comes first, and takes the other for a copy.")
    case .oncePerRequest:
      Rule(
        "once-per-request",
        "a leader makes one change of a request, however often it comes",
        because:
          "A client that gets no answer asks again: if both requests count, it has done twice what it "
          + "wanted to do once.")
    case .causalDelivery:
      Rule(
        "causal-delivery",
        "a replica applies each change once, and after all that its maker knew",
        because:
          "A change means something where its causes are: an answer before its question, or a removal "
          + "before what it removes, does something else there than it did where it was made.")
    case .causesAreEarlier:
      Rule(
        "causes-are-earlier", "a change has a later time than all that its maker knew",
        because:
          "The latest write survives: if what somebody writes after reading has an earlier time than what "
          + "was read, it is thrown away, and its writer was told that all is well.")
    case .equalContents:
      Rule(
        "strong-eventual-consistency",
        "replicas that know the same changes of a key hold the same",
        because:
          "Nothing else ever brings replicas together: two that have seen all changes and differ will "
          + "differ for ever.")
    case .concurrentSiblings:
      Rule(
        "concurrent-siblings",
        "no sibling was written by somebody who had seen another",
        because:
          "Siblings are there for somebody to decide between: one that replaced the other has decided "
          + "already, and asking again brings back what was done away with.")
    case .lastingKnowledge:
      Rule(
        "lasting-knowledge",
        "a replica still knows after a restart what it told others",
        because:
          "Others rely on what they were told: a leader that forgets a change gives its name to another "
          + "one, and a client sees what it has read disappear.")
    case .allArrives:
      Rule(
        "all-arrives",
        "once the faults have ended, all replicas come to know the same changes",
        because: "Replication is asynchronous, but it must end: what never arrives is lost.")
    case .definedContents:
      Rule(
        "defined-contents",
        "in the end each key holds what follows from the changes by definition",
        because:
          "Replicas can agree and still be wrong together: a counter must be the sum of what was counted, a "
          + "set must hold what nobody saw and removed.")
    }
  }
}
