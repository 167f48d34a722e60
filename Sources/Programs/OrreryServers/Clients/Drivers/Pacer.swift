import Determinism
import OrreryDrivers
import ProtocolKit

/// `clients.pacing`: operations come at the full rate after each fault and recovery, and then ever slower.
///
/// It follows only the events of the run, and so paces a script of faults as it paced the nemesis that placed them.
final class Pacer {
  /// The gap of a client doubles after so many of its operations.
  private let burst: Int
  /// For about so long it keeps the full rate first.
  private let steadyTime: Nanoseconds
  private let longestGap: Nanoseconds
  /// The operations that each client has planned since the last change.
  private var counts: SortedMap<NodeID, Int> = SortedMap()
  /// The clients that had slowed down before the last change: until they plan again, and until they are alerted.
  private var late: [NodeID] = []
  private(set) var unalerted: [NodeID] = []
  private var activeFaults: [Int] = []
  private var hasHealed: Bool = false

  /// Nil for a steady rate.
  init?(_ pacing: WorkloadOptions.Pacing, seed: UInt64, chaos: Nanoseconds, serverCount: Int) {
    switch pacing {
    case .steady: return nil
    // Half a minute outlasts the usual timeouts and backoffs of client libraries.
    case .tapering: (burst, steadyTime, longestGap) = (2, .seconds(30), .seconds(20))
    case .bursts:
      // An operation costs less where it is not replicated.
      let bursts: [Int] = serverCount == 1 ? [4, 8, 16, 24] : [2, 3, 4, 8]
      burst = Randomness(seed: seed).draw(.nodeChoice, 40 << 32).element(of: bursts) ?? 1
      (steadyTime, longestGap) = (.zero, min(chaos / 25, .seconds(2)))
    }
  }

  /// The mean gap before a client's next operation, given that at the full rate.
  func gap(of client: NodeID, atFullRate usual: Nanoseconds) -> Nanoseconds {
    let count: Int = counts[client] ?? -Int(steadyTime.count / max(usual.count, 1))
    counts[client] = count + 1
    late.removeAll { $0 == client }
    guard count > 0, usual < longestGap else { return usual }
    return min(usual * (1 << Int64(min(count / burst, 20))), longestGap)
  }

  /// Whether a client has planned its next operation at a pace that no longer applies.
  func isLate(_ client: NodeID) -> Bool { late.contains(client) }

  /// Begins a burst: a fault has begun or ended, or a server has become ready or the leader.
  func noteChange() {
    let slow: [NodeID] = counts.filter { $0.value > burst }.map(\.key)
    (late, unalerted, counts) = (late + slow, unalerted + slow, SortedMap())
  }

  /// Follows the world; returns the clients to alert.
  func follow(activeFaults: [Int], hasHealed: Bool) -> [NodeID] {
    if (activeFaults, hasHealed) != (self.activeFaults, self.hasHealed) { noteChange() }
    (self.activeFaults, self.hasHealed) = (activeFaults, hasHealed)
    defer { unalerted = [] }
    return unalerted
  }
}
