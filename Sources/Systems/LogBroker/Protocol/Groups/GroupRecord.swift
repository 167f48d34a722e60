import Determinism
import ProtocolKit

/// How far a group is done with a partition.
struct GroupOffset: Hashable, Sendable {
  /// The partition.
  let partition: PartitionID
  /// The offset of the first record that no consumer has to process again.
  let next: Offset
  /// The leader epoch of the last record before it, by which a shortened log is noticed (KIP-320).
  let epoch: LeaderEpoch

  init(_ partition: PartitionID, next: Offset, epoch: LeaderEpoch) {
    self.partition = partition
    self.next = next
    self.epoch = epoch
  }
}

/// Which partitions a member owns in a generation.
struct GroupAssignment: Hashable, Sendable {
  /// The member.
  let member: MemberID
  /// Its partitions.
  let partitions: [PartitionID]

  init(_ member: MemberID, owns partitions: [PartitionID]) {
    self.member = member
    self.partitions = partitions
  }
}

/// What a coordinator writes to the log of its groups, from which the next coordinator knows them.
enum GroupRecord: Hashable, Sendable {
  /// Who owns what from now on; without members the group is empty.
  case generation(GroupID, Generation, [GroupAssignment])
  /// How far the group is done, as one of its members said in a generation.
  case offset(GroupID, GroupOffset, by: MemberID, Generation)
  /// The offsets of the group are no longer needed.
  case forgotten(GroupID)
}

extension GroupOffset: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(partition, next, epoch)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      try PartitionID(from: &reader), next: try Offset(from: &reader),
      epoch: try LeaderEpoch(from: &reader))
  }

  var description: String { "offset \(next) of \(partition)" }
}

extension GroupAssignment: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(member, partitions)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try MemberID(from: &reader), owns: try reader.readList())
  }

  var description: String { "\(member) owns \(partitions.inWords)" }
}

extension [PartitionID] {
  /// Their names, or that there are none.
  var inWords: String { isEmpty ? "nothing" : Sentence.list(map(\.description)) }
}

extension GroupRecord: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .generation(let group, let generation, let assignments):
      visitor.visit(case: 1, group, generation)
      visitor.visit(assignments)
    case .offset(let group, let offset, let member, let generation):
      visitor.visit(case: 2, group, offset, member)
      visitor.visit(generation)
    case .forgotten(let group): visitor.visit(case: 3, group)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let kind = try reader.readByte()
    let group = try GroupID(from: &reader)
    switch kind {
    case 1: self = .generation(group, try Generation(from: &reader), try reader.readList())
    case 2:
      self = .offset(
        group, try GroupOffset(from: &reader), by: try MemberID(from: &reader),
        try Generation(from: &reader))
    case 3: self = .forgotten(group)
    default: throw reader.failure("a record of a group")
    }
  }

  var description: String {
    switch self {
    case .generation(let group, let generation, let assignments):
      "\(generation) of \(group): "
        + (assignments.isEmpty ? "empty" : Sentence.list(assignments.map(\.description)))
    case .offset(let group, let offset, let member, let generation):
      "\(member) committed \(offset) for \(group) in \(generation)"
    case .forgotten(let group): "the offsets of \(group) have expired"
    }
  }
}

extension GroupRecord {
  /// The group that it is about.
  var group: GroupID {
    switch self {
    case .generation(let group, _, _), .offset(let group, _, _, _), .forgotten(let group): group
    }
  }
}
