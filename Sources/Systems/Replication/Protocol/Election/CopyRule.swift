import Determinism
import ProtocolKit

/// Which servers keep synchronous copies, the leader among them, and how many must have a record on disk
/// before anyone is told of it.
///
/// Who wants to lead must know how far so many of them are that one has every such record: Patroni keeps
/// the same two numbers, one with the database and one with the coordination service.
struct CopyRule: Hashable, Sendable {
  let members: [NodeID]
  private let quorums: Quorums

  /// Creates the rule that so many of some servers must have a record, the leader included.
  init(_ copies: Int, of members: [NodeID]) {
    self.members = members
    quorums = Quorums(of: Membership(members), deciding: copies)
  }

  /// How many copies it takes, the leader's included.
  var copies: Int { quorums.deciding }

  /// Of how many members a candidate must know how far they are.
  var electing: Int { quorums.learning }

  /// The last position that enough members have reached.
  func reached(_ position: (NodeID) -> LogPosition) -> LogPosition {
    quorums.reached(members.map(position))
  }
}

extension CopyRule: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(members, copies)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let members = try reader.readList(of: NodeID.self)
    let copies = Int(try reader.readNumber())
    guard !members.isEmpty, (1...members.count).contains(copies) else {
      throw reader.failure("a number of copies")
    }
    self.init(copies, of: members)
  }

  var description: String {
    "\(copies) of [\(members.map(\.description).joined(separator: ", "))]"
  }
}
