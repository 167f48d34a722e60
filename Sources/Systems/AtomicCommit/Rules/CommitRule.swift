import Determinism
import ProtocolKit

/// What coordinator and participants tell rules.
enum CommitObservation: Sendable {
  /// A participant wrote down that it can commit.
  case prepared(TransactionID, at: JournalPosition)
  /// A participant wrote down that everybody voted yes.
  case ready(TransactionID, at: JournalPosition)
  /// The node that decides wrote down that a transaction is committed.
  case decided(Commitment, at: JournalPosition)
  /// A participant carried out a decision.
  case ended(TransactionID, Decision, at: JournalPosition)
  /// Transactions have waited so long for one whose participant asks in vain what became of it.
  case blocked([TransactionID], by: TransactionID, for: Nanoseconds)
  /// A coordinator has no participant left to tell of a commitment.
  case settled(TransactionID)
  /// A transaction lost its locks to another one.
  case gaveWay(TransactionID, to: TransactionID)
  /// These have locked at a participant what they touch, and no other transaction has.
  case locked([(transaction: TransactionID, work: Work)])
  /// A coordinator settled what a user is told.
  case answered(Answer, at: JournalPosition)
}

/// The rules of atomic commit; AC1 to AC4 are those of Bernstein, Hadzilacos and Goodman, chapter 7.
enum CommitRule: Int, RuleName {
  case sameDecision, finalDecision, unanimous, truthful, durable, locked, resolved, bounded
  case inTurn, oldestFirst

  var rule: Rule {
    switch self {
    case .sameDecision:
      Rule(
        "same-decision", "all who take part in a transaction come to the same decision",
        because:
          "A transfer that is committed at one participant and aborted at the other takes money from one "
          + "account and gives it to nobody. This is what atomic commit is for.")
    case .finalDecision:
      Rule(
        "decisions-are-final", "a participant that has decided does not decide otherwise later",
        because:
          "With the decision locks are released and others build on what they see: there is no way back."
      )
    case .unanimous:
      Rule(
        "commit-needs-every-vote",
        "a transaction commits only if all who change something voted yes",
        because:
          "A participant that did not promise may be unable to commit, and by then the others have done so."
      )
    case .truthful:
      Rule(
        "users-hear-the-truth",
        "an operation has its effect once if its user was told so, and never if not",
        because:
          "A user who hears of a failure does it again. If the first attempt counts after all, it is done "
          + "twice.")
    case .durable:
      Rule(
        "promises-are-durable",
        "what a vote, a decision or an acknowledgement says is on its sender's disk",
        because:
          "Everybody acts on what was promised. Who can forget a promise by losing power has promised nothing."
      )
    case .locked:
      Rule(
        "locked-until-the-end", "what a transaction touched stays locked until it has ended",
        because:
          "Before the decision nobody knows which balance counts: whoever computes with the old one overwrites "
          + "the new one, and whoever shows it shows a state that never was.")
    case .resolved:
      Rule(
        "doubts-end", "with everyone up and connected, every transaction under way ends",
        because:
          "Blocking is the price of two-phase commit only while somebody is away. Locks of a transaction that "
          + "nobody will ever end are lost for good.")
    case .bounded:
      Rule(
        "bounded-doubt",
        "nobody waits longer than `doubt_bound` for a transaction in doubt, where nobody was away",
        because:
          "A participant that voted yes may neither commit nor abort before it hears the decision. Whoever "
          + "needs its locks waits as long as the coordinator is away: two-phase commit blocks.")
    case .inTurn:
      Rule(
        "messages-in-turn",
        "a message can be taken once, when its order is committed, and the oldest for an account first",
        because:
          "Every message stands for money that one account has paid and another one has not got yet. Taken twice it "
          + "is paid out twice; out of turn, a later order overtakes an earlier one.")
    case .oldestFirst:
      Rule(
        "oldest-first", "a transaction gives way only to older ones",
        because:
          "Then the oldest always gets through, and everybody is the oldest at some time. If younger ones could take "
          + "its locks, two transactions could take them from each other for ever.")
    }
  }
}
