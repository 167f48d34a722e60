import ProtocolKit

/// The rules of a replicated log, in the order in which reports list them.
enum LogRule: Int, RuleName {
  case oneLeader, equalLogs, survives, inSyncComplete, equalBelowWatermark, kept, acknowledged
  case shown, writtenOnce, oneOutcome, decided, retained, viewComplete, settled, allDecided
  case sendOrder, durable, replayed, producerState, readComplete, compactionSafe
  case metadataAgrees, electedWithCause, transactionStages

  var rule: Rule {
    switch self {
    case .oneLeader:
      Rule(
        "one-leader-per-epoch", "a partition has one leader in each leader epoch",
        because: """
          Leader epoch and offset identify a record. Two leaders in one epoch write different \
          records under the same identity, and followers cannot detect the divergence.
          """)
    case .equalLogs:
      Rule(
        "equal-logs",
        """
        if two replicas have a record with the same offset and leader epoch, their logs are \
        identical up to that record
        """,
        because: """
          A follower appends at its log end offset. If it has not truncated to the point of \
          divergence first, it keeps records that the leader does not have, and serves them \
          once it leads.
          """)
    case .survives:
      Rule(
        "committed-survives", "a new leader has every committed record",
        because: """
          Records below the high watermark have been acknowledged and consumed. A leader \
          without them makes its followers truncate them, and reuses their offsets.
          """)
    case .inSyncComplete:
      Rule(
        "in-sync-is-complete", "every replica that may be elected has every committed record",
        because: """
          The controller elects from the ISR without comparing logs. A member that lacks \
          committed records loses them for the whole partition if it is elected.
          """)
    case .equalBelowWatermark:
      Rule(
        "equal-below-watermark", "all replicas are equal below the high watermark",
        because: """
          Consumers move between brokers with only an offset. Below the high watermark, an \
          offset must mean the same record on each.
          """)
    case .kept:
      Rule(
        "watermark-is-kept", "no replica truncates below its high watermark",
        because: """
          Records below the high watermark are committed: producers and consumers have already \
          acted on them.
          """)
    case .acknowledged:
      Rule(
        "acknowledged-counts", "acks=all acknowledges only committed records",
        because: """
          With acks=all the leader must wait until the whole ISR has the record. Otherwise the \
          loss of one broker loses an acknowledged write.
          """)
    case .shown:
      Rule(
        "shown-counts", "consumers see only records below the high watermark",
        because: """
          A record at or above the high watermark can be truncated after the next election, and \
          its offset reused. The consumer has then processed a record that does not exist.
          """)
    case .writtenOnce:
      Rule(
        "written-once", "an idempotent producer's batches are committed once and in order",
        because: """
          Producers retry after timeouts, and a replaced producer may keep sending. The leader \
          must check sequence numbers and producer epochs to reject duplicates, reordered \
          batches and zombies.
          """)
    case .oneOutcome:
      Rule(
        "one-outcome", "a transaction ends the same way in every partition",
        because: """
          A transaction is atomic only if all its partitions get the same marker. Otherwise \
          half of it is visible.
          """)
    case .decided:
      Rule(
        "shown-is-decided",
        "read_committed consumers see nothing at or above the last stable offset",
        because: """
          An open transaction may still abort. A consumer that has seen its records has made a \
          dirty read.
          """)
    case .retained:
      Rule(
        "retained-for-so-long", "records are deleted only when retention has expired",
        because: """
          A consumer that is down for less than the retention period relies on finding every \
          record when it returns.
          """)
    case .viewComplete:
      Rule(
        "view-is-complete", "a reader of a compacted log ends with the latest value of every key",
        because: """
          Caches and indexes are rebuilt from compacted logs. A record removed too early is \
          missing there, and a tombstone removed too early leaves a deleted value for ever.
          """)
    case .allDecided:
      Rule(
        "all-decided",
        "after the faults heal, every open transaction is committed or aborted",
        because: """
          Consumers with read_committed wait at the first open transaction. A hanging \
          transaction blocks them for ever.
          """)
    case .settled:
      Rule(
        "in-sync-again",
        "after the faults heal, every live replica rejoins the ISR",
        because: "An under-replicated partition is one fault closer to unavailability or data loss."
      )
    case .sendOrder:
      Rule(
        "appended-in-send-order",
        """
        a leader appends a producer's batches to a partition in the order in which they were \
        sent, and appends one twice only if the producer sent it twice
        """,
        because:
          "On an ordered connection, only a retry can reorder or duplicate a batch. Producers without "
          + "idempotence rely on that.")
    case .durable:
      Rule(
        "reported-is-flushed",
        """
        a broker that is set to fsync before it answers acknowledges records, or reports them as \
        replicated, only once they are on its disk
        """,
        because: """
          Fetch offsets, the leader's share of the high watermark and acks=leader all say that \
          a broker has a record. The controller trusts that after a power loss, too.
          """)
    case .replayed:
      Rule(
        "restart-recovers-log",
        "a restarted broker recovers each log exactly as it was at the last write that survived on its disk",
        because: """
          A restarted broker stays eligible to lead. An append, truncation or deletion that \
          its journal does not reproduce changes the log behind the back of the protocol.
          """)
    case .producerState:
      Rule(
        "producer-state-follows-log",
        """
        a new leader's producer epochs and sequence numbers match the records written to its \
        log, including those deleted since
        """,
        because: """
          A leader that has forgotten a batch appends its retry again. One that remembers a \
          truncated batch acknowledges a retry without storing it.
          """)
    case .readComplete:
      Rule(
        "reads-match-log",
        """
        in the range of offsets that it reads, a consumer gets exactly the records that its \
        isolation level allows, except those removed by retention or compaction
        """,
        because: """
          A consumer never returns to an offset. Even where the log is cleaned, it may miss \
          only what a later record of the same key has replaced.
          """)
    case .compactionSafe:
      Rule(
        "compaction-keeps-latest", "compaction keeps the latest committed record of every key",
        because: """
          Coordinators and caches rebuild their state from compacted logs. A record is \
          dispensable only once its successor is committed and cannot be aborted.
          """)
    case .metadataAgrees:
      Rule(
        "metadata-agrees", "controllers and brokers have the same metadata at the same version",
        because: """
          A broker that has reached a version is never sent its changes again. If it missed \
          one, it goes by a stale leader or ISR indefinitely.
          """)
    case .electedWithCause:
      Rule(
        "elections-are-justified",
        "leaders, ISRs and replica sets change only as the election rules allow",
        because: """
          An unclean election loses records, and a partition without a leader is unavailable. \
          Neither is justified while a replica that has everything is live.
          """)
    case .transactionStages:
      Rule(
        "transaction-stages",
        """
        the coordinator commits each state of a transaction to its log before acting on it, and \
        completes a transaction only once all its markers are committed
        """,
        because: """
          The next coordinator knows only the committed log. A marker or answer that runs \
          ahead of it may be contradicted, and a partition that it forgets keeps the \
          transaction open.
          """)
    }
  }
}
