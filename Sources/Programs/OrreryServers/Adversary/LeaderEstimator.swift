import Determinism
import ProtocolKit

/// Guesses which server leads from the data that servers have lately exchanged.
///
/// A leader talks with all of its followers, and sends more than it receives.
struct LeaderEstimator {
  /// What a segment adds to the scores of both of its ends.
  ///
  /// The leader is an end of most segments, however small they are.
  private static let segmentScore: Int = 128
  /// A segment's size adds to its sender's score only up to this bound, so that forwarding one large value does not
  /// make a follower look like the leader.
  private static let mostCountedBytes: Int = 256
  /// All scores are halved after this many segments for each server.
  ///
  /// A shorter memory notices a new leader sooner, and is fooled more easily.
  private static let halfLife: Int = 4
  /// A server replaces the presumed leader once its score is 3/2 of that one's, so that the estimate does not flap
  /// between similar scores.
  private static let lead: (numerator: Int, denominator: Int) = (3, 2)

  /// For each server, a decaying measure of its recent traffic.
  private var scores: [Int]
  private var segments: Int = 0
  private var presumedLeader: Int = 0

  init(serverCount: Int) {
    scores = Array(repeating: 0, count: serverCount)
  }

  /// Takes in a segment between two servers; returns the sender if it has just become clearly the busiest server.
  mutating func count(bytes: Int, from sender: NodeID, to recipient: NodeID) -> NodeID? {
    scores[sender.denseIndex] += Self.segmentScore + min(bytes, Self.mostCountedBytes)
    scores[recipient.denseIndex] += Self.segmentScore
    segments += 1
    if segments % (Self.halfLife * scores.count) == 0 { scores = scores.map { $0 / 2 } }
    guard
      Self.lead.denominator * scores[sender.denseIndex] > Self.lead.numerator
        * scores[presumedLeader], scores.max() == scores[sender.denseIndex]
    else { return nil }
    presumedLeader = sender.denseIndex
    return sender
  }

  /// Sorts servers by their recent traffic, with the busiest first; ties keep their order.
  func ranking(_ servers: [NodeID]) -> [NodeID] {
    servers.sorted { scores[$0.denseIndex] > scores[$1.denseIndex] }
  }
}
