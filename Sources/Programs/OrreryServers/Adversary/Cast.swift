import Determinism
import ProtocolKit

/// Which servers play the parts of a combination.
struct Cast {
  var actor: NodeID
  private let one: NodeID
  /// The leader, then its quorum, then the rest.
  private var order: [NodeID]

  /// The first server leads.
  init(_ order: [NodeID], by draw: Draw) {
    self.order = order
    one = draw.happens(.percent(25)) ? order[0] : draw.purpose(1).element(of: order) ?? order[0]
    actor = one
  }

  /// Of two servers the follower is both the quorum and the rest, as its replication may be synchronous or not.
  subscript(part: Combination.Part) -> [NodeID] {
    let majority: Int = order.count / 2 + 1
    return switch part {
    case .leader: [order[0]]
    case .quorum: Array(order[1..<majority])
    case .rest: Array(order.dropFirst(order.count == 2 ? 1 : majority))
    case .followers: Array(order.dropFirst())
    case .all: order
    case .one: [one]
    case .actor: [actor]
    case .voters: order.prefix(majority).filter { $0 != actor }
    }
  }

  mutating func promoteActor() { order = [actor] + order.filter { $0 != actor } }
}
