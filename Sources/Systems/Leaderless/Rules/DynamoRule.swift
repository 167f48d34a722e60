import ProtocolKit

/// The rules of a leaderless database.
enum DynamoRule: Int, RuleName {
  case acknowledgedIsKept, replacedBySuccessor, siblingsAreConcurrent, noResurrection
  case replicasAgree, hintsDrain, agreedInOrder, promisesAreKept

  var rule: Rule {
    switch self {
    case .acknowledgedIsKept:
      Rule(
        "acknowledged-is-kept", "an acknowledged write is on as many disks as was asked for",
        because:
          "A user who is told that a write is done may rely on W replicas to have it, or something newer, and "
          + "on more or fewer if the write said so: only then must a read quorum meet it.")
    case .replacedBySuccessor:
      Rule(
        "replaced-by-successor", "a version makes room only for one that comes after it",
        because:
          "What a replica holds may go when somebody who had seen it wrote something else, or where the "
          + "last write wins, when something later came. Anything else is a lost write.")
    case .siblingsAreConcurrent:
      Rule(
        "siblings-are-concurrent", "no sibling was replaced by another one",
        because:
          "Siblings are versions whose writers did not know of each other. One that the other's writer had "
          + "seen is no conflict: whoever reads both gets old things back, and such siblings pile up."
      )
    case .noResurrection:
      Rule(
        "no-resurrection", "what was deleted does not come back after the deletion is forgotten",
        because:
          "A replica that has forgotten a deletion cannot tell what it had deleted from something new. So "
          + "no copy may be left anywhere when the deletion is forgotten.")
    case .replicasAgree:
      Rule(
        "replicas-agree", "replicas hold the same in the end",
        because:
          "Once nothing is written and everybody reaches everybody, comparing notes must make all "
          + "replicas of a key equal: that is what eventual consistency means.")
    case .hintsDrain:
      Rule(
        "hints-drain", "stand-ins give back what they keep",
        because:
          "What a stand-in keeps for a replica is missing there. Once they reach each other it must go "
          + "where it belongs.")
    case .agreedInOrder:
      Rule(
        "agreed-in-order", "what replicas agree on comes after all that was agreed on before",
        because:
          "Each ballot goes on from where the last one ended. Whoever goes on from anything else undoes what "
          + "was done, or brings to light what users were told had not happened.")
    case .promisesAreKept:
      Rule(
        "promises-are-kept", "a replica remembers which ballots it promised",
        because:
          "Whoever has forgotten a promise accepts what others have long passed over. Neither a restart, nor a "
          + "snapshot, nor a commit is a reason to forget.")
    }
  }
}
