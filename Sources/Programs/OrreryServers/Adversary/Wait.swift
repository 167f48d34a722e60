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
    case (.diskError, .diskError), (.election, .election), (.anyWrite, .acknowledgement):
      return true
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
  private var failover: Nanoseconds
  /// Failovers that did not come, since the last that did.
  private var misses: Int = 0

  /// `interval` is the mean time between two operations, if that is known.
  init(within span: Nanoseconds, interval: Nanoseconds?) {
    (self.span, failover) = (span, span / 8)
    brief = min(.milliseconds(80) + (interval ?? .milliseconds(50)) * 8, span / 12)
  }

  func length(of limit: Combination.Limit, by dice: Dice) -> Nanoseconds {
    switch limit {
    case .brief: dice.next().between(brief, brief * 2)
    case .moment: dice.next().between(brief / 4, brief)
    case .long: min(failover / 2, span / 10)
    case .failover: failover
    case .service: span / 6
    case .longLease: dice.next().between(span / 4, span / 3)
    case .lease: dice.next().between(span / 30, span / dice.pick(3, 8))
    }
  }

  /// Takes in how long a failover took; nil if none came, and after three misses the system may have none.
  mutating func learn(failover length: Nanoseconds?) {
    misses = length == nil ? misses + 1 : 0
    let next: Nanoseconds =
      length.map { max($0 * 2, failover * 2 / 3) } ?? (misses < 3 ? failover * 3 / 2 : .zero)
    failover = min(max(next, span / 8), span / 3)
  }
}
