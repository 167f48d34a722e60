import ProtocolKit

/// A rule of replication among several leaders, and where its decisions are counted.
struct ReplicaRule: Sendable {
  let place: Int
  let declaration: Rule

  private init(_ place: Int, slug: String, states statement: String, because reason: String) {
    self.place = place
    declaration = Rule(slug, statement, because: reason)
  }
}

extension ReplicaRule {
  static let uniqueNames = ReplicaRule(
    0, slug: "unique-names", states: "no two changes have one name",
    because:
      "Replicas tell changes apart by their names: of two with the same one, each replica applies the "
      + "one that comes first, and takes the other for a copy.")
  static let oncePerRequest = ReplicaRule(
    1, slug: "once-per-request",
    states: "a leader makes one change of a request, however often it comes",
    because:
      "A client that gets no answer asks again: if both requests count, it has done twice what it "
      + "wanted to do once.")
  static let causalDelivery = ReplicaRule(
    2, slug: "causal-delivery",
    states: "a replica applies each change once, and after all that its maker knew",
    because:
      "A change means something where its causes are: an answer before its question, or a removal "
      + "before what it removes, does something else there than it did where it was made.")
  static let causesAreEarlier = ReplicaRule(
    3, slug: "causes-are-earlier", states: "a change has a later time than all that its maker knew",
    because:
      "The latest write survives: if what somebody writes after reading has an earlier time than what "
      + "was read, it is thrown away, and its writer was told that all is well.")
  static let equalContents = ReplicaRule(
    4, slug: "strong-eventual-consistency",
    states: "replicas that know the same changes of a key hold the same",
    because:
      "Nothing else ever brings replicas together: two that have seen all changes and differ will "
      + "differ for ever.")
  static let concurrentSiblings = ReplicaRule(
    5, slug: "concurrent-siblings",
    states: "no sibling was written by somebody who had seen another",
    because:
      "Siblings are there for somebody to decide between: one that replaced the other has decided "
      + "already, and asking again brings back what was done away with.")
  static let lastingKnowledge = ReplicaRule(
    6, slug: "lasting-knowledge",
    states: "a replica still knows after a restart what it told others",
    because:
      "Others rely on what they were told: a leader that forgets a change gives its name to another "
      + "one, and a client sees what it has read disappear.")
  static let allArrives = ReplicaRule(
    7, slug: "all-arrives",
    states: "once the faults have ended, all replicas come to know the same changes",
    because: "Replication is asynchronous, but it must end: what never arrives is lost.")
  static let definedContents = ReplicaRule(
    8, slug: "defined-contents",
    states: "in the end each key holds what follows from the changes by definition",
    because:
      "Replicas can agree and still be wrong together: a counter must be the sum of what was counted, a "
      + "set must hold what nobody saw and removed.")

  /// All of them, in the order in which reports list them.
  static let all = [
    uniqueNames, oncePerRequest, causalDelivery, causesAreEarlier, equalContents,
    concurrentSiblings, lastingKnowledge, allArrives, definedContents,
  ]
}
