import Determinism
import ProtocolKit

/// What every consumer and the sink are told.
struct ConsumerConfiguration: Sendable {
  let options: ConsumerOptions
  let brokers: Membership
  let failover: Failover
  let backoff: Backoff
  /// How often the sink shows its books to the checker.
  let bookkeeping: Nanoseconds
  /// What the consumers share among them.
  let partitions: [PartitionID]
  /// Where they write results, if these go back to the log.
  let results: [PartitionID]
  let consumers: [NodeID]
  /// Where records take effect; nil where there are no consumers.
  let sink: NodeID?
  /// Everybody who takes part in histories.
  let observers: Membership
  /// From when on nothing new is written to the log.
  let changesEnd: LocalTime
  /// The setting by which the log may lose or repeat what it acknowledged, if there is one.
  let logWaiver: String?
  /// The settings by which the log may lose what it acknowledged.
  let logLosses: [String]
  /// The one of them by which an election may, if there is one.
  let elections: String?
  /// The setting by which the log may hold a record twice, if there is one.
  let logRepeats: String?
  /// Whether requests travel on ordered connections.
  let isOrdered: Bool
  /// Whether producers write its input in transactions.
  let hasTransactionalInput: Bool
  /// Whether an election may lose the outcome of such a transaction, so that a later one commits its records.
  let mayLoseOutcomes: Bool
  /// Whether compaction removes records from its input.
  let isInputCompacted: Bool

  /// Whether the log keeps what it acknowledged, and every record once.
  var isLogIntact: Bool { logWaiver == nil }

  /// Tells consumers and their sink what clients and brokers do; without them it is unused.
  init(
    _ brokers: BrokerConfiguration, workload: LogWorkload, clients: Membership,
    consumers: [NodeID], sink: NodeID?
  ) {
    options = brokers.consumers
    (self.brokers, failover, backoff) = (brokers.brokers, brokers.failover, brokers.backoff)
    (partitions, bookkeeping) = (brokers.events, brokers.bookkeeping)
    results = brokers.results
    (self.consumers, self.sink) = (consumers, sink)
    observers = Membership(consumers + (sink.map { [$0] } ?? []) + clients.nodes)
    changesEnd = workload.changesEnd
    logWaiver = brokers.lossySetting ?? workload.lossySetting
    logLosses = LogJudges.lossySettings(of: workload, on: brokers)
    elections = brokers.electionWaiver
    logRepeats = workload.repeatingSetting ?? brokers.electionWaiver
    isOrdered = brokers.connections == .ordered
    hasTransactionalInput = workload.transactions == .on
    mayLoseOutcomes = hasTransactionalInput && brokers.electionWaiver != nil
    isInputCompacted = brokers.cleaning.compaction == .everywhere
  }

  /// How a consumer writes results to the log; nil if records take effect elsewhere.
  func session(of node: NodeID, incarnation: Int) -> TransactionSession? {
    guard options.effect == .results else { return nil }
    let place = observers.place(of: node)
    let settings = Producer.Settings(
      acknowledgement: .all, isIdempotent: true, inFlight: ProducerTable.remembered,
      batchSize: options.pollRecords, timeout: options.timeout, isOrdered: isOrdered)
    return TransactionSession(
      TransactionalID(UInt64(place)), settings: settings, brokers: brokers,
      asking: brokers.wrapping(place), incarnation: incarnation,
      failover: options.defects.contains(.waitsForDeadCoordinator) ? nil : failover)
  }

  /// A node as histories know it.
  func client(_ node: NodeID, incarnation: Int) -> SequentialClient {
    SequentialClient(
      place: observers.place(of: node), of: observers.count, incarnation: incarnation)
  }
}

extension ConsumerConfiguration {
  /// Whether no record takes effect twice: it is recognised, or it comes once and is tried once.
  var repeatsNothing: Bool { options.effect == .payments || isLogIntact && ownRepeats == nil }

  /// The setting by which a group's offset may go back.
  static let rewindWaiver: String = "consumers.commit_check: \"generation\""

  /// The setting by which a record may take effect twice, unless `repeatsNothing`.
  var repeatWaiver: String { ownRepeats ?? logRepeats ?? logWaiver ?? "" }

  /// The setting by which a record that the log holds once may take effect twice, if there is one.
  private var ownRepeats: String? {
    guard ![.payments, .transaction, .results].contains(options.effect) else { return nil }
    guard options.commit != .beforeProcessing else {
      // A delayed commit can rewind the group to records that were processed already.
      return options.group.commitCheck == .owner ? nil : Self.rewindWaiver
    }
    return
      "consumers.effect: \"\(options.effect.rawValue)\" with commit: \"\(options.commit.rawValue)\""
  }

  static let resetWaiver: String = "consumers.reset: \"latest\""
  static let commitWaiver: String = "consumers.commit: \"before-processing\""

  /// The settings by which consumers may skip a record that the log keeps.
  var ownSkips: [String] {
    (options.reset == .latest ? [Self.resetWaiver] : [])
      + (options.commit == .beforeProcessing ? [Self.commitWaiver] : [])
  }

  /// The setting by which a record may be skipped, unless `skipsNothing`.
  var skipWaiver: String { logWaiver ?? ownSkips.first ?? "" }

  /// Whether every record that was acknowledged takes effect.
  var skipsNothing: Bool {
    isLogIntact && options.commit != .beforeProcessing && options.reset != .latest
  }

  /// The setting by which auto-commit may still lag behind the faults' end when the run ends.
  var lagWaiver: String? {
    guard skipsNothing else { return skipWaiver }
    let fits = options.autoCommitInterval <= changesEnd - options.stallsEnd
    return fits ? nil : "consumers.auto_commit_interval above half of the quiet phase"
  }

  /// Whether records of aborted transactions may take effect.
  var readsAborted: Bool { hasTransactionalInput && options.isolation == .uncommitted }

  /// The setting by which a poll may pass a record that has not taken effect yet and raise no error.
  var gapWaiver: String? {
    if isInputCompacted { return "compaction: \"everywhere\"" }
    if options.commit == .beforeProcessing { return "consumers.commit: \"before-processing\"" }
    return options.effect == .results ? "consumers.effect: \"results\"" : nil
  }
}

/// What consumers, their coordinator and sinks tell the rules.
enum ConsumerDeed: Sendable {
  /// A consumer works on these partitions from now on, and on no others.
  case claims([PartitionID], as: MemberID)
  /// A consumer has learned that it is a member of this generation.
  case enters(Generation, as: MemberID)
  /// A coordinator removes a member while the group is in this generation.
  case expelled(MemberID, in: Generation)
  /// A consumer begins with a partition where its group was.
  case begins(GroupOffset, as: MemberID)
  /// A consumer begins with a partition for which it was given no offset.
  case resets(PartitionID, as: MemberID)
  /// A poll hands records to the application, from this offset on.
  case polls(PartitionID, from: Offset)
  /// A consumer leaves its group because it is still working on the batch of its last poll.
  case exceedsPollInterval
  /// A reader passes over records because it was reset to the latest offset.
  case skips([PartitionReader.Item])
  /// An error tells the application that these offsets are deleted.
  case misses(PartitionID, from: Offset, until: Offset)
  /// The coordinator has acknowledged a commit.
  case committed([GroupOffset], as: MemberID)
  /// A record took effect, for good once the journal is on the disk up to a place.
  case tookEffect(SinkRequest, until: JournalPosition)
}

extension Sentence.Parts {
  /// Adds the number by which a record is known wherever it goes.
  mutating func appendInterpolation(intent: Int64) {
    appendInterpolation(Subject("value", name: intent))
  }
}
