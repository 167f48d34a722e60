package import ProtocolKit

/// What Maelstrom counts about a run besides its history.
package struct Figures: Sendable {
  package static let allMessages: String = "messages per operation"
  package static let serverMessages: String = "server messages per operation"

  package var operations: Int = 0
  package var successes: Int = 0
  /// The messages that were sent, whether or not they arrived; those of services count as servers'.
  private var clientCount: Int = 0
  private var serverCount: Int = 0

  package init() {}

  package mutating func count(_ packet: Packet) {
    if packet.source.hasPrefix("c") || packet.destination.hasPrefix("c") {
      clientCount += 1
    } else {
      serverCount += 1
    }
  }

  package var successRate: Metric {
    Metric("successful operations", hits: successes, of: operations)
  }

  package var metrics: [Metric] {
    [
      Metric(Self.allMessages, total: clientCount + serverCount, per: operations),
      Metric(Self.serverMessages, total: serverCount, per: operations),
      successRate,
    ]
  }
}
