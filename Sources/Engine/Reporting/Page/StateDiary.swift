import Determinism
package import Exploration
import ProtocolKit
import Simulation

/// The states of a run's nodes, for a page to show event by event.
package struct StateDiary: Sendable {
  /// How many events in a row are kept: looking into a machine takes longer than its work.
  private static let eventsByView: Int = 10_000
  private static let eventsByReflection: Int = 3_000
  /// How many of them follow the violation.
  private static let eventsAfter: Int = 200

  @Boxed private var beginning: Simulator
  private let events: ChunkedLog<TraceEvent>

  /// Prepares to go through a recorded run again.
  package init(of run: StudiedRun, recorded record: RunRecord) {
    var run = run
    run.go(to: EventID.genesis)
    (beginning, events) = (run.world, record.recorder.events)
  }

  /// The changes in the events up to `focus`, and in those of the story, where the fields of `actors` are kept too.
  func changes(upTo focus: Int, story: Set<Int>, actors: [NodeID]) -> StateChanges {
    var world = beginning
    let cluster = world.configuration.cluster
    let everyone = cluster.servers + cluster.clients.filter(actors.contains)
    var started = world
    try? started.run(through: EventID(UInt64(min(events.count, cluster.nodeCount))))
    let hasViews = cluster.servers.allSatisfy { started.stateView(of: $0) != nil }
    let last = min(events.count, focus + Self.eventsAfter)
    let first = max(1, last - (hasViews ? Self.eventsByView : Self.eventsByReflection))
    var changes = StateChanges(from: first, to: last)
    for number in story.union(first..<last + 1).sorted() where number <= events.count {
      let isOfStory = story.contains(number)
      let nodes = isOfStory ? everyone : cluster.servers
      // What happened since the last look belongs to the event before, and is not shown as this one's change.
      if isOfStory || number == first {
        try? world.run(through: EventID(UInt64(number - 1)))
        for node in nodes { changes.look(at: node, in: world, isThorough: isOfStory) }
      }
      // A violated invariant ends the run, and leaves the state that violates it.
      try? world.run(through: EventID(UInt64(number)))
      let event = events[number - 1]
      for node in nodes where isOfStory || event.kind.isOfWorld || node == event.node {
        changes.look(at: node, in: world, isThorough: isOfStory)
      }
    }
    return changes
  }
}
