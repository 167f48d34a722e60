import Determinism
import ProtocolKit

/// The rules of watchers.
enum WatchRule: Int, RuleName {
  case inOrder, gapless, agreement, delivers

  var rule: Rule {
    switch self {
    case .inOrder:
      Rule(
        "watch-in-order",
        "a watcher sees the versions of the configuration in increasing order",
        because: "A watcher that goes back acts on a configuration that was replaced.")
    case .gapless:
      Rule(
        "watch-gapless",
        "a client that watches the lock service for changes misses no event",
        because:
          """
          A watcher builds its state from every event. A watch must continue from the last \
          revision that was read or seen, or the changes in between are lost.
          """)
    case .agreement:
      Rule(
        "watch-agreement", "all watchers see the same value for a version",
        because:
          "Watchers that disagree about a version act against each other, and none can detect it."
      )
    case .delivers:
      Rule(
        "watch-delivers", "an acknowledged version reaches every watcher within the bound",
        because: "A watcher that is never notified acts on a stale configuration for good.")
    }
  }
}

/// What watchers of a configuration must see: every version once, in order, and soon.
struct WatchRules: RuleKeeper {
  var counts = RuleCounts<WatchRule>()
  /// The last version that each watcher took over, in all its lives.
  private var latest = SortedMap<NodeID, UInt64>()
  private var values = SortedMap<UInt64, Int64>()
  /// The versions that a publisher was told of, and when.
  private var promised: [(version: UInt64, time: Instant)] = []
  private let bound: Nanoseconds

  init(bound: Nanoseconds) {
    self.bound = bound
  }

  mutating func observe(
    _ adoption: Adoption, by node: NodeID
  ) throws(InvariantViolation) {
    let last = latest[node] ?? 0
    latest[node] = adoption.version
    counts[.inOrder] += 1
    guard adoption.version >= last, adoption.isRead || adoption.version > last else {
      throw WatchRule.inOrder.broken(
        "a watcher saw a version that was not new",
        detail: """
          watcher \(node) adopted version \(Subject("version", name: adoption.version)) after \
          version \(Subject("version", name: last))
          """)
    }
    guard !adoption.isRead else { return }
    counts[.gapless] += 1
    guard adoption.version == last + 1 else {
      throw WatchRule.gapless.broken(
        "a watcher missed a version",
        detail: """
          watcher \(node) went from version \(Subject("version", name: last)) straight to version \
          \(Subject("version", name: adoption.version)), and never saw what came \
          between\(about: Subject("version", name: adoption.version - 1))
          """)
    }
    counts[.agreement] += 1
    let value = values[adoption.version] ?? adoption.value
    values[adoption.version] = value
    guard value == adoption.value else {
      throw WatchRule.agreement.broken(
        "two watchers saw different values of one version",
        detail: """
          version \(Subject("version", name: adoption.version)) is \(adoption.value) for watcher \
          \(node), but was \(value) for another
          """)
    }
  }

  /// Judges whether a watch went on where it had stopped.
  mutating func observe(_ step: WatchStep, by node: NodeID) throws(InvariantViolation) {
    try require(
      .gapless, that: step.behind <= step.seen, otherwise: "a watcher missed an event",
      detail: "the watch of \(node) went on after revision \(step.behind), not \(step.seen)")
  }

  /// Notes when a publisher was told that a version is written.
  mutating func promise(_ version: UInt64, at time: Instant) {
    guard version > promised.last?.version ?? 0 else { return }
    promised.append((version, time))
  }

  /// Judges at the end who has not heard of what was written long enough before.
  mutating func judgeEnd(
    at end: Instant, watchers: [NodeID]
  ) throws(InvariantViolation) {
    guard let owed = promised.last(where: { end - $0.time > bound }) else { return }
    for node in watchers {
      counts[.delivers] += 1
      let version = latest[node] ?? 0
      guard version < owed.version else { continue }
      throw WatchRule.delivers.broken(
        "a watcher never heard of a version",
        detail: """
          watcher \(node) is still at version \(Subject("version", name: version)), though \
          version \(Subject("version", name: owed.version)) was acknowledged at \(owed.time)
          """)
    }
  }
}
