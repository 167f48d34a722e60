import ProtocolKit

/// The rules of ledgers.
enum LedgerRule: Int, RuleName {
  case complete, final, kept, answers, recovers, versions, entries, stages, finishes

  var rule: Rule {
    switch self {
    case .complete:
      Rule(
        "closed-with-all", "a closed ledger has every entry that was ever confirmed",
        because: """
          Recovery may close a ledger only before an entry that can never reach its ack quorum: \
          enough bookies must be fenced and truly lack it. Otherwise an acknowledged write is \
          lost.
          """)
    case .final:
      Rule(
        "closed-for-ever", "a closed ledger never changes",
        because: """
          Readers move on to the next ledger at its last entry. If that changes later, two \
          readers see different logs.
          """)
    case .kept:
      Rule(
        "kept-by-enough",
        "a confirmed or recovered entry was stored by an ack quorum of its ensemble",
        because: """
          Recovery and readers ask only the ensemble in the metadata. An entry that too few of \
          those bookies have can be missed, or lost with one disk.
          """)
    case .answers:
      Rule(
        "answers-from-disk",
        """
        bookies and the metadata store answer every request, and each answer agrees with what \
        they have synced to disk
        """,
        because: """
          Clients count answers towards quorums. An acknowledgement, a fence or a version that a \
          power loss takes back, or a denial of what is stored, makes two quorums disagree.
          """)
    case .recovers:
      Rule(
        "recovers-its-journal",
        "a bookie or the metadata store restarts with exactly the state that is recorded on its disk",
        because: """
          A forgotten entry is denied to a recovery, and a forgotten fence lets the old writer \
          confirm entries behind the end of the ledger.
          """)
    case .versions:
      Rule(
        "metadata-in-sequence",
        """
        a ledger's metadata changes only by compare-and-set, and its state only moves forward: \
        open, in recovery, closed
        """,
        because: """
          Recovery relies on the ensembles that it has read, and offsets in the log on the ends of \
          all earlier ledgers. Neither may change afterwards.
          """)
    case .entries:
      Rule(
        "entries-in-sequence",
        "a writer numbers and confirms entries in order, and readers ask only for confirmed ones",
        because: """
          Recovery and readers trust the last add confirmed that an entry carries. An entry beyond \
          it may still be left out of the ledger.
          """)
    case .stages:
      Rule(
        "recovery-in-stages",
        """
        a recovery marks the ledger as in recovery, fences its bookies, reads its last entries \
        and closes it, and starts each step only when enough servers have completed the previous \
        one
        """,
        because: """
          Only write_quorum - ack_quorum + 1 bookies intersect every ack quorum. With fewer fences \
          or denials, the old writer can confirm an entry that the recovery leaves out.
          """)
    case .finishes:
      Rule(
        "clients-finish",
        """
        a writer abandons a ledger only if another writer has taken it over, and no client hangs \
        after the faults heal
        """,
        because: """
          Other writers take the log over and hide a client that hangs or gives up, while its own \
          user waits for ever.
          """)
    }
  }
}
