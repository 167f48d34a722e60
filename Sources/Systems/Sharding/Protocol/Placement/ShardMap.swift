import Determinism
import ProtocolKit

/// Which group owns which slots; the placement service numbers its maps from zero.
struct ShardMap: Hashable, Sendable {
  /// The slots from `start` up to the start of the next partition.
  struct Partition: Hashable, Sendable {
    let start: Int
    var owner: Int
  }

  var epoch: Int = 0
  /// How many steps of the script are done.
  var steps: Int = 0
  /// The groups that may own partitions, in ascending order.
  var members: [Int] = []
  var partitions: [Partition] = []

  func slots(ofPartition place: Int) -> SlotSet {
    let end = place + 1 < partitions.count ? partitions[place + 1].start : SlotSet.capacity
    return SlotSet(partitions[place].start..<end)
  }

  /// The slots of each group.
  func shares(among count: Int) -> [SlotSet] {
    var shares = [SlotSet](repeating: SlotSet(), count: count)
    for (place, partition) in partitions.enumerated() {
      shares[partition.owner] = shares[partition.owner] | slots(ofPartition: place)
    }
    return shares
  }
}

extension ShardMap: Visitable, BinaryCodable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, steps)
    visitor.visit(members.count)
    for member in members { visitor.visit(member) }
    visitor.visit(partitions.count)
    for partition in partitions {
      visitor.visit(partition.start, partition.owner)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    (epoch, steps) = (try reader.readInt(), try reader.readInt())
    for _ in 0..<(try reader.readInt()) { members.append(try reader.readInt()) }
    for _ in 0..<(try reader.readInt()) {
      partitions.append(Partition(start: try reader.readInt(), owner: try reader.readInt()))
    }
  }

  var description: String {
    let names = Sentence.list(members.map { Subject.group($0).name })
    return "map \(epoch) (\(partitions.count, of: "partition") on \(names))"
  }
}
