import Determinism
import ProtocolKit

/// A step of a combination that waits for its cue.
struct Wait {
  let cue: Combination.Cue
  let servers: [NodeID]
  let limit: Combination.Limit
  let since: Instant
  let deadline: Instant
  /// How many sightings of the cue's kind there have been.
  var count: Int = 0

  /// Takes in a sighting; true if it ends the wait.
  mutating func isEnded(by sighting: Sighting, with dice: Dice) -> Bool {
    guard servers.contains(sighting.server) else { return false }
    switch (cue, sighting.kind) {
    case (.diskError, .diskError), (.election, .election): return true
    case (.writes(let wanted), .acknowledgement(isFresh: true)), (.diskSteps(let wanted), .disk),
      (.rareEvents(let wanted), .rareEvent):
      count += 1
      return count >= wanted
    case (.rareEvents(let wanted), .disk(let state)) where state.isRare:
      count += 1
      return count >= wanted
    case (.unsynced, .disk(let state)) where state.isUnsynced, (.diskChange, .disk(let state)):
      count += 1
      return state.isChosen(afterPassing: count - 1, by: dice.next())
    default: return false
    }
  }
}

/// How long waits may take.
///
/// Programs that count ticks hide their timeouts, so it learns them from failovers.
struct WaitLimits {
  private let span: Nanoseconds
  private let brief: Nanoseconds
  private var failover: Nanoseconds?

  /// `interval` is the mean time between two operations, if that is known.
  init(within span: Nanoseconds, interval: Nanoseconds?) {
    self.span = span
    brief = min(.milliseconds(80) + (interval ?? .milliseconds(50)) * 8, span / 12)
  }

  func length(of limit: Combination.Limit, by dice: Dice) -> Nanoseconds {
    switch limit {
    case .brief: dice.next().between(brief, brief * 2)
    case .long: min(failover ?? span / 8, span / 8)
    case .failover: failover ?? span / 3
    case .lease: dice.next().between(span / 30, span / 3)
    }
  }

  /// Takes in how long a failover took; nil if none came, as in a system that has none.
  mutating func learn(failover length: Nanoseconds?) {
    let next: Nanoseconds = length.map { $0 * 2 } ?? failover.map { $0 * 3 / 2 } ?? span / 8
    failover = min(max(next, (failover ?? .zero) * 3 / 4, span / 10), span / 3)
  }
}
