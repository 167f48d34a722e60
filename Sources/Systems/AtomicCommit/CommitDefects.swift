import ProtocolKit

/// Known bugs of atomic commit, as switches.
struct CommitDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// The coordinator tells participants and users of a commitment before it is on the disk.
  ///
  /// Gray, *Notes on Data Base Operating Systems* (1978): the record is the commit point.
  static let decisionNotLogged = CommitDefects(rawValue: 1 << 0)

  /// A participant that starts again rolls back what it had promised.
  ///
  /// MySQL before 5.7.7 lost prepared XA transactions when their connection or the server ended.
  static let forgottenPrepare = CommitDefects(rawValue: 1 << 1)

  /// A participant that has voted aborts on its own when it has waited long enough.
  ///
  /// The program `2pc_timeout` that Molly breaks; Alvaro and others, *Lineage-driven Fault Injection* (2015).
  static let unilateralAbort = CommitDefects(rawValue: 1 << 2)

  /// The coordinator forgets a commitment when the first participant has acknowledged it.
  ///
  /// Presumed abort then tells the others that it was aborted; CockroachDB issue 37866 is a relative.
  static let forgottenEarly = CommitDefects(rawValue: 1 << 3)

  /// Who asks again because no answer came is told that the operation failed.
  ///
  /// Kingsbury on PostgreSQL's commit protocol, 2013: an answer that is lost says nothing.
  static let timeoutIsFailure = CommitDefects(rawValue: 1 << 4)

  /// Participants release locks with their vote instead of with the decision.
  ///
  /// Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems* (1987).
  static let earlyRelease = CommitDefects(rawValue: 1 << 5)

  /// The coordinator asks for votes without having written down whom, and presumes commitment.
  ///
  /// Mohan, Lindsay and Obermarck (1986): the collecting record is what presumed commit costs.
  static let collectingNotLogged = CommitDefects(rawValue: 1 << 6)

  /// A participant that decides alone does not look whether it has done an operation already.
  ///
  /// A lost answer to a commit in one phase is what Kingsbury's PostgreSQL test of 2013 turned on.
  static let doneAgain = CommitDefects(rawValue: 1 << 7)

  /// The queue gives out a message as soon as it has voted, and the order about it may still abort.
  ///
  /// The second of two writes that are not one transaction: Bernstein, Hsu and Mann, *Implementing Recoverable
  /// Requests Using Queues* (1990), put both into one for that.
  static let messageBeforeOrder = CommitDefects(rawValue: 1 << 8)

  /// The queue forgets a message as soon as a consumer has taken it, whatever becomes of the effect.
  ///
  /// Kafka's `enable.auto.commit`: a consumer that dies after the commit and before its work has lost the message.
  static let takenBeforeEffect = CommitDefects(rawValue: 1 << 9)

  /// A new leader of a group of participants does not lock what those in doubt have touched.
  ///
  /// Corbett and others, *Spanner* (2012), section 4: the lock table is at the leader, and what was prepared is in the
  /// log of the group.
  static let locksNotRebuilt = CommitDefects(rawValue: 1 << 10)

  /// A participant that decides alone takes its answer from a cache that has already evicted the outcome.
  ///
  /// Found in this implementation by a swarm with a small `memory`.
  static let outcomeEvicted: CommitDefects = CommitDefects(rawValue: 1 << 11)

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: CommitDefects)] = [
    ("tpc-coord-decision-not-logged", .decisionNotLogged),
    ("tpc-participant-forgets-prepare", .forgottenPrepare),
    ("tpc-unilateral-abort", .unilateralAbort),
    ("tpc-presumed-abort-early-forget", .forgottenEarly),
    ("tpc-ambiguous-as-failed", .timeoutIsFailure),
    ("tpc-early-lock-release", .earlyRelease),
    ("tpc-presumed-commit-not-collected", .collectingNotLogged),
    ("tpc-one-phase-done-again", .doneAgain),
    ("tpc-message-before-order", .messageBeforeOrder),
    ("tpc-message-taken-before-effect", .takenBeforeEffect),
    ("tpc-locks-lost-on-leader-change", .locksNotRebuilt),
    ("tpc-one-phase-outcome-evicted", .outcomeEvicted),
  ]
}
