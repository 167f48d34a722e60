import Determinism
import ProtocolKit
import Simulation

/// Worlds that are kept on the way of a run, so that nothing has to be computed from the beginning.
///
/// Whatever the length of the run, there are at most 64 of them, as far apart as that takes: a step
/// back in a run of a million events computes 16 thousand again.
struct Snapshots: Sendable {
  private static var most: Int { 64 }
  /// How many of the worlds that were looked at last are kept as well.
  private static var mostRecent: Int { 32 }

  /// The number of events from one to the next.
  private var spacing: UInt64 = 1_024
  /// The worlds in order; the first one is the beginning.
  private var worlds: [Simulator]
  /// The worlds that were looked at last: a user who goes step by step stays near them.
  private var recent: [Simulator] = []

  init(_ beginning: Simulator) {
    worlds = [beginning]
  }

  /// The latest one without an event.
  func last(before event: EventID) -> Simulator {
    let kept = worlds.last { $0.eventCount < event.number } ?? worlds[0]
    let near = recent.filter { $0.eventCount < event.number }
      .max { $0.eventCount < $1.eventCount }
    return near.flatMap { $0.eventCount > kept.eventCount ? $0 : nil } ?? kept
  }

  /// The latest one that is not behind an instant.
  func last(upTo instant: Instant) -> Simulator {
    worlds.last { $0.now <= instant } ?? worlds[0]
  }

  /// After which event the next one is due.
  func next(after count: UInt64) -> UInt64 { (count / spacing + 1) * spacing }

  /// Keeps a world if one is due.
  mutating func keep(_ world: Simulator) {
    guard world.eventCount.isMultiple(of: spacing),
      worlds.last.map({ $0.eventCount < world.eventCount }) ?? true
    else { return }
    worlds.append(world)
    guard worlds.count > Self.most else { return }
    spacing *= 2
    worlds.removeAll { !$0.eventCount.isMultiple(of: spacing) }
  }

  /// Keeps a world that somebody looks at, for a while.
  mutating func visit(_ world: Simulator) {
    if recent.count == Self.mostRecent { recent.removeFirst() }
    recent.append(world)
  }

  /// Forgets what will not be so any more.
  mutating func forget(after event: EventID) {
    recent.removeAll { $0.eventCount > event.number }
    worlds.removeAll { $0.eventCount > event.number }
  }
}
