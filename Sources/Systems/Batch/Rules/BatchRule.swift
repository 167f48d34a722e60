import ProtocolKit

/// What the scheduler and the executors promise about tasks and blocks.
enum TaskRule: Int, RuleName {
  case uniqueAttempts, barrier, halt, wholeInput, blockIntact, blockDurable, replicated
  case oneAttempt, fetchTimeout

  var rule: Rule {
    switch self {
    case .uniqueAttempts:
      Rule(
        "batch-unique-attempts",
        "no two attempts have the same ID, and an attempt finishes at most once",
        because: "Blocks are named after attempts. Two with one name cannot be told apart.")
    case .barrier:
      Rule(
        "batch-barrier",
        "a task starts only with the output of exactly one finished attempt of each task that it depends on",
        because:
          "A stage or superstep that starts early misses rows or messages, and no task fails."
      )
    case .halt:
      Rule(
        "batch-halt", "a graph job halts after the first superstep that sends no message",
        because: "A message in flight can still shorten a path.")
    case .wholeInput:
      Rule(
        "batch-whole-input", "a task reads as many rows as its input buckets hold",
        because: "A fetch that is skipped or counted twice changes the result silently.")
    case .blockIntact:
      Rule(
        "batch-block-intact",
        "an executor serves a bucket with exactly the rows that the attempt computed for it",
        because: "Readers take any replica, before or after a restart.")
    case .blockDurable:
      Rule(
        "batch-block-durable",
        """
        until its job ends, a replica of a block that an executor has reported survives that \
        executor's restart
        """,
        because: "The scheduler counts reported replicas when it chooses an output.")
    case .replicated:
      Rule(
        "batch-replicated",
        "a block in the block store is used only after as many executors as batch.replication have reported it",
        because:
          "With too few replicas, one failure undoes a stage that was materialized to outlast it.")
    case .fetchTimeout:
      Rule(
        "batch-fetch-timeout",
        """
        an attempt that cannot fetch its input fails at the first heartbeat after fetch_timeout, \
        and no earlier
        """,
        because: "The scheduler recomputes a dead executor's block only once its readers fail.")
    case .oneAttempt:
      Rule(
        "batch-one-attempt",
        "a job's output uses only one attempt of each task that is indeterminate or in the last stage",
        because:
          "Two files of one task repeat rows. Two versions of a shuffle repeat and lose them.")
    }
  }
}

/// What the scheduler owes for the reports that it has received.
enum SchedulerRule: Int, RuleName {
  case failureDetection, placement, reReplicated, rerunWithCause, noZombieInput

  var rule: Rule {
    switch self {
    case .failureDetection:
      Rule(
        "batch-failure-detection",
        """
        the scheduler declares an executor lost at its first check after executor_timeout of \
        silence, and no earlier
        """,
        because: "An early expiry discards good work, and a late one stalls the job.")
    case .placement:
      Rule(
        "batch-placement",
        "the scheduler starts an attempt only in a free slot of a live executor, and never while in safe mode",
        because: "In safe mode a block may only seem lost. Slots bound an executor's load.")
    case .reReplicated:
      Rule(
        "batch-re-replicated",
        """
        while a job runs, the scheduler requests new copies of every under-replicated block that \
        its tasks read
        """,
        because:
          "If lost replicas are not replaced, failures add up until a materialized block is lost.")
    case .noZombieInput:
      Rule(
        "batch-no-zombie-input",
        "no task reads the output of a zombie attempt once the scheduler has started a replacement for it",
        because: "Its executor may return. Readers would then mix two versions of one output.")
    case .rerunWithCause:
      Rule(
        "batch-rerun-with-cause",
        """
        a task runs again only if it or its executor failed, an indeterminate task before it was \
        rerun, or it is a straggler, which gets one speculative copy
        """,
        because: "A scheduler that discards good work still gets the right result, only late.")
    }
  }
}

/// What the jobs promise to the users of the log.
enum JobRule: Int, RuleName {
  case fixedInput, sequentialResult, atomicOutput, publishedOnce, completes

  var rule: Rule {
    switch self {
    case .fixedInput:
      Rule(
        "batch-fixed-input",
        """
        a job reads exactly the committed events below its end offsets, which never change and \
        are no lower than the previous job's
        """,
        because: "A task can be repeated only if its input is immutable.")
    case .sequentialResult:
      Rule(
        "batch-sequential-result", "a job's output equals a sequential computation over its input",
        because: "Partitioning, retries and speculation must not show in the result.")
    case .atomicOutput:
      Rule(
        "batch-atomic-output",
        "a committed job's rows and manifest become visible together, or not at all",
        because: "A consumer cannot tell a part of a result from a smaller result.")
    case .publishedOnce:
      Rule(
        "batch-published-once",
        "the output of each committed job appears in the log once, after that of the previous job",
        because: "Consumers take each manifest for a newer result than the one before.")
    case .completes:
      Rule(
        "batch-completes",
        """
        a job that starts after the faults heal publishes a result that covers all events from \
        before they healed, and no output transaction stays open
        """,
        because: "A job that never ends breaks no other rule; an open transaction blocks consumers."
      )
    }
  }
}
