#if os(Linux)
import OrreryCapture

/// Records which of the user's functions each thread or goroutine runs, and beside which others.
///
/// The search for a cause learns from this which tests ran at the same time. No run depends on it.
struct ActorLog {
  /// The most actors that are recorded, and the most functions of each, which bounds the cost in a stress test.
  private static let (mostActors, mostFunctions): (Int, Int) = (4_096, 32)

  /// The places of the actors in the capture, by their keys.
  private var places: [UInt64: Int] = [:]
  /// The stalls outside of the user's code whose actors have not come to it since, by the keys of those.
  private var unplaced: [UInt64: Int] = [:]
  private var sightings: Int = 0

  /// Notes that an actor has been stalled, by the stall at an index of the capture.
  mutating func noteStall(at index: Int, of actor: UInt64, in capture: RunCapture) {
    let stall: CapturedStall = capture.stalls[index]
    if !stall.isOfNode, stall.function.map(CapturedActor.isOwn) != true { unplaced[actor] = index }
  }

  /// Notes that an actor has come to a site, while those with the keys `held` are stalled.
  mutating func note(_ actor: UInt64, at site: Site, beside held: [UInt64], in capture: RunCapture)
  {
    guard CapturedActor.isOwn(site.function) else { return }
    if let index = unplaced.removeValue(forKey: actor) {
      capture.stalls[index].nextPlace = {
        "`\(site.function)`" + (site.source().map { " (\($0))" } ?? "")
      }
    }
    note(actor, in: site.function, beside: held, in: capture)
  }

  /// The same for any place in a function of the user's.
  mutating func note(
    _ actor: UInt64, in function: String, beside held: [UInt64], in capture: RunCapture
  ) {
    sightings += 1
    if places[actor] == nil, capture.actors.count < Self.mostActors {
      places[actor] = capture.actors.count
      capture.actors.append(CapturedActor(seenAt: sightings))
    }
    guard let place = places[actor] else { return }
    capture.actors[place].span = capture.actors[place].span.lowerBound...sightings
    if capture.actors[place].functions.count < Self.mostFunctions,
      !capture.actors[place].functions.contains(function)
    {
      capture.actors[place].functions.append(function)
    }
    for other in held.compactMap({ places[$0] }) where other != place {
      capture.actors[place].rivals.insert(other)
      capture.actors[other].rivals.insert(place)
    }
  }
}
#endif
