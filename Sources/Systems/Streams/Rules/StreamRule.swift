import ProtocolKit

/// What a stream job promises.
enum StreamRule: Int, RuleName {
  case readsInOrder, channelsFIFO, backpressure
  case watermarkMonotonic, watermarkFollowsInputs, idleHasCause, watermarkAdvances
  case lateHasCause, firesAtWatermark, resultIsSound
  case consistentCut, checkpointDurable, restartHasCause, jobRecovers
  case sinkFlushed, commitFollowsCheckpoint, noLingering
  case complete, exactlyOnce, equalsSequential

  var rule: Rule {
    switch self {
    case .readsInOrder:
      Rule(
        "streams-reads-in-order",
        """
        a source reads each partition in order from the checkpointed offset, and neither skips \
        nor repeats an event
        """,
        because: "The checkpoint's state has all events before its offsets, and none after them.")
    case .channelsFIFO:
      Rule(
        "streams-channels-fifo",
        "a channel between two subtasks delivers events, watermarks and barriers once and in order",
        because: "An event that changes places with a barrier or watermark is lost or doubled.")
    case .backpressure:
      Rule(
        "streams-backpressure",
        "a subtask takes no input while one of its output channels is full",
        because:
          "Without backpressure, a slow sink makes the buffers in front of it grow without bound.")
    case .watermarkMonotonic:
      Rule(
        "streams-watermark-monotonic",
        "a watermark never decreases, even when the job is restored from a checkpoint",
        because: "A late event would reopen a closed window, whose second result lacks the rest.")
    case .watermarkFollowsInputs:
      Rule(
        "streams-watermark-follows-inputs",
        "a subtask's watermark is the minimum of the watermarks of its inputs, not counting idle inputs",
        because: "A higher one makes punctual events late, and a lower one holds results back.")
    case .idleHasCause:
      Rule(
        "streams-idle-has-cause",
        """
        a source marks a partition idle only after the idle timeout, and only if it has \
        processed every event fetched from it
        """,
        because: "The watermark passes an idle partition, so its waiting events become late.")
    case .watermarkAdvances:
      Rule(
        "streams-watermark-advances",
        """
        after the faults heal, the operators' watermarks catch up with the events that were in \
        the log at that time
        """,
        because: "A stalled watermark fires no window, and breaks no safety rule.")
    case .lateHasCause:
      Rule(
        "streams-late-has-cause",
        """
        an event is treated as late only once the watermark has passed it, or the end of its \
        window, by the allowed lateness
        """,
        because: "A job that calls every event late would satisfy all other rules.")
    case .firesAtWatermark:
      Rule(
        "streams-fires-at-watermark",
        "a result is emitted as soon as the watermark shows that it is complete, and no earlier",
        because: "An earlier result lacks events, and a later one is needless latency.")
    case .resultIsSound:
      Rule(
        "streams-result-is-sound",
        """
        a result's sum is the sum of the events that it lists, and all of them have its key and \
        belong in its window or join
        """,
        because: "No consumer can tell a wrong result from a right one.")
    case .consistentCut:
      Rule(
        "streams-consistent-cut",
        """
        a checkpoint holds each subtask's state after all input before the checkpoint's \
        barriers, and before any input after them
        """,
        because:
          "A restore replays from the sources' offsets, which loses or doubles the difference.")
    case .checkpointDurable:
      Rule(
        "streams-checkpoint-durable",
        """
        the coordinator announces a completed checkpoint or a restart only after syncing it to \
        disk, and a restart restores the latest checkpoint
        """,
        because: "Sinks commit on the notification. A restore from before it repeats their output.")
    case .restartHasCause:
      Rule(
        "streams-restart-has-cause", "a job restarts only after a failure, a timeout or to rescale",
        because: "Every restart replays input, and a job that always restarts outputs nothing.")
    case .jobRecovers:
      Rule(
        "streams-job-recovers",
        """
        after the faults heal, checkpoints complete again, at the configured parallelism or the \
        highest that the live workers allow
        """,
        because: "Without checkpoints a transactional sink commits nothing.")
    case .sinkFlushed:
      Rule(
        "streams-sink-flushed",
        """
        a sink takes its snapshot for a checkpoint only once the log has every result that the \
        sink received before the barrier
        """,
        because: "A restore does not compute those results again.")
    case .commitFollowsCheckpoint:
      Rule(
        "streams-commit-follows-checkpoint",
        "a sink's transaction commits only after its checkpoint is durable, and then never aborts",
        because: "The checkpoint is the commit decision: a restore repeats all that is not in it.")
    case .noLingering:
      Rule(
        "streams-no-lingering-transaction",
        "after the faults heal, every transaction of a sink is committed or aborted",
        because: "An open transaction holds the last stable offset, and blocks all consumers.")
    case .complete:
      Rule(
        "streams-complete",
        "every event appears in a result or, if it is late, in the side output",
        because: "An event that is in neither is lost without a trace.")
    case .exactlyOnce:
      Rule(
        "streams-exactly-once",
        """
        no output is visible twice, and no event is counted twice, or both counted and sent to \
        the side output as late
        """,
        because: "A consumer that adds up the output would count it twice.")
    case .equalsSequential:
      Rule(
        "streams-equals-sequential",
        "the final results equal a sequential computation over the events that were not late",
        because: "Parallelism, failures and rescaling must not show in the output.")
    }
  }
}
