import Determinism
import ProtocolKit

/// The latest report of each live executor; as in HDFS, the places of blocks are never stored.
struct ExecutorTable: Sendable {
  private struct Entry: Sendable {
    var report: Report?
    /// The life and sequence number of the latest report, which outlast an expiry.
    var version: (Int, Int) = (-1, 0)
    var heardAt: LocalTime?
    var hasExpired: Bool = false
  }

  private let members: Membership
  private var entries: MemberMap<Entry>

  init(_ members: Membership) {
    self.members = members
    entries = MemberMap(repeating: Entry(), of: members)
  }

  var live: [NodeID] { members.nodes.filter { entries[$0].report != nil } }

  /// Whether some executor has neither reported nor expired, so that a block may only seem lost.
  var isInSafeMode: Bool {
    members.nodes.contains { entries[$0].report == nil && !entries[$0].hasExpired }
  }

  subscript(node: NodeID) -> Report? { entries[node].report }

  func holders(of block: AttemptID) -> [NodeID] { members.nodes.filter { has($0, block: block) } }

  func isAvailable(_ block: AttemptID) -> Bool { members.nodes.contains { has($0, block: block) } }

  /// The live executors that follow a block's holders in the ring, as many as it lacks replicas.
  func targets(beside holders: [NodeID], replication: Int) -> [NodeID] {
    let first = members.place(of: holders[0])
    let others = (1..<members.count).map { members.wrapping(first + $0) }
      .filter { self[$0] != nil && !holders.contains($0) }
    return Array(others.prefix(max(0, replication - holders.count)))
  }

  /// Takes in a report unless it is overtaken, and returns whether it has news.
  mutating func hear(_ report: Report, from node: NodeID, _ effects: inout Effects<BatchMessage>)
    -> Bool
  {
    let old = entries[node]
    guard (report.life, report.sequence) > old.version else { return false }
    entries[node] = Entry(
      report: report, version: (report.life, report.sequence), heardAt: effects.now)
    guard let last = old.report else { return true }
    return last.life != report.life || last.blocks != report.blocks || last.failed != report.failed
  }

  mutating func expire(after timeout: Nanoseconds, _ effects: inout Effects<BatchMessage>) {
    for node in members.nodes where !entries[node].hasExpired {
      let heardAt = entries[node].heardAt ?? effects.now
      entries[node].heardAt = heardAt
      guard effects.now - heardAt > timeout else { continue }
      (entries[node].report, entries[node].hasExpired) = (nil, true)
      effects.mark("executor-lost")
      effects.note("the scheduler gives \(node) up, with its attempts and blocks")
      effects.observe(.lost(node))
    }
  }

  private func has(_ node: NodeID, block: AttemptID) -> Bool {
    entries[node].report?.blocks.contains { $0.id == block } ?? false
  }
}
