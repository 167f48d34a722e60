import Determinism
import OrreryBase
import ProtocolKit

/// The records that producers know to be written, to count those that no replica has in the end.
///
/// A history shows only a part of a loss, since a consumer may have read a record before it was dropped.
struct Promises: Sendable {
  typealias Promise = (record: Record, offset: Offset)

  private var promises: SortedMap<PartitionID, [Promise]> = SortedMap()
  /// The offset before which retention has deleted records; their absence is no loss.
  private var starts: SortedMap<PartitionID, Offset> = SortedMap()
  /// The record at the highest offset that a producer was promised under `acks: "leader"`.
  private(set) var lastByLeader: SortedMap<PartitionID, Promise> = SortedMap()

  mutating func note(_ records: [WrittenRecord], isByLeaderAlone: Bool) {
    for case (let partition, let record, let offset?) in records {
      promises[partition, default: []].append((record, offset))
      if isByLeaderAlone, offset >= lastByLeader[partition]?.offset ?? .zero {
        lastByLeader[partition] = (record, offset)
      }
    }
  }

  mutating func noteDeletion(before start: Offset, in partition: PartitionID) {
    starts[partition] = max(start, starts[partition] ?? .zero)
  }

  /// How many promised records of a partition are not among some that are kept, given by their sorted intents.
  func count(of partition: PartitionID, missingFrom kept: [Int64]) -> Int {
    let start: Offset = starts[partition] ?? .zero
    return (promises[partition] ?? []).count { record, offset in
      let place: Int = kept.partitioningIndex { $0 >= record.intent }
      return offset >= start && kept[place...].first != record.intent
    }
  }
}
