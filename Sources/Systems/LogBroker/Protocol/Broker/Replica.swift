import Determinism
import ProtocolKit

/// A broker's copy of a partition, and what it has to do with it.
struct Replica: Sendable {
  let partition: PartitionID
  var log: PartitionLog
  /// Who leads and who is in sync, as the controller said last.
  var state: PartitionState {
    didSet { hasSeenUncleanElection = hasSeenUncleanElection || state.isUnclean }
  }
  private(set) var hasSeenUncleanElection: Bool = false
  /// The offset behind the last record that counts, for all that this broker knows.
  var highWatermark = Offset.zero
  /// The watermark as the journal has it.
  var notedWatermark = Offset.zero
  /// Up to where it was compacted in this life of the broker, and when.
  var compactions: [(end: Offset, at: LocalTime)] = []
  /// What it keeps in mind while it leads.
  var leadership: Leadership?
  /// The fetches that wait for something new.
  var parked: [ParkedFetch] = []
  /// What it asked its leader, and when.
  var fetching: (id: RequestID, askedAt: LocalTime)?
  /// Up to where the log is on the disk.
  private(set) var flushed = Offset.zero
  /// Where the log ended at places of the journal that are not on the disk yet.
  private var flushing: [(until: JournalPosition, end: Offset)] = []

  /// Creates an empty copy.
  init(of partition: PartitionID, segmentSize: Int) {
    self.partition = partition
    log = PartitionLog(segmentSize: segmentSize)
    state = PartitionState(replicas: [])
  }

  /// Reads something of the leadership; nil if it does not lead.
  ///
  /// It changes nothing. To read the optional out of a broker's array would copy the whole replica.
  @inline(never)
  mutating func withLeadership<Part>(_ read: (Leadership) -> Part?) -> Part? {
    leadership.flatMap(read)
  }

  /// Takes up what the journal holds.
  mutating func recover(_ record: BrokerRecord) {
    switch record {
    // A journal that was written anew may still have what it replaces.
    case .batch(_, let batch): if batch.base >= log.end { log.append(batch) }
    case .truncated(_, let end):
      log.truncate(to: end)
      highWatermark = min(highWatermark, log.end)
    case .watermark(_, let offset): highWatermark = min(offset, log.end)
    case .begins(_, let beginning):
      log.begin(with: beginning)
      highWatermark = max(highWatermark, beginning.offset)
    case .compacted(_, let end, let horizon):
      log.compact(before: end, forgettingDeletionsBefore: horizon)
    case .formatted, .removed: preconditionFailure("a disk is no partition")
    }
    notedWatermark = highWatermark
  }

  /// All that it is, as a journal that begins with this says it.
  var records: [BrokerRecord] {
    [.begins(partition, log.beginning)]
      + log.batches(from: log.start, to: log.end).map { .batch(partition, $0) }
      + [.watermark(partition, highWatermark)]
  }

  /// Begins anew with the log of another replica, once its own is truncated to nothing.
  mutating func restart(from beginning: LogBeginning) {
    log.begin(with: beginning)
    highWatermark = beginning.offset
    compactions.removeAll()
  }

  /// Takes note that all there is will be on the disk once the journal is synced up to a place.
  mutating func flush(until position: JournalPosition) {
    guard log.end > flushing.last?.end ?? flushed else { return }
    flushing.append((until: position, end: log.end))
  }

  /// Learns up to where the journal is on the disk.
  mutating func synced(_ position: JournalPosition) {
    while let first = flushing.first, first.until <= position {
      flushed = first.end
      flushing.removeFirst()
    }
  }

  /// Drops the end of the log.
  mutating func truncate(to end: Offset) {
    log.truncate(to: end)
    highWatermark = min(highWatermark, log.end)
    flushed = min(flushed, log.end)
    for place in flushing.indices { flushing[place].end = min(flushing[place].end, log.end) }
  }
}

/// What a broker keeps in mind while it leads a partition.
struct Leadership: Sendable {
  /// Where the log ended when it began to lead: a replica that is in sync has all before, whether it counts or not.
  let start: Offset
  var followers = SortedMap<NodeID, Follower>()
  /// What it wants to be changed about who is in sync, and when it asked.
  var proposal: (content: InSyncProposal, askedAt: LocalTime)?
  /// What is told once everything before an offset counts.
  var answers: [(until: Offset, message: LogMessage, recipient: NodeID)] = []
  /// Requests to write in transactions of which the coordinator has to know first, with the question to it.
  var joining: [(question: RequestID, request: LogMessage, client: NodeID)] = []
}

/// What a leader knows of a replica.
struct Follower: Sendable {
  /// In which of its lives it fetches.
  var broker = BrokerEpoch(0)
  /// The end of its log, which is ours up to there.
  var end = Offset.zero
  /// When it had everything.
  var caughtUpAt: LocalTime
  /// When it asked last, and where our log ended then.
  var asked: (at: LocalTime, end: Offset)
}

/// A fetch that waits for something new.
struct ParkedFetch: Sendable {
  let request: FetchRequest
  let reader: NodeID
  let since: LocalTime
}
