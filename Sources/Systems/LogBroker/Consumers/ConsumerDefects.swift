import ProtocolKit

/// Known bugs of consumers and of what they write to, as switches.
struct ConsumerDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Offsets are committed for records that the application has only been handed.
  ///
  /// Early versions of Kafka's consumer with `enable.auto.commit`; apache/kafka pull request 1502.
  static let commitsBeforeProcessing = ConsumerDefects(rawValue: 1 << 0)

  /// A coordinator takes offsets from any consumer that sends them, whatever its generation.
  ///
  /// What Kafka's generations are there for; KAFKA-2555.
  static let staleCommits = ConsumerDefects(rawValue: 1 << 1)

  /// Where its group has no offset, a consumer begins with what is written from now on.
  ///
  /// `auto.offset.reset` as Kafka ships it; KAFKA-12261, KIP-1327.
  static let resetsToLatest = ConsumerDefects(rawValue: 1 << 2)

  /// The store never learns the offset: it is committed beside the transaction, not in it.
  ///
  /// What KIP-98 and KIP-447 put an end to.
  static let offsetOutside = ConsumerDefects(rawValue: 1 << 3)

  /// Nothing tells the payment service that it knows a payment already.
  ///
  /// microsoftarchive/cqrs-journey issue 266: a customer is charged twice.
  static let noKey = ConsumerDefects(rawValue: 1 << 4)

  /// Idempotency keys are forgotten before the last repetition can come.
  ///
  /// Amazon's FIFO queues know a message for five minutes.
  static let shortWindow = ConsumerDefects(rawValue: 1 << 5)

  /// A key counts only when its payment is complete: of two at once, neither finds the other.
  ///
  /// alphagov/pay-connector issue 4460.
  static let checkThenAct = ConsumerDefects(rawValue: 1 << 6)

  /// Every attempt at a payment has a key of its own.
  ///
  /// Adyen/adyen-commercetools issue 1305.
  static let keyPerAttempt = ConsumerDefects(rawValue: 1 << 7)

  /// The next owner of a partition is told an offset that an open transaction may still change.
  ///
  /// Kafka before KIP-447, where producers did not belong to partitions.
  static let openTransaction = ConsumerDefects(rawValue: 1 << 8)

  /// Records are handed to a worker thread, and auto-commit covers them before they are processed.
  ///
  /// The caveat on automatic commits in the documentation of `KafkaConsumer`.
  static let autoCommitHandoff: ConsumerDefects = ConsumerDefects(rawValue: 1 << 9)

  /// A stage that must see only committed input fetches with `read_uncommitted`.
  ///
  /// The default of Kafka's `isolation.level`.
  static let readsUncommitted: ConsumerDefects = ConsumerDefects(rawValue: 1 << 10)

  /// A consumer keeps the offsets of revoked partitions, and commits them in later generations.
  ///
  /// akka/alpakka-kafka issue 118; Kafka's coordinator checks member and generation, not ownership.
  static let commitsRevoked: ConsumerDefects = ConsumerDefects(rawValue: 1 << 11)

  /// A consumer fetches from a silent broker for ever, since only an answer could redirect it.
  ///
  /// Found in this implementation by the fault `death`.
  static let waitsForDeadLeader: ConsumerDefects = ConsumerDefects(rawValue: 1 << 12)

  /// A transactional producer asks a silent coordinator for ever.
  ///
  /// Found in this implementation by the fault `death`.
  static let waitsForDeadCoordinator: ConsumerDefects = ConsumerDefects(rawValue: 1 << 13)

  /// Every defect with the name that scenarios use, in the order of introduction.
  static let catalogue: [(slug: String, defect: ConsumerDefects)] = [
    ("consumer-commit-before-process", .commitsBeforeProcessing),
    ("consumer-stale-generation-commit", .staleCommits),
    ("consumer-reset-latest-skip", .resetsToLatest),
    ("eos-offset-outside-txn", .offsetOutside),
    ("consumer-nonidempotent", .noKey),
    ("dedupe-window-short", .shortWindow),
    ("idem-key-check-then-act", .checkThenAct),
    ("idem-key-per-attempt", .keyPerAttempt),
    ("eos-pending-offset-ignored", .openTransaction),
    ("consumer-auto-commit-handoff", .autoCommitHandoff),
    ("eos-reads-uncommitted", .readsUncommitted),
    ("consumer-commits-revoked", .commitsRevoked),
    ("consumer-waits-for-dead-leader", .waitsForDeadLeader),
    ("eos-waits-for-dead-coordinator", .waitsForDeadCoordinator),
  ]
}
