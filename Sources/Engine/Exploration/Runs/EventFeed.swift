import Determinism
import ProtocolKit
import Simulation

/// Hands over the events of a slow run while it goes on.
final class EventFeed: @unchecked Sendable {
  @TaskLocal private static var request: EventFeed?

  /// Only the thread of the run uses these.
  private let take: (TraceEvent) -> Void
  private var isTaken: Bool = false

  private init(take: @escaping (TraceEvent) -> Void) {
    self.take = take
  }

  static func observing<Result>(
    by take: @escaping (TraceEvent) -> Void, during work: () -> Result
  ) -> Result {
    $request.withValue(EventFeed(take: take), operation: work)
  }

  /// Only the first run gets the feed.
  static func takeRequest() -> EventFeed? {
    guard let feed = request, !feed.isTaken else { return nil }
    feed.isTaken = true
    return feed
  }

  /// Runs a world to its end, one event at a time.
  func follow(_ world: inout Simulator) throws(InvariantViolation) {
    var taken: Int = 0
    while true {
      let next: UInt64 = world.eventCount + 1
      try world.run(through: EventID(next))
      guard world.eventCount >= next else { return }
      for place in taken..<world.recorder.events.count { take(world.recorder.events[place]) }
      taken = world.recorder.events.count
    }
  }
}
