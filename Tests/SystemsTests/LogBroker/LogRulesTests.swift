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

  /// The rule that a deed breaks, after `n1` has committed one batch.
  private func broken(
    by deed: LogObservation, compaction: CleaningOptions.Compaction = .nowhere
  ) throws -> String? {
    var brokers = BrokerConfiguration(
      brokers: Membership([n1, n2, n3]), controllers: Membership([n4]))
    brokers.cleaning.compaction = compaction
    let clients = Membership([NodeID(40), NodeID(41)])
    var rules = LogRules(
      configuration: .init(brokers, workload: LogWorkload(), clients: clients), nodeCount: 4)
    try rules.observe(.appended(Self.partition, Self.batch), by: n1)
    try rules.observe(.counts(Self.partition, upTo: Self.batch.end, in: Self.epoch), by: n1)
    do throws(InvariantViolation) { try rules.observe(deed, by: n1) } catch {
      return error.property
    }
    return nil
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
      try broken(by: .compacted(Self.partition, log), compaction: .everywhere)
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
