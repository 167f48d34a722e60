import Determinism
import ProtocolKit

/// A candidate, and how recent its history was when it stood.
struct ZabVote: Hashable, Sendable, Visitable {
  let leader: NodeID
  let recency: ZabRecency

  var words: Sentence { "\(leader) (\(recency.words))" }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(leader, recency)
  }
}

/// The one message of Fast Leader Election.
struct ZabNotification: Sendable, Visitable, CustomStringConvertible {
  let vote: ZabVote
  let round: Int
  /// If not, the sender follows the vote's leader, or is that leader.
  let isLooking: Bool

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(vote, round)
    visitor.visit(isLooking)
  }

  var description: String {
    "\(isLooking ? "vote for" : "settled on") \(vote.words.text) in round \(round)"
  }
}
