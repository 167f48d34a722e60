import Determinism
import ProtocolKit

/// Notices when the copies of a mirrored queue fork.
///
/// Mirrors choose a master from heartbeats that may be stale, without a vote. So under overlapping faults a
/// later master can lack a command that a majority has fsynced for an earlier one, although every mirror
/// follows `pause-minority` to the letter.
struct ReignAudit: Sendable {
  private struct Branch: Sendable {
    /// The reign whose first `start` commands its master took over.
    let parent: Reign
    let start: UInt64
    /// How many of its commands each follower has had on its disk.
    var copies: SortedMap<NodeID, UInt64> = SortedMap()
  }

  /// How many followers make a majority with their master.
  private let quorum: Int
  private var branches: SortedMap<Reign, Branch> = SortedMap()
  private(set) var hasForked: Bool = false

  init(of group: Membership) {
    quorum = group.majority - 1
  }

  /// Takes note that a mirror promotes itself with so many commands of an earlier reign.
  mutating func begin(_ reign: Reign, after parent: Reign, at start: UInt64) {
    // A master that lost its promotion with the power can begin the same reign with other commands.
    if branches[reign]?.copies.values.contains(where: { $0 > start }) == true { hasForked = true }
    branches[reign] = Branch(parent: parent, start: start)
    for earlier in branches.keys where earlier < reign { compare(earlier, with: reign) }
  }

  /// Takes note of what a follower has fsynced.
  mutating func copy(_ count: UInt64, of reign: Reign, on follower: NodeID) {
    guard let branch = branches[reign], count > branch.copies[follower] ?? 0 else { return }
    branches[reign]?.copies[follower] = count
    for later in branches.keys where later > reign { compare(reign, with: later) }
  }

  /// Whether the queue's rules may know of commands that the master of a reign lacks.
  func isSuperseded(_ reign: Reign) -> Bool {
    branches.contains { $0 > reign && $1.copies.count >= quorum && !$1.copies.isEmpty }
  }

  private mutating func compare(_ earlier: Reign, with later: Reign) {
    let shared = shared(by: earlier, and: later)
    let holders = branches[earlier]?.copies.values.count { $0 > shared } ?? 0
    if holders >= max(quorum, 1) { hasForked = true }
  }

  /// How many commands two reigns have in common; a parent is always the earlier reign.
  private func shared(by one: Reign, and other: Reign) -> UInt64 {
    var (pair, common) = ((one, other), UInt64.max)
    while pair.0 != pair.1 {
      let (earlier, later) = (min(pair.0, pair.1), max(pair.0, pair.1))
      guard let branch = branches[later] else { return 0 }
      (pair, common) = ((earlier, branch.parent), min(common, branch.start))
    }
    return common
  }
}
