import ProtocolKit
import Supervisor
import Text

/// Counts a server's failed starts during the boot that ended alike, although it had nothing left to wait for.
///
/// A restart is also the usual way to wait for a database, so only those exits show a mistake in the set-up.
struct RepeatedExits {
  /// So many alike exits end the boot; each start of a framework costs seconds of CPU time.
  static let most: Int = 3

  private var last: (end: ProgramFailure, shape: UInt64)?
  private var count: Int = 0

  /// Takes in a failed start; returns whether the boot should end with it.
  mutating func add(_ end: ProgramFailure, of node: HostedNode, in cluster: Cluster) -> Bool {
    let shape: UInt64 = LogShape.of(node.log.lastLine ?? "")
    let isAlike: Bool = last?.end == end && last?.shape == shape
    // A server that counts as ready at once may not serve yet, which matters only to one that has tried to reach it.
    let mayWait: Bool = cluster.servers.contains { other in
      guard other !== node, !other.isSpare, other.state != .stopped else { return false }
      return node.habits.hasContacts
        ? !other.isUp || other.state == .ready && !other.health.isProven
        : !other.isUp && !other.failsAtEachStart
    }
    (last, count) = ((end, shape), mayWait ? 0 : isAlike ? count + 1 : 1)
    return count >= Self.most
  }
}
