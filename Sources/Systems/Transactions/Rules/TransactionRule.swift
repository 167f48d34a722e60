import ProtocolKit

/// What a transactional store owes under every concurrency control; isolation is judged on the history.
enum TransactionRule: Int, RuleName {
  case statementsRunOnce, readsMatchCommits, snapshotsAreFresh, commitsAreDurable, outcomeStands
  case abortHasCause, waitHasCause, deadlocksAreDetected, idleTransactionsEnd
  case vacuumCatchesUp, replicaCatchesUp, oneWriterPerRow

  var rule: Rule {
    switch self {
    case .statementsRunOnce:
      Rule(
        "statements-run-once",
        "a transaction's statements run once each, in order, with no restart of the server between them",
        because:
          "After a repeated statement or a restart, its writes rest on another snapshot, or on locks that are gone."
      )
    case .readsMatchCommits:
      Rule(
        "reads-match-commits",
        "a statement sees exactly the commits in its snapshot and the earlier writes of its own transaction",
        because:
          "Another result means that a version was lost, vacuumed too early, or visible before its commit."
      )
    case .snapshotsAreFresh:
      Rule(
        "snapshots-are-fresh",
        "a snapshot of the primary has every commit acknowledged before its transaction began",
        because: "A client that is told of a commit must be able to read it.")
    case .commitsAreDurable:
      Rule(
        "commits-are-durable", "a commit is on disk before it is acknowledged, read or replicated",
        because: "A power loss would undo what a client or a replica already relies on.")
    case .outcomeStands:
      Rule(
        "outcome-stands", "a transaction reported as committed or aborted has that outcome",
        because: "A client retries an aborted transaction, so a wrong answer doubles or loses it.")
    case .abortHasCause:
      Rule(
        "abort-has-cause",
        """
        a transaction is aborted for a conflict or a timeout only if that conflict or timeout \
        really occurred
        """,
        because: "A store that aborts at will satisfies every isolation level.")
    case .waitHasCause:
      Rule(
        "wait-has-cause", "a statement waits only while another transaction conflicts with it",
        because: "A leaked lock blocks a row for good, and MVCC promises that reads never wait.")
    case .deadlocksAreDetected:
      Rule(
        "deadlocks-are-detected", "no transactions wait for each other in a cycle",
        because: "They would hold their locks until a client gives up.")
    case .idleTransactionsEnd:
      Rule(
        "idle-transactions-end", "a transaction that is idle past the timeout is aborted",
        because: "A client that has crashed would hold its locks and its snapshot forever.")
    case .vacuumCatchesUp:
      Rule(
        "vacuum-catches-up",
        "with no transaction open, vacuum leaves no old version or SIREAD lock",
        because: "Whatever vacuum leaves behind makes memory grow with every commit.")
    case .replicaCatchesUp:
      Rule(
        "replica-catches-up",
        "by the end of a run, every replica has all commits that were made before the faults healed",
        because: "A replica that stops following serves ever older data.")
    case .oneWriterPerRow:
      Rule(
        "one-writer-per-row",
        "where writes take row locks, no two open transactions have written the same row",
        because: "A write lock that ends before its transaction lets one update overwrite another.")
    }
  }
}
