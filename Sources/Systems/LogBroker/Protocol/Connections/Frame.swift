import Determinism
import ProtocolKit

/// One connection from a client to a broker.
struct ConnectionID: Hashable, Sendable {
  /// A node that both produces and consumes has a connection for each, as Kafka's clients do.
  enum Channel: UInt8, Comparable, Sendable {
    case producer = 1
    case consumer

    static func < (left: Channel, right: Channel) -> Bool { left.rawValue < right.rawValue }
  }

  let channel: Channel
  /// The client's incarnation.
  let life: UInt64
  /// Chosen by the broker, and higher after each reset and each restart of the broker.
  var number: UInt64
}

/// The place of a request on its connection.
struct Frame: Hashable, Sendable {
  let connection: ConnectionID
  /// How many requests were sent on the connection before this one.
  let sequence: UInt64
}

/// What happens to a Produce request on an ordered connection, for the rules.
enum ProduceDeed: Sendable {
  /// A producer has sent it; a retry is another send.
  case sent(RequestID, PartitionID, broker: NodeID)
  /// A leader has appended its batch.
  case appended(RequestID, PartitionID, client: NodeID)
}

extension ConnectionID: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: channel.rawValue, life, number)
  }
}

extension Frame: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(connection, sequence)
  }
}
