import Determinism
import ProtocolKit

/// Compares what leaders append with what producers sent them.
struct SendOrderAudit: Sendable {
  private struct Route: Comparable, Sendable {
    let client: NodeID
    let broker: NodeID
    let partition: PartitionID

    static func < (left: Route, right: Route) -> Bool {
      (left.client, left.broker, left.partition) < (right.client, right.broker, right.partition)
    }
  }

  /// The sends since the one that was appended last, oldest first.
  private var sends: SortedMap<Route, [RequestID]> = SortedMap()

  mutating func send(
    _ request: RequestID, for partition: PartitionID, from client: NodeID, to broker: NodeID
  ) {
    sends[Route(client: client, broker: broker, partition: partition), default: []].append(request)
  }

  /// Takes note of an append, and returns whether the appends still form a subsequence of the sends.
  mutating func append(
    _ request: RequestID, to partition: PartitionID, from client: NodeID, at broker: NodeID
  ) -> Bool {
    let route = Route(client: client, broker: broker, partition: partition)
    guard let place = sends[route]?.firstIndex(of: request) else { return false }
    sends[route]?.removeFirst(place + 1)
    return true
  }
}

extension LogRules {
  mutating func judge(_ deed: ProduceDeed, by node: NodeID) throws(InvariantViolation) {
    switch deed {
    case .sent(let request, let partition, let broker):
      sendOrder.send(request, for: partition, from: node, to: broker)
    case .appended(let request, let partition, let client):
      let isInOrder = sendOrder.append(request, to: partition, from: client, at: node)
      try require(
        .sendOrder, that: isInOrder,
        otherwise: "a batch was appended twice or out of order without a retry",
        detail:
          """
          \(node) appended request \(request.number) of \(client) to \(partition) again or out \
          of send order, without a retry
          """)
    }
  }
}
