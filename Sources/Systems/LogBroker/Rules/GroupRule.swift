import ProtocolKit

/// The rules of consumers and their groups.
enum GroupRule: Int, RuleName {
  case oneOwner, grows, givenUpFirst, byOwner, forwards, leftBehind, effectOnce, settled
  case commitStored, resumes, gapsReported, committedInput, catchesUp

  var rule: Rule {
    switch self {
    case .oneOwner:
      Rule(
        "partition-has-one-owner", "no generation assigns a partition to two members",
        because: "Two owners process every record twice and overwrite each other's offset commits.")
    case .grows:
      Rule(
        "generations-grow", "the generation number of a group only grows",
        because: """
          The coordinator fences zombie consumers by generation. If a number is reused, a \
          member of the old generation passes for a current one.
          """)
    case .givenUpFirst:
      Rule(
        "given-up-before-taken-over", "no two live members consume the same partition",
        because: """
          Nothing fences a consumer's side effects outside the log. Until it has revoked a \
          partition, it processes the same records as the next owner.
          """)
    case .byOwner:
      Rule(
        "commit-by-owner",
        "offsets are committed by the owner of the partition in the current generation",
        because:
          "An expelled consumer, or one whose partition was revoked, commits an old offset: if that is stored, "
          + "the next owner begins too early and repeats, or too late and skips.")
    case .forwards:
      Rule(
        "group-offsets-advance",
        "a committed offset never goes back while the log keeps its records",
        because:
          "The next owner resumes at the committed offset, and processes everything after it again."
      )
    case .leftBehind:
      Rule(
        "no-record-left-behind",
        "a partition's new owner resumes at or before the first unprocessed record",
        because: """
          The committed offset is all that the next owner knows. An offset committed past an \
          unprocessed record loses that record for good.
          """)
    case .effectOnce:
      Rule(
        "record-takes-effect-once",
        "no record takes effect twice, if the consumers and the sink are configured to prevent that",
        because: """
          Delivery is at least once: consumers retry, and replay from the committed offset. \
          Exactly-once processing needs a lasting idempotency key, or the offset stored \
          atomically with the effect.
          """)
    case .settled:
      Rule(
        "group-settles",
        "after the faults heal, the group stops rebalancing and every partition has an owner",
        because:
          "Consumers pause during a rebalance. A group that keeps rebalancing makes no progress.")
    case .commitStored:
      Rule(
        "commit-is-stored",
        "every acknowledged offset commit is stored in the group's log, even one that moves the offset back",
        because:
          "An application commits a lower offset in order to replay. If the coordinator acknowledges and "
          + "drops it, the next owner skips the replay.")
    case .resumes:
      Rule(
        "resumes-at-last-commit",
        """
        a partition's new owner is given the last committed offset, and is told that there is \
        none only if the group has none
        """,
        because:
          "A higher offset skips records, a lower one repeats them, and none at all triggers the reset "
          + "policy.")
    case .gapsReported:
      Rule(
        "gaps-are-reported",
        """
        without an offset reset policy, a consumer skips records only if they were deleted and \
        the application got an error about them
        """,
        because:
          "An application chooses reset: \"none\" to learn when retention has overtaken it, so that it "
          + "can rebuild its state instead of going on with a hole.")
    case .committedInput:
      Rule(
        "only-committed-input", "only records of committed transactions take effect",
        because:
          "An upstream stage aborts and retries. A stage that processes the aborted attempt has an effect "
          + "that should not exist, and exactly-once ends there.")
    case .catchesUp:
      Rule(
        "auto-commit-catches-up",
        "after the faults heal, auto-commit advances the committed offsets past every poll made until then",
        because:
          "The application never commits by itself. If auto-commit stops, each rebalance replays more."
      )
    }
  }
}
