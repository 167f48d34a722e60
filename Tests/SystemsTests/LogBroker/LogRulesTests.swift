import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// Deeds that contradict the log or the disk, shown to the rules directly.
struct LogRulesTests {
  private static let partition: PartitionID = LogScript.partition
  private static let epoch: LeaderEpoch = LeaderEpoch.zero.next
  private static let batch: RecordBatch = RecordBatch(
    epoch: epoch, producer: ProducerStamp(id: ProducerID(1), epoch: .zero, sequence: 0),
    records: [Record(key: 0, intent: 1, value: .number(1))])

  /// The rules after `n1` has committed one batch.
  private func rules(_ change: (inout BrokerConfiguration) -> Void = { _ in }) throws -> LogRules {
    var brokers = BrokerConfiguration(
      brokers: Membership([n1, n2, n3]), controllers: Membership([n4]))
    change(&brokers)
    let clients = Membership([NodeID(40), NodeID(41)])
    var rules = LogRules(
      configuration: .init(brokers, workload: LogWorkload(), clients: clients), nodeCount: 4)
    try rules.observe(.appended(Self.partition, Self.batch), by: n1)
    try rules.observe(.counts(Self.partition, upTo: Self.batch.end, in: Self.epoch), by: n1)
    return rules
  }

  private func broken(by step: () throws -> Void) -> String? {
    #expect(throws: InvariantViolation.self, performing: step)?.property
  }

  /// The rule that the next deed of `n1` breaks.
  private func broken(
    by deed: LogObservation, _ change: (inout BrokerConfiguration) -> Void = { _ in }
  ) throws -> String? {
    var rules = try rules(change)
    do throws(InvariantViolation) { try rules.observe(deed, by: n1) } catch {
      return error.property
    }
    return nil
  }

  @Test func `only the one leader of an epoch acknowledges in it`() throws {
    var (rules, producers) = (try rules(), ProducerTable())
    producers.take(Self.batch)
    let leads = LogObservation.leads(Self.partition, Self.epoch, producers)
    try rules.observe(leads, by: n1)
    let acknowledged = { LogObservation.acknowledged(Self.partition, until: Offset(1), in: $0) }
    try rules.observe(acknowledged(Self.epoch), by: n1)
    #expect(
      broken { try rules.observe(acknowledged(Self.epoch.next), by: n1) } == "one-leader-per-epoch")
    #expect(broken { try rules.observe(leads, by: n2) } == "one-leader-per-epoch")
  }

  @Test func `a broker counts another record than the committed one`() throws {
    var (rules, other) = (try rules(), Self.batch)
    other.epoch = Self.epoch.next
    try rules.observe(.appended(Self.partition, other), by: n2)
    try rules.observe(.appended(Self.partition, Self.batch), by: n3)
    let counts = LogObservation.counts(Self.partition, upTo: Offset(1), in: other.epoch)
    try rules.observe(counts, by: n3)
    #expect(broken { try rules.observe(counts, by: n2) } == "equal-below-watermark")
  }

  @Test func `a broker truncates below its high watermark`() throws {
    #expect(try broken(by: .truncated(Self.partition, to: .zero)) == "watermark-is-kept")
    #expect(try broken(by: .truncated(Self.partition, to: Offset(1))) == nil)
  }

  @Test(arguments: [(10, "retained-for-so-long"), (11, nil)] as [(Int64, String?)])
  func `a record is deleted only after its retention`(age: Int64, rule: String?) throws {
    let deed = LogObservation.retained(
      Self.partition, from: Offset(1), at: LocalTime(nanoseconds: age))
    #expect(try broken(by: deed) { $0.cleaning.retention = Nanoseconds(10) } == rule)
  }

  @Test(arguments: [(false, "view-is-complete"), (true, nil)] as [(Bool, String?)])
  func `a view has the latest record of a key`(hasRecord: Bool, rule: String?) throws {
    var view = LogView()
    if hasRecord { view.take(Self.batch.records[0], at: .zero) }
    #expect(
      try broken(by: .viewed(Self.partition, view, upTo: Offset(1))) { $0.hasViews = true } == rule)
  }

  @Test func `a follower reports a record only once it is synced`() throws {
    var rules = try rules()
    let outline = LogOutline(end: Offset(1), lastEpoch: Self.epoch, batchCount: 1)
    try rules.observe(.changed(Self.partition, to: outline, at: JournalPosition(1)), by: n2)
    let fetch = FetchRequest(
      id: RequestID(1), partition: Self.partition, reader: .replica(BrokerEpoch(1), in: Self.epoch),
      offset: Offset(1), lastEpoch: Self.epoch)
    rules.observeSend(of: .fetch(fetch), from: n2, to: n1)
    #expect(broken { try rules.judgeClaims(of: n2, synced: .start) } == "reported-is-flushed")
    rules.observeSend(of: .fetch(fetch), from: n2, to: n1)
    try rules.judgeClaims(of: n2, synced: JournalPosition(1))
  }

  @Test func `a coordinator hands out an epoch only once it is committed`() throws {
    var rules = try rules { $0.hasTransactions = true }
    let state = TransactionState(producer: TransactionalID(1), epoch: ProducerEpoch(1))
    let reply = TransactionReply(
      id: RequestID(1), producer: state.producer, body: .ready(state.epoch))
    rules.observeSend(of: .transacted(reply), from: n1, to: NodeID(40))
    #expect(broken { try rules.judgeTransactionMessages(of: n1) } == "transaction-stages")
    try rules.judge(
      coordinated: RecordBatch(records: [Record(key: 1, intent: 0, value: .transaction(state))]))
    rules.observeSend(of: .transacted(reply), from: n1, to: NodeID(40))
    try rules.judgeTransactionMessages(of: n1)
  }

  @Test func `a known bug waives the one rule that it names`() throws {
    let deed = LogObservation.read(Self.partition, Offset.zero..<Offset(1), [], .committed)
    #expect(try broken(by: deed) { $0.defects = .unverifiedTransaction } == nil)
    #expect(try broken(by: deed) { $0.defects = .uncleanElection } == "reads-match-log")
    let waivers = try rules { $0.defects = .unverifiedTransaction }.caveats.waivers
    #expect(waivers.map(\.rule) == ["reads-match-log"])
  }

  @Test func `a broker recovers a log that it never journaled`() throws {
    let outline = LogOutline(end: Offset(1), lastEpoch: Self.epoch, batchCount: 1)
    #expect(try broken(by: .replayed([(Self.partition, outline)])) == "restart-recovers-log")
    #expect(
      try broken(by: .recovered(Self.partition, watermark: Offset(2))) == "restart-recovers-log")
  }

  @Test func `a leader has forgotten a producer`() throws {
    let deed = LogObservation.leads(Self.partition, Self.epoch, ProducerTable())
    #expect(try broken(by: deed) == "producer-state-follows-log")
  }

  @Test func `a consumer passes over a record`() throws {
    let offsets = Offset.zero..<Offset(1)
    #expect(try broken(by: .read(Self.partition, offsets, [], .committed)) == "reads-match-log")
    #expect(try broken(by: .read(Self.partition, offsets, Self.batch.items, .committed)) == nil)
  }

  @Test func `compaction removes the only record of a key`() throws {
    var (log, empty) = (PartitionLog(segmentSize: 1), Self.batch)
    empty.records = [.removed]
    log.append(empty)
    #expect(
      try broken(by: .compacted(Self.partition, log)) { $0.cleaning.compaction = .everywhere }
        == "compaction-keeps-latest")
  }

  @Test func `a broker knows of a registration that was never decided`() throws {
    var image = ClusterImage()
    image.brokers[n1] = .init(epoch: BrokerEpoch(1), incarnation: 0, release: 1, isFenced: false)
    #expect(try broken(by: .adopted(image)) == "metadata-agrees")
  }

  @Test func `a replica outside the ISR is elected`() throws {
    var image = ClusterImage(version: 1)
    image.partitions[Self.partition] = PartitionState(replicas: [n1, n2, n3], leader: n2)
    #expect(try broken(by: .decided(image)) == "elections-are-justified")
  }
}
