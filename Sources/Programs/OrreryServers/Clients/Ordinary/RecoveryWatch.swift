import Determinism
import OrreryBase
import ProtocolKit

/// Finds the programs that never get over a lost connection, in the same process.
///
/// A program has recovered once any request like those of the lost connection has a reply again. Until then, each later
/// test that causes such a request in the run without faults is a witness. A pool may fail once for each connection
/// that it has lost, and a client may back off, so the suite rests before some of the witnesses.
struct RecoveryWatch {
  struct Lapse {
    let link: CallGraph.Link
    var shapes: [UInt32]
    /// The episode in which the first connection was lost.
    let episode: Int
    let time: Instant
    /// Whether a fixture had opened that connection, or a transaction on it; the application then cannot replace it.
    let isOfFixture: Bool
    var connections: Int = 1
    var witnesses: [Int] = []
    var isOver: Bool = false

    /// How many witnesses there are beyond those that stale connections explain.
    var excess: Int { witnesses.count - (connections - 1) }
    var isLasting: Bool { excess > RecoveryWatch.rests.count }
  }

  /// The rests after the first and the second witness; together they outlast a backoff of a minute.
  private static let rests: [Nanoseconds] = [.seconds(10), .seconds(55)]

  private(set) var lapses: [Lapse] = []

  /// Whether a program may be stuck, so that the next test should get no fault.
  var isInDoubt: Bool { lapses.contains { !$0.isOver && !$0.witnesses.isEmpty && !$0.isLasting } }

  mutating func note(_ loss: Traffic.Loss, in episode: Int, isOfFixture: Bool) {
    guard !loss.shapes.isEmpty else { return }
    guard
      let index = lapses.lastIndex(where: {
        !$0.isOver && $0.link == loss.link && $0.episode == episode
      })
    else {
      return lapses.append(
        Lapse(
          link: loss.link, shapes: loss.shapes, episode: episode, time: loss.time,
          isOfFixture: isOfFixture))
    }
    lapses[index].shapes = (lapses[index].shapes + loss.shapes).withoutRepeats
    // A connection that was opened for a retry is no stale one of a pool.
    if loss.opened.time < lapses[index].time { lapses[index].connections += 1 }
  }

  mutating func note(replyTo exchange: Exchange) {
    for index in lapses.indices where lapses[index].shapes.contains(exchange.shape) {
      lapses[index].isOver = true
    }
    lapses.removeAll { $0.isOver && !$0.isLasting }
  }

  /// Notes the end of an episode with some shapes in the run without faults, or nil if those are unknown.
  ///
  /// Returns how long the suite is to rest.
  mutating func endEpisode(_ episode: Int, expecting shapes: [UInt32]?) -> Nanoseconds {
    var rest: Nanoseconds = .zero
    for index in lapses.indices
    where !lapses[index].isOver && lapses[index].episode < episode
      && shapes?.contains(where: lapses[index].shapes.contains) != false
    {
      lapses[index].witnesses.append(episode)
      if Self.rests.indices.contains(lapses[index].excess - 1) {
        rest = max(rest, Self.rests[lapses[index].excess - 1])
      }
    }
    return rest
  }
}
