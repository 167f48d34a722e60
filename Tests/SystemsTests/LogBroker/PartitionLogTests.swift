import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// The records of one partition, as one replica has them.
struct PartitionLogTests {
  /// A log whose batches have these epochs and numbers of records.
  private func log(_ batches: [(epoch: UInt64, count: Int)]) -> PartitionLog {
    var log = PartitionLog(segmentSize: 2)
    for (epoch, count) in batches {
      let records = (0..<count).map { Record(key: 0, intent: Int64($0), value: nil) }
      log.append(RecordBatch(base: log.end, epoch: LeaderEpoch(epoch), records: records))
    }
    return log
  }

  @Test func `a range of records is told inclusively and briefly, and is about each of them`() {
    let partition = PartitionID(.events, place: 0)
    let words = log([(1, 2), (1, 9)]).words(from: Offset(2), until: Offset(11), of: partition)
    #expect(words.text == "records 0, 1, 2, 3 and 5 more at offsets 2 to 10 of events-0")
    #expect(words.subjects.contains(Subject("value", name: 7)))
    #expect(words.subjects.contains(partition.subject(at: Offset(10))))
    #expect(!words.subjects.contains(partition.subject(at: Offset(11))))
  }

  @Test func `batches are found from any offset on, and end before a bound`() {
    let log = log([(1, 2), (1, 1), (2, 3), (4, 1)])
    for offset in UInt64(0)...7 {
      for bound in offset...7 {
        let found = log.batches(from: Offset(offset), to: Offset(bound)).map(\.base.number)
        let expected = [(0, 2), (2, 3), (3, 6), (6, 7)].filter { $1 > offset && $1 <= bound }
        #expect(found == expected.map { UInt64($0.0) }, "\(offset) to \(bound)")
      }
    }
    #expect(log.batches(from: .zero, to: log.end, atMost: 3).count == 2)
  }

  @Test func `a truncated log is as if the rest had never been`() {
    let batches: [(epoch: UInt64, count: Int)] = [(1, 2), (1, 1), (2, 3), (4, 1)]
    for kept in 0...4 {
      let expected = log(Array(batches.prefix(kept)))
      var truncated = log(batches)
      truncated.truncate(to: expected.end)
      #expect(truncated.end == expected.end)
      #expect(truncated.epochs == expected.epochs)
      #expect(
        truncated.batches(from: .zero, to: truncated.end)
          == expected.batches(from: .zero, to: expected.end))
    }
  }

  /// KIP-279: whoever asks again and again arrives where both logs were last the same.
  @Test func `a follower finds where its log parts from the leader's`() {
    let leader = log([(1, 3), (3, 2)])
    var follower = log([(1, 1), (2, 1), (2, 1)])
    var rounds = 0
    while let common = leader.divergence(of: follower.end, after: follower.epochs.last) {
      let own = follower.epochs.end(upTo: common.epoch, in: follower.end)
      follower.truncate(to: min(common.end, own.end))
      rounds += 1
    }
    #expect(follower.end == Offset(1))
    #expect(rounds == 1)
  }

  @Test func `the last five batches of a producer are recognised`() {
    var table = ProducerTable()
    func stamp(_ sequence: UInt64, in epoch: UInt64 = 0) -> ProducerStamp {
      ProducerStamp(id: ProducerID(1), epoch: ProducerEpoch(epoch), sequence: sequence)
    }
    func batch(_ stamp: ProducerStamp, at base: UInt64) -> RecordBatch {
      RecordBatch(
        base: Offset(base), producer: stamp, records: [Record(key: 0, intent: 0, value: nil)])
    }
    #expect(table.judge(stamp(1)) == .outOfOrder)
    for sequence in UInt64(0)..<7 {
      #expect(table.judge(stamp(sequence)) == .next)
      table.take(batch(stamp(sequence), at: 10 + sequence))
    }
    #expect(table.judge(stamp(2)) == .repeated(Offset(12)))
    #expect(table.judge(stamp(1)) == .outOfOrder)
    #expect(table.judge(stamp(8)) == .outOfOrder)
    #expect(table.judge(stamp(0, in: 1)) == .next)
    table.take(batch(stamp(0, in: 1), at: 20))
    #expect(table.judge(stamp(7)) == .fenced)
  }

  @Test func `values that do not fit together are refused`() {
    func complaint(_ change: (inout BrokerConfiguration) -> Void) -> String? {
      var configuration = BrokerConfiguration(brokers: .first(3), controllers: .first(1))
      change(&configuration)
      return configuration.complaint?.option
    }
    #expect(complaint { _ in } == nil)
    #expect(complaint { $0.replicationFactor = 4 } == "replication_factor")
    #expect(complaint { $0.leastInSync = 4 } == "min_insync_replicas")
    #expect(complaint { $0.heartbeat = .milliseconds(100) } == "session")
  }
}
