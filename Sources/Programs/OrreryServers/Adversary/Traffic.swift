import Determinism
import ProtocolKit

/// Infers the parts of servers from the data that has lately arrived between them.
///
/// A leader talks with all of its followers, and sends more than it receives.
struct Traffic {
  private var scores: [Int]
  private var segments: Int = 0
  private var hub: Int = 0

  init(serverCount: Int) {
    scores = Array(repeating: 0, count: serverCount)
  }

  /// Takes in a segment; returns its sender if that has just become clearly the busiest server.
  mutating func count(bytes: Int, from sender: NodeID, to recipient: NodeID) -> NodeID? {
    // The size counts only up to a bound, so that one large value does not make a leader of who forwards it.
    scores[sender.denseIndex] += 128 + min(bytes, 256)
    scores[recipient.denseIndex] += 128
    segments += 1
    if segments % (4 * scores.count) == 0 { scores = scores.map { $0 / 2 } }
    guard 2 * scores[sender.denseIndex] > 3 * scores[hub], scores.max() == scores[sender.denseIndex]
    else { return nil }
    hub = sender.denseIndex
    return sender
  }

  /// The busiest first; ties keep their order.
  func ranking(_ servers: [NodeID]) -> [NodeID] {
    servers.sorted { scores[$0.denseIndex] > scores[$1.denseIndex] }
  }
}
