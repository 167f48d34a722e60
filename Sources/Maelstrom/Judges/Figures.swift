import ProtocolKit

/// What Maelstrom counts about a run besides its history.
struct Figures: Sendable {
  static let allMessages: String = "messages per operation"
  static let serverMessages: String = "server messages per operation"

  var operations: Int = 0
  var successes: Int = 0
  /// The messages that were sent, whether or not they arrived; those of services count as servers'.
  private var clientCount: Int = 0
  private var serverCount: Int = 0

  mutating func count(_ packet: Packet) {
    if packet.source.hasPrefix("c") || packet.destination.hasPrefix("c") {
      clientCount += 1
    } else {
      serverCount += 1
    }
  }

  var successRate: Metric { Metric("successful operations", hits: successes, of: operations) }

  var metrics: [Metric] {
    [
      Metric(Self.allMessages, total: clientCount + serverCount, per: operations),
      Metric(Self.serverMessages, total: serverCount, per: operations),
      successRate,
    ]
  }
}
