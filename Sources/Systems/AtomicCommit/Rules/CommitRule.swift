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
  /// A participant found a branch that only read still holding its locks; it had read these.
  case validated(TransactionID, reads: [AccountVersion])
  /// A coordinator settled what a user is told.
  case answered(Answer, at: JournalPosition)
  /// A coordinator wrote down whom it asks for votes.
  case collected(TransactionID, at: JournalPosition)
  /// A coordinator aborts a transaction that it began in this life.
  case aborted(TransactionID)
  /// A participant refuses additions to these balances.
  case refused(TransactionID, additions: [Amount], balances: [Int64])
  /// What happened to the durable state of a coordinator, or of a participant.
  indirect case decisions(JournalEvent<Decisions>)
  indirect case store(JournalEvent<Store>)
}

/// The rules of atomic commit; AC1 to AC4 are those of Bernstein, Hadzilacos and Goodman, chapter 7.
enum CommitRule: Int, RuleName {
  case sameDecision, finalDecision, unanimous, truthful, durable, locked, resolved, bounded
  case inTurn, oldestFirst, serializable, recovered, justified, precommitted

  var rule: Rule {
    switch self {
    case .sameDecision:
      Rule(
        "same-decision", "all participants of a transaction reach the same decision",
        because:
          """
          This is atomicity. A transfer that commits at one participant and aborts at the other \
          creates or destroys money.
          """)
    case .finalDecision:
      Rule(
        "decisions-are-final", "a participant or coordinator never reverses its decision",
        because: "The decision releases the locks, and other transactions build on the result."
      )
    case .unanimous:
      Rule(
        "commit-needs-every-vote",
        "a transaction commits only if every participant that writes has voted yes",
        because:
          "A participant that has not prepared may still have to abort, and by then the others have committed."
      )
    case .truthful:
      Rule(
        "users-hear-the-truth",
        "an acknowledged operation takes effect exactly once, and one reported as failed never takes effect",
        because:
          """
          A client retries after a timeout or a reported failure. If both attempts commit, the \
          operation is executed twice.
          """)
    case .durable:
      Rule(
        "promises-are-durable",
        "a node makes a vote, a decision or an acknowledgement durable before it sends it",
        because:
          """
          The recipient acts on the message. If the sender has no durable record, it can decide \
          the opposite after a crash.
          """)
    case .locked:
      Rule(
        "locked-until-the-end", "a transaction holds its locks until it commits or aborts",
        because:
          """
          Until the decision it is unknown which balance counts. A transaction that uses the \
          account meanwhile loses an update, or reads a state that never existed.
          """)
    case .resolved:
      Rule(
        "doubts-end", "after the faults heal, every transaction in progress commits or aborts",
        because:
          """
          Two-phase commit may block only while a node is unreachable. A transaction that is \
          never resolved holds its locks for ever.
          """)
    case .bounded:
      Rule(
        "bounded-doubt",
        "an in-doubt transaction blocks others for at most `doubt_bound`, at participants that stayed up",
        because:
          """
          A participant that voted yes can neither commit nor abort without the decision. Its \
          locks block others for as long as the coordinator is down: two-phase commit is a \
          blocking protocol.
          """)
    case .inTurn:
      Rule(
        "messages-in-turn",
        """
        a message is consumed only once, only after the transaction that enqueued it has \
        committed, and in commit order for each account
        """,
        because:
          """
          Each message is money that was debited and not yet credited. Consumed twice, it is paid \
          twice; consumed out of order, a later order overtakes an earlier one.
          """)
    case .oldestFirst:
      Rule(
        "oldest-first",
        "under wound-wait, a transaction loses its locks only to an older transaction",
        because:
          """
          Under wound-wait the oldest transaction always proceeds. If younger ones could take its \
          locks, two transactions could abort each other for ever.
          """)
    case .serializable:
      Rule(
        "serializable", "the dependency graph of the committed transactions has no cycle",
        because:
          """
          Strict two-phase locking promises this across participants. In a cycle, an audit sees \
          a transfer at one account and misses it, or an earlier one, at another.
          """)
    case .recovered:
      Rule(
        "recovers-what-it-wrote",
        """
        a restarted node or a new leader recovers exactly the state that the surviving log records \
        describe
        """,
        because:
          """
          Votes, decisions and results are promises. One that a log rewrite, a snapshot or a \
          decoder drops is broken as soon as another node relies on it.
          """)
    case .justified:
      Rule(
        "abort-has-cause",
        """
        a transaction aborts only after a no vote, a timeout or the loss of its locks under \
        wound-wait, and a participant refuses an update only for lack of funds
        """,
        because: "Aborting everything would satisfy every other safety rule (AC4).")
    case .precommitted:
      Rule(
        "pre-commit-comes-between",
        """
        in three-phase commit, a participant pre-commits only after all have voted yes, and the \
        coordinator commits only after a participant has pre-committed
        """,
        because:
          """
          The termination protocol commits if it finds a pre-committed participant, and aborts if \
          it finds none.
          """)
    }
  }
}
