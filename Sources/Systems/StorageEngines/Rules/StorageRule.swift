import ProtocolKit

/// The rules of a storage engine.
enum StorageRule: Int, RuleName {
  case current, durable, prefix, refusal, once, settles

  var rule: Rule {
    switch self {
    case .current:
      Rule(
        "reads-are-exact",
        "a read returns exactly the data that results from all the batches applied before it",
        because:
          """
          An engine may fail on damaged files, but it must never serve a corrupt, stale or \
          deleted value: the client cannot tell it from a good one.
          """)
    case .durable:
      Rule(
        "acknowledged-is-durable", "recovery finds every batch that was acknowledged or read",
        because:
          """
          Clients act on an acknowledgement and on what they read. An engine that cannot \
          recover such a batch has to report corruption, not start without it.
          """)
    case .prefix:
      Rule(
        "recovers-a-prefix",
        "recovery yields the state after some prefix of the batches, with no batch partly applied",
        because:
          """
          Batches are atomic and ordered. Half a batch, a gap, a resurrected key or a value \
          that nobody wrote is a state that the application never had.
          """)
    case .refusal:
      Rule(
        "fails-only-on-damage", "the engine fails only on a file that a media fault has damaged",
        because:
          """
          Crashes, power losses and failed fsyncs are what recovery is for. An engine that \
          cannot open after one has lost all its data on a healthy disk.
          """)
    case .once:
      Rule(
        "write-applied-once", "every acknowledged write was applied, and no write is applied twice",
        because:
          """
          Clients retry across restarts. A second application overwrites what other clients \
          have written since the first.
          """)
    case .settles:
      Rule(
        "background-work-finishes",
        """
        whenever no fsync is in progress, the engine has no work left: no reply to send, no flush, \
        compaction or checkpoint due, and no obsolete file to delete
        """,
        because:
          """
          Only the end of a sync drives background work. What is left on an idle disk hangs: \
          clients wait, and the log and the files grow without bound.
          """)
    }
  }
}
