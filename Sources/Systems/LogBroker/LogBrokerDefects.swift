import ProtocolKit

/// Known bugs of replicated logs and their producers, as switches.
struct LogBrokerDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// A follower drops everything behind its high watermark, which lags behind what counts.
  ///
  /// Kafka before KIP-101.
  static let truncatesToWatermark = LogBrokerDefects(rawValue: 1 << 0)

  /// A leader tells a follower where an epoch ends that it never had, and not which one it has instead.
  ///
  /// Kafka before KIP-279 (KAFKA-6361).
  static let endWithoutEpoch = LogBrokerDefects(rawValue: 1 << 1)

  /// A replica that is not in sync is elected when no other replica is there.
  ///
  /// `unclean.leader.election.enable`, which was on by default until Kafka 0.11.
  static let uncleanElection = LogBrokerDefects(rawValue: 1 << 2)

  /// Producers that asked for every replica in sync are answered when the leader has their records.
  ///
  /// Kingsbury on Kafka 0.8, 2013.
  static let leaderAcknowledges = LogBrokerDefects(rawValue: 1 << 3)

  /// The last replica in sync stays so, though it comes back without the end of its log.
  ///
  /// Kafka before KIP-966.
  static let lastReplicaStanding = LogBrokerDefects(rawValue: 1 << 4)

  /// A replica is taken for in sync by what it had in an earlier life.
  ///
  /// Kafka before KIP-903 (KAFKA-14139).
  static let zombieInSync = LogBrokerDefects(rawValue: 1 << 5)

  /// A new leader does not know what producers have written.
  ///
  /// Redpanda issue 3039, librdkafka issue 4953.
  static let lostProducerState = LogBrokerDefects(rawValue: 1 << 6)

  /// Batches are written in the order and as often as they arrive.
  ///
  /// Producers without `enable.idempotence` and with several requests in flight.
  static let ignoredSequence = LogBrokerDefects(rawValue: 1 << 7)

  /// Consumers are shown records that are not copied yet.
  ///
  /// Redpanda issue 3003.
  static let readPastWatermark = LogBrokerDefects(rawValue: 1 << 8)

  /// A transaction has the epoch of the one before, so that what comes late from that applies to it.
  ///
  /// Kafka before KIP-890; Kingsbury on Bufstream 0.1.0, 2024.
  static let reusedTransactionEpoch = LogBrokerDefects(rawValue: 1 << 9)

  /// A partition takes records of a transaction before the coordinator knows of it.
  ///
  /// Kafka before KIP-890 (KAFKA-14402).
  static let unverifiedTransaction = LogBrokerDefects(rawValue: 1 << 10)

  /// Consumers of committed records read on where a transaction is not decided.
  ///
  /// Redpanda issue 3036.
  static let readPastStable = LogBrokerDefects(rawValue: 1 << 11)

  /// A partition takes what an earlier life of a producer has under way.
  ///
  /// What the epochs of KIP-98 are for.
  static let unfencedProducer = LogBrokerDefects(rawValue: 1 << 12)

  /// A broker formats a replaced disk before it has registered, so a second restart hides the loss.
  ///
  /// Found in this implementation by `log-broker/lost-disk-swarm`.
  static let formatsBeforeRegistering: LogBrokerDefects = LogBrokerDefects(rawValue: 1 << 13)

  /// A follower fetches anew before an idle leader has answered, so it never learns the high watermark.
  ///
  /// Found in this implementation by an extreme `fetch_wait`.
  static let abandonsIdleFetch: LogBrokerDefects = LogBrokerDefects(rawValue: 1 << 14)

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: LogBrokerDefects)] = [
    ("kafka-truncate-to-hw", .truncatesToWatermark),
    ("kafka-epoch-fast-failover", .endWithoutEpoch),
    ("kafka-unclean-election", .uncleanElection),
    ("kafka-acks-leader-only", .leaderAcknowledges),
    ("kafka-last-replica-standing", .lastReplicaStanding),
    ("kafka-zombie-isr", .zombieInSync),
    ("kafka-idem-state-lost", .lostProducerState),
    ("kafka-retry-reorder", .ignoredSequence),
    ("broker-read-past-hw", .readPastWatermark),
    ("kafka-txn-late-endtxn", .reusedTransactionEpoch),
    ("kafka-txn-hanging-lso", .unverifiedTransaction),
    ("kafka-aborted-read", .readPastStable),
    ("zombie-producer-no-fence", .unfencedProducer),
    ("broker-formats-before-registering", .formatsBeforeRegistering),
    ("follower-abandons-idle-fetch", .abandonsIdleFetch),
  ]

  /// The rules that would end a run before the lost or withheld records show.
  static var waivers: [DefectWaiver<LogBrokerDefects>] {
    [
      DefectWaiver(.uncleanElection, waives: [LogRule.electedWithCause]),
      DefectWaiver(.unverifiedTransaction, waives: [LogRule.readComplete]),
    ]
  }
}
