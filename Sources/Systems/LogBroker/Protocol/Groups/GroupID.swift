import Determinism
import ProtocolKit

/// Consumers that share the partitions of a topic among them, and the offsets up to which they are done.
struct GroupID: MemberwiseNumber {
  /// The place of the group among those of the scenario.
  let number: UInt64

  /// The group of all consumers in a scenario.
  static let only = GroupID(0)
}

extension GroupID: SentenceSubject {
  var description: String { "group \(number + 1)" }
  var subject: Subject { Subject("group", name: self) }
}

/// A period in which every partition has at most one owner; later ones have higher numbers.
struct Generation: MemberwiseNumber {
  /// How many there were before.
  let number: UInt64

  /// Before the first: of consumers that belong to none.
  static let none = Generation(0)
}

extension Generation: SentenceSubject {
  var description: String { "generation \(number)" }
  var subject: Subject { Subject("generation", name: self) }
}

/// One life of a consumer, by an identity that it gives itself (KIP-1082), so that asking again is harmless.
struct MemberID: Hashable, Comparable, Sendable {
  /// The consumer.
  let node: NodeID
  /// How often it was started before.
  let incarnation: UInt64

  init(_ node: NodeID, incarnation: Int) {
    self.node = node
    self.incarnation = UInt64(incarnation)
  }

  /// Whether one comes before another: by consumer, then by life.
  static func < (left: MemberID, right: MemberID) -> Bool {
    (left.node, left.incarnation) < (right.node, right.incarnation)
  }
}

extension MemberID: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(node, incarnation)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    node = try NodeID(from: &reader)
    incarnation = try reader.readNumber()
  }
}

extension MemberID: SentenceSubject {
  /// The consumer, and which of its lives if it is not the first.
  var description: String {
    incarnation == 0 ? "\(node)" : "\(node) (incarnation \(incarnation + 1))"
  }

  /// The consumer, whichever life it is in.
  var subject: Subject { node.subject }
}
