import Determinism
import ProtocolKit
import Simulation

/// How long the faults of a run may hold up a correct program after they have ended.
///
/// It follows only the events of the run, so a script of faults gets the same time as the nemesis that placed them.
final class Aftermath {
  /// TCP's longest pause between two retransmissions, and a usual cap of exponential backoff.
  static let longest: Nanoseconds = .seconds(120)
  /// By then the keep-alive of the usual runtimes and servers has probed an idle connection; Go's takes 15 or 30 s.
  static let usualKeepAlive: Nanoseconds = .seconds(60)
  /// Up to this length of an outage TCP retransmits within 26 s, which the usual deadlines cover.
  private static let shortOutage: Nanoseconds = .seconds(50)
  private static let smallestStep: Nanoseconds = .milliseconds(20)

  /// When the last backoff is over, and the last time that a fast wall clock has shown has come.
  private(set) var end: LocalTime = LocalTime(nanoseconds: 0)
  private(set) var firstFault: Nanoseconds?
  private var outages: [(entry: Int, start: Instant)] = []
  /// How far each wall clock was ahead of its monotonic clock at first, and at the last look.
  private var offsets: SortedMap<NodeID, (first: Nanoseconds, last: Nanoseconds)> = SortedMap()

  func follow(_ state: ChaosState) {
    let now: Nanoseconds = state.now - Instant.start
    if firstFault == nil, !state.active.isEmpty { firstFault = now }
    for (entry, start) in outages
    where !state.active.contains(entry) && state.now - start > Self.shortOutage {
      // A delay that doubles is at most as long as all before it.
      end = max(end, LocalTime(nanoseconds: now.count) + min(state.now - start, Self.longest))
    }
    outages.removeAll { !state.active.contains($0.entry) }
    for entry in state.active where !outages.contains(where: { $0.entry == entry }) {
      guard Self.isOutage(state.plan.entries[entry].fault) else { continue }
      // Faults that overlap are one outage to a program that retries.
      outages.append((entry, outages.map(\.start).min() ?? state.now))
    }
  }

  /// Whether a fault can refuse a series of retries until it ends.
  private static func isOutage(_ fault: Fault) -> Bool {
    let kind: FaultKind = fault.kind
    guard kind.layer != .clock else { return kind.has(.delaysReplies) }
    return kind.timing == .atFirstChance
      ? !fault.strikesOnce : !kind.isOfInstant && !kind.isPermanent
  }

  /// Looks at a node's wall clock; returns how far that has stepped since the last look, if it has.
  func follow(wallClock: LocalTime, of node: NodeID, at now: LocalTime, isHealed: Bool)
    -> Nanoseconds?
  {
    let offset: Nanoseconds = wallClock - now
    let (first, last): (Nanoseconds, Nanoseconds) = offsets[node] ?? (offset, offset)
    offsets[node] = (first, offset)
    // A lease or a due time that it stamps now outlasts the heal, which sets the clock back.
    if !isHealed, offset - first > Self.smallestStep {
      end = max(end, now + min(offset - first, Self.longest))
    }
    return max(offset - last, last - offset) > Self.smallestStep ? offset - last : nil
  }
}
