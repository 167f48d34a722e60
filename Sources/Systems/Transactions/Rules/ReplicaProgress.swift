import Determinism
import ProtocolKit
import StorageEngines

/// How far each replica has come, and whether it has had the chance to catch up since the heal.
struct ReplicaProgress: Sendable {
  private struct Standing: Sendable {
    var csn: UInt64 = 0
    /// False while it is down, and after it has stopped on corruption.
    var isServing: Bool = false
    /// Its first and its latest poll since the heal.
    var polls: ClosedRange<LocalTime>?
  }

  /// How long a replica must have been polling since the heal to be judged.
  private let grace: Nanoseconds

  private var servers: SortedMap<NodeID, Standing> = SortedMap()
  private var exposedAtHeal: UInt64?

  /// The clients' timeout is what the scenario allows for a round trip.
  init(clientTimeout: Nanoseconds) { grace = max(clientTimeout * 2, .milliseconds(300)) }

  mutating func heal(at exposed: UInt64) { exposedAtHeal = exposed }

  mutating func crash(_ node: NodeID) { servers[node] = nil }

  mutating func see(_ server: Server, pollingAt now: LocalTime?) {
    var standing = servers[server.id] ?? Standing()
    standing.csn = server.lastCommit
    standing.isServing = server.storage.engine?.failure == nil
    if let now, exposedAtHeal != nil { standing.polls = (standing.polls?.lowerBound ?? now)...now }
    servers[server.id] = standing
  }

  /// A replica's last commit and the one that it owes; nil if it has had no chance to get there.
  func due(of replica: NodeID, following primary: NodeID) -> (csn: UInt64, wanted: UInt64)? {
    guard let exposedAtHeal, servers[primary]?.isServing == true, let standing = servers[replica],
      standing.isServing, let polls = standing.polls,
      polls.upperBound - polls.lowerBound >= grace
    else { return nil }
    return (standing.csn, exposedAtHeal)
  }
}
