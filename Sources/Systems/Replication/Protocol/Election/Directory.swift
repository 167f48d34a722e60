import Consensus
import Determinism
import ProtocolKit

/// Who leads a shard, and by what rule its records are copied, as the coordination service keeps it.
struct Tenure: Hashable, Sendable {
  /// Tells one state of an entry from all others.
  struct Version: Hashable, Comparable, Sendable {
    let epoch: Epoch
    /// How often the leader has said that it lives.
    let renewals: UInt64

    static func < (left: Version, right: Version) -> Bool {
      (left.epoch, left.renewals) < (right.epoch, right.renewals)
    }
  }

  let version: Version
  let leader: NodeID
  let rule: CopyRule

  var epoch: Epoch { version.epoch }
}

/// The coordination service of replicated databases: one entry for each shard, changed by any server that knows
/// what it was.
///
/// It has no clocks. A server that finds an entry unchanged for the time of a lease, on a clock of its own,
/// may take over; so do clients of Kubernetes' leases and of the lock client for DynamoDB.
struct Directory: ReplicatedApplication {
  /// Replaces the entry of a shard if it still has the expected version.
  struct Command: Hashable, Sendable {
    let shard: UInt64
    let expected: Tenure.Version?
    let tenure: Tenure
  }

  /// Asks for the entry of a shard.
  struct Query: Hashable, Sendable {
    let shard: UInt64
  }

  /// The entry of the shard after whatever was asked.
  struct Response: Hashable, Sendable {
    let tenure: Tenure?
  }

  private var tenures = SortedMap<UInt64, Tenure>()

  init() {}

  mutating func apply(_ command: Command) -> Response {
    if tenures[command.shard]?.version == command.expected {
      tenures[command.shard] = command.tenure
    }
    return Response(tenure: tenures[command.shard])
  }

  func answer(_ query: Query) -> Response { Response(tenure: tenures[query.shard]) }

  func visitFields(_ visitor: inout some FieldVisitor) {
    for (shard, tenure) in tenures {
      visitor.visit(shard, tenure)
    }
  }
}

extension Tenure: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(version, leader, rule)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    version = try Version(from: &reader)
    leader = try NodeID(from: &reader)
    rule = try CopyRule(from: &reader)
  }

  var description: String {
    """
    lease of \(leader) for epoch \(epoch.number), renewal \(version.renewals), quorum \
    \(rule)
    """
  }
}

extension Tenure.Version: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, renewals)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(epoch: try Epoch(from: &reader), renewals: try reader.readNumber())
  }
}

extension Directory.Command: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(shard, expected)
    visitor.visit(tenure)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      shard: try reader.readNumber(),
      expected: try reader.readOptional(Tenure.Version.self),
      tenure: try Tenure(from: &reader))
  }

  var description: String { "register \(tenure)" }
}

extension Directory.Query: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(shard) }

  var description: String { "read the lease" }
}

extension Directory.Response: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(tenure) }

  var description: String { tenure?.description ?? "no lease" }
}
