import Determinism
import ProtocolKit

/// Says which servers each `Combination.Target` stands for while one combination is played.
struct TargetAssignment {
  /// How often the target `one` is the leader by choice, since the leader serves the writes; otherwise it is any
  /// server.
  private static let leaderBias: Ratio = .percent(25)

  /// The server whose event ended the last wait.
  var trigger: NodeID
  /// The server that the target `one` stands for.
  private let one: NodeID
  /// All servers of the combination: the leader, then the followers of its quorum, then the rest.
  private var order: [NodeID]

  /// Takes the servers with the leader first.
  init(_ order: [NodeID], by draw: Draw) {
    precondition(!order.isEmpty, "a combination needs a server")
    self.order = order
    one = draw.happens(Self.leaderBias) ? order[0] : draw.purpose(1).element(of: order) ?? order[0]
    trigger = one
  }

  /// The servers that a target stands for.
  ///
  /// With two servers, the follower is both the quorum and the rest, since its replication may be synchronous or not.
  subscript(target: Combination.Target) -> [NodeID] {
    let majority: Int = order.count / 2 + 1
    return switch target {
    case .leader: [order[0]]
    case .quorum: Array(order[1..<majority])
    case .rest: Array(order.dropFirst(order.count == 2 ? 1 : majority))
    case .followers: Array(order.dropFirst())
    case .all: order
    case .one: [one]
    case .trigger: [trigger]
    case .voters: order.prefix(majority).filter { $0 != trigger }
    }
  }

  /// Makes the server that ended the last wait the leader.
  mutating func promoteTrigger() { order = [trigger] + order.filter { $0 != trigger } }
}
