import Determinism
import ProtocolKit

/// A record that a producer has sent, with its offset if that is known.
typealias WrittenRecord = (partition: PartitionID, record: Record, offset: Offset?)

/// What brokers and controllers tell the rules; on the heap for the same reason as `LogMessage`.
indirect enum LogObservation: Sendable {
  /// A controller has applied a decision.
  case decided(ClusterImage)
  /// A broker begins a life, its `incarnation`th after the first, with this much of a partition.
  case opened(PartitionID, EpochCache, end: Offset, incarnation: Int)
  /// A broker has recovered the high watermark of a partition from its journal.
  case recovered(PartitionID, watermark: Offset)
  /// A broker has read its journal, and found these logs.
  case replayed([(partition: PartitionID, outline: LogOutline)])
  /// A broker has changed a log, and its journal ends here.
  case changed(PartitionID, to: LogOutline, at: JournalPosition)
  /// A broker has compacted a log.
  case compacted(PartitionID, PartitionLog)
  /// A broker has written a log to its journal anew, as these records.
  case rewritten(PartitionID, PartitionLog, as: [BrokerRecord])
  /// A broker goes by this metadata from now on.
  case adopted(ClusterImage)
  /// A broker has written a batch.
  case appended(PartitionID, RecordBatch)
  /// A broker has dropped the end of its log.
  case truncated(PartitionID, to: Offset)
  /// A broker gives its copy of a partition away.
  case removed(PartitionID)
  /// A leader deletes what is before an offset, as its wall clock and its options let it.
  case retained(PartitionID, from: Offset, at: LocalTime)
  /// A broker gave its log up and begins anew at an offset, behind records of these epochs.
  case restarted(PartitionID, EpochCache, at: Offset)
  /// A broker begins to lead, with this state of producers.
  case leads(PartitionID, LeaderEpoch, ProducerTable)
  /// A broker takes all records before an offset for good.
  case counts(PartitionID, upTo: Offset, in: LeaderEpoch)
  /// A leader has told a producer that every replica in sync has a batch.
  case acknowledged(PartitionID, until: Offset, in: LeaderEpoch)
  /// A producer has learnt that its records are written; under `acks: "leader"` perhaps to no other replica.
  case promised([WrittenRecord], isByLeaderAlone: Bool)
  /// A broker has shown a consumer the records before an offset.
  case shown(PartitionID, until: Offset, Isolation)
  /// A consumer has moved over some offsets, and passes these records on.
  case read(PartitionID, Range<Offset>, [PartitionReader.Item], Isolation)
  /// A client has read a partition from its beginning, and knows the last value of every key.
  case viewed(PartitionID, LogView, upTo: Offset)
  /// A coordinator aborts a transaction that has outlasted its timeout.
  case timedOut(ProducerID, ProducerEpoch)
  /// Something happened to a request on an ordered connection.
  case produce(ProduceDeed)
  /// Something happened beside the log.
  case consumer(ConsumerDeed)
}

/// The bounds and the size of a log, by which two states of it can be told apart.
struct LogOutline: Hashable, Sendable {
  var start: Offset = .zero
  var end: Offset = .zero
  var lastEpoch: LeaderEpoch = .zero
  var batchCount: Int = 0

  var inWords: Sentence {
    """
    \(batchCount, of: "batch", plural: "batches") from offset \(start) to \(end), the last of leader \
    epoch \(lastEpoch)
    """
  }
}
