import Determinism
import ProtocolKit

extension ClusterMetadata.Command: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .register(let node, let incarnation, let release, let isComplete):
      visitor.visit(case: 1, node, incarnation)
      visitor.visit(release, isComplete)
    case .fence(let node, let epoch): visitor.visit(case: 2, node, epoch)
    case .unfence(let node, let epoch): visitor.visit(case: 3, node, epoch)
    case .alterInSync(let proposal): visitor.visit(case: 4, proposal)
    case .electPreferred: visitor.visit(case: 5)
    case .reassign(let partition, let target, let version):
      visitor.visit(case: 6, partition, target)
      visitor.visit(version)
    case .startPartitions: visitor.visit(case: 7)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1:
      self = .register(
        try NodeID(from: &reader), incarnation: Int(try reader.readNumber()),
        release: try reader.readNumber(), isComplete: try reader.readFlag())
    case 2: self = .fence(try NodeID(from: &reader), try BrokerEpoch(from: &reader))
    case 3: self = .unfence(try NodeID(from: &reader), try BrokerEpoch(from: &reader))
    case 4: self = .alterInSync(try InSyncProposal(from: &reader))
    case 5: self = .electPreferred
    case 6:
      self = .reassign(
        try PartitionID(from: &reader), to: try reader.readList(), after: try reader.readNumber())
    case 7: self = .startPartitions
    default: throw reader.failure("a change of the cluster's metadata")
    }
  }

  var description: String {
    switch self {
    case .register(let node, let incarnation, _, let isComplete):
      "register \(node), incarnation \(incarnation + 1)"
        + (isComplete ? "" : ", whose log may be incomplete")
    case .fence(let node, _): "fence \(node)"
    case .unfence(let node, _): "unfence \(node)"
    case .alterInSync(let proposal):
      "set the ISR of \(proposal.partition) to \(proposal.members.map(\.node).asSet)"
    case .electPreferred: "elect preferred leaders"
    case .startPartitions: "start the partitions without their missing replicas"
    case .reassign(let partition, let target, _):
      "reassign \(partition) to \(Sentence.list(target.map(\.description)))"
    }
  }
}

extension InSyncProposal: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(partition, leader, epoch, version)
    visitor.visit(members)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      partition: try PartitionID(from: &reader), leader: try NodeID(from: &reader),
      epoch: try LeaderEpoch(from: &reader), version: try reader.readNumber(),
      members: try reader.readList())
  }
}

extension InSyncProposal.Member: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(node, epoch)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(node: try NodeID(from: &reader), epoch: try BrokerEpoch(from: &reader))
  }
}

extension ClusterMetadata.Query: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {}

  var description: String { "which version" }
}

extension ClusterMetadata.Response: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(version) }

  var description: String { "version \(version)" }
}
