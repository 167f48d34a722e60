import Determinism
import ProtocolKit

/// What every broker and controller is told.
struct BrokerConfiguration: ValidatedConfiguration {
  /// When a broker's records get to its disk.
  enum Flush: String, Hashable, Sendable, CaseIterable {
    /// Before it tells anybody that it has them.
    case beforeAnswer = "before-answer"
    /// Some time later: copies on other brokers must do until then, as in Kafka unless told otherwise.
    case inBackground = "in-background"
  }

  /// Who may lead a partition when no replica is left that has everything.
  enum UncleanElection: String, Hashable, Sendable, CaseIterable {
    /// No replica: the partition waits.
    case never
    /// Any replica: what it lacks is lost.
    case allowed
  }

  /// Whether the controller remembers replicas that left the ISR with every committed record (KIP-966).
  enum EligibleLeaders: String, Hashable, Sendable, CaseIterable {
    case on
    /// Only the last member of the ISR may lead again, even if it returns without the end of its log.
    case off
  }

  /// Whether partitions move from broker to broker.
  enum Reassignment: String, Hashable, Sendable, CaseIterable {
    case never
    /// By one replica whenever preferred leaders are looked after, until faults end.
    case always
  }

  /// Who shows consumers what counts.
  enum Reads: String, Hashable, Sendable, CaseIterable {
    /// The leader of the partition.
    case leader
    /// Every replica, as far as it knows (KIP-392).
    case anyReplica = "any-replica"
  }

  /// How Produce requests and offset commits reach a broker.
  enum Connections: String, Hashable, Sendable, CaseIterable {
    /// Each by itself: the network may reorder and duplicate them.
    case unordered
    /// On a connection, which delivers them in order and once until it is reset.
    case ordered
  }

  /// How readers wait for records.
  enum Polling: String, Hashable, Sendable, CaseIterable {
    /// A timer wakes them at fixed intervals.
    case periodic
    /// Each answer leads to the next fetch, and a timer is set only for what is due.
    case long
  }

  var brokers: Membership
  var controllers: Membership
  /// How many partitions the topic of events has.
  var partitionCount = 2
  /// How many brokers have a copy of each partition.
  var replicationFactor = 3
  /// How many replicas must be in sync for anything to count.
  var leastInSync = 2
  var flush = Flush.beforeAnswer
  /// How often records are flushed in the background.
  var flushInterval = Nanoseconds.milliseconds(100)
  var uncleanElection = UncleanElection.never
  var eligibleLeaders: EligibleLeaders = .on
  var reads = Reads.leader
  var connections: Connections = .unordered
  var polling: Polling = .periodic
  /// Decodes a host's records for the view of a partition.
  var hostValues: (any TopicValue.Type)?
  var reassignment = Reassignment.never
  /// Until when partitions move, if they do.
  var reassignmentsEnd = LocalTime(nanoseconds: .min)
  /// How long a broker may be silent.
  var session = Nanoseconds.milliseconds(200)
  /// How often a broker says that it lives, and looks after waiting requests.
  var heartbeat = Nanoseconds.milliseconds(25)
  /// How long a replica may be behind and still be in sync.
  var replicaLag = Nanoseconds.milliseconds(150)
  /// How long a fetch waits for something new.
  var fetchWait = Nanoseconds.milliseconds(50)
  /// When a follower gives up on a fetch.
  ///
  /// A leader answers an idle one only at its first tick after the wait.
  var fetchTimeout: Nanoseconds {
    let isTickLate = heartbeat > fetchWait && !defects.contains(.abandonsIdleFetch)
    return fetchWait * 2 + (isTickLate ? heartbeat : .zero)
  }
  /// How long a fetcher or a transactional producer stays with a silent broker; longer than most restarts.
  var metadataMaxAge: Nanoseconds = .seconds(2)
  var failover: Failover { Failover(brokers: brokers, limit: metadataMaxAge) }
  /// How long clients pause before they ask again.
  var backoff: Backoff = Backoff()
  /// The shortest election timeout of the controllers.
  var controllerElectionTimeout: Nanoseconds = .milliseconds(150)
  private var chosenRequestTimeout: Nanoseconds?
  /// How long the clients of a host wait for an answer; by default longer than a broker holds an idle fetch.
  var requestTimeout: Nanoseconds {
    get {
      let (usual, held) = (LogWorkload().timeout, fetchWait + heartbeat)
      return chosenRequestTimeout ?? (held <= usual ? usual : held * 2)
    }
    set { chosenRequestTimeout = newValue }
  }
  /// How often preferred leaders are looked after.
  var balanceInterval = Nanoseconds.milliseconds(500)
  /// How many batches a segment has at the most.
  var segmentSize = 64
  /// How many records a fetch returns, about, unless its reader wants more.
  var fetchSize = 64
  /// What may go from a log.
  var cleaning = CleaningOptions()
  /// Whether there are consumers that share partitions, and so a partition for what their group remembers.
  var hasGroup = false
  /// What those consumers do.
  var consumers = ConsumerOptions()
  /// How often their sink shows its books to the checker.
  var bookkeeping: Nanoseconds = .milliseconds(200)
  /// Whether there are clients that make views of the log.
  var hasViews = false
  /// Whether there are producers that write in transactions, and so a partition for what is known of these.
  var hasTransactions = false
  /// The partitions of events that a host writes in transactions, which are not in the history.
  var hostTransactions: Range<Int> = 0..<0
  /// How long a transaction may take.
  var transactionTimeout = Nanoseconds.milliseconds(500)
  /// Known bugs that are switched on.
  var defects: LogBrokerDefects = []

  init(brokers: Membership, controllers: Membership) {
    (self.brokers, self.controllers) = (brokers, controllers)
  }

  /// What producers write to, in order.
  var events: [PartitionID] { (0..<partitionCount).map { PartitionID(.events, place: $0) } }

  /// Where consumers write results, one for each partition of events; none if they write them elsewhere.
  var results: [PartitionID] {
    guard hasGroup, consumers.effect == .results else { return [] }
    return (0..<partitionCount).map { PartitionID(.results, place: $0) }
  }

  /// Every partition, in order.
  var partitions: [PartitionID] {
    events + results + (hasGroup ? [.groups] : []) + (hasTransactions ? [.transactions] : [])
  }

  /// How the producers of a host write.
  var hostSettings: Producer.Settings {
    Producer.Settings(
      acknowledgement: .all, isIdempotent: true, inFlight: ProducerTable.remembered, batchSize: 16,
      timeout: requestTimeout)
  }

  /// The brokers that have a copy of a partition, its preferred leader first.
  func replicas(of partition: PartitionID) -> [NodeID] {
    (0..<replicationFactor).map { brokers.wrapping(partition.place + $0) }
  }

  /// Copies need brokers, and a quorum of them cannot be larger than all.
  var complaint: ConfigurationComplaint? {
    if replicationFactor > brokers.count {
      return ConfigurationComplaint(
        "replication_factor", text: "must be at most the number of brokers",
        hint: "there are \(brokers.count)")
    }
    if leastInSync > replicationFactor {
      return ConfigurationComplaint(
        "min_insync_replicas", text: "must be at most replication_factor",
        hint: "each partition has \(replicationFactor) replicas")
    }
    if reassignment == .always, replicationFactor == brokers.count {
      return ConfigurationComplaint(
        "reassignment", text: "needs more brokers than replication_factor",
        hint: "all \(brokers.count) brokers have every partition")
    }
    if replicaLag <= fetchWait {
      return ConfigurationComplaint(
        "replica_lag", text: "must be longer than fetch_wait",
        hint: "a replica that has everything asks again after \(fetchWait)")
    }
    guard heartbeat * 4 > session else { return nil }
    return ConfigurationComplaint(
      "session", text: "must be at least four times heartbeat",
      hint: "brokers speak every \(heartbeat), and a few of their messages get lost")
  }
}
