import Determinism
import Histories
import ProtocolKit

/// What every client of a queue is told.
struct QueueClients: Sendable {
  let workload: QueueWorkload
  /// The brokers of the queue, and those of its dead letters if there are any.
  let brokers: [Membership]
  let clients: Membership
  let defects: QueueDefects

  /// A node as histories know it.
  func client(_ node: NodeID, incarnation: Int) -> SequentialClient {
    SequentialClient(place: clients.place(of: node), of: clients.count, incarnation: incarnation)
  }

  /// The nodes that publish, in order.
  var publishers: [NodeID] { Array(clients.nodes.dropLast(workload.consumers)) }

  /// The nodes that consume, in order.
  var consumers: [NodeID] { Array(clients.nodes.suffix(workload.consumers)) }

  /// The brokers from which a node consumes: the last one looks after dead letters.
  func source(of node: NodeID) -> Membership {
    node == clients.nodes.last ? brokers[brokers.count - 1] : brokers[0]
  }
}

extension MessageID {
  /// The message as histories know it.
  var asValue: Value { .integer(Int64(number)) }
}
