import Determinism
import ProtocolKit

/// A step of a combination that is waiting for its cue at some servers, until a deadline.
struct CueWait {
  let cue: Combination.Cue
  let servers: [NodeID]
  let limit: Combination.Limit
  let since: Instant
  let deadline: Instant
  /// How many events of the cue's kind have occurred during the wait.
  var count: Int = 0

  /// Takes in an event, and returns whether it ends the wait.
  mutating func isEnded(by event: ServerEvent, with dice: Dice) -> Bool {
    guard servers.contains(event.server) else { return false }
    switch (cue, event.kind) {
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

/// Turns each `Combination.Limit` into a duration.
///
/// Programs that count ticks do not reveal their timeouts, so the limit for a failover is learned from earlier
/// failovers.
struct WaitLimits {
  /// A brief wait lasts this long, for the writes under way, and `briefOperations` intervals between operations more.
  private static let briefBase: Nanoseconds = .milliseconds(80)
  /// How many operations fit into a brief wait; only some of them are writes, and a cue may need several.
  private static let briefOperations: Int64 = 8
  /// The interval between operations that is assumed for a test program, whose rate is unknown.
  private static let assumedInterval: Nanoseconds = .milliseconds(50)
  /// A brief wait is based on at most 1/12 of the chaos phase, so that slow clients leave time for several
  /// combinations.
  private static let briefDivisor: Int64 = 12
  /// A long wait takes at most 1/10 of the chaos phase, since its cue may never come.
  private static let longDivisor: Int64 = 10
  /// The wait for service takes at most 1/6 of the chaos phase; it must outlast the clients' deadlines.
  private static let serviceDivisor: Int64 = 6
  /// The limit for a failover stays between 1/8 and 1/3 of the chaos phase.
  ///
  /// A lower one would miss slow elections, and a higher one would spend the run on a few waits.
  private static let failoverDivisors: (shortest: Int64, longest: Int64) = (8, 3)
  /// A wait for a lease lasts from 1/30 of the chaos phase to either 1/3 or 1/8 of it.
  ///
  /// The range is wide because the length of a lease is unknown, and the lower ceiling makes half of these waits cheap.
  private static let leaseDivisors: (shortest: Int64, longest: [Int64]) = (30, [3, 8])
  /// A wait for a failover and then a lease lasts from 1/4 to 1/3 of the chaos phase.
  private static let longLeaseDivisors: (shortest: Int64, longest: Int64) = (4, 3)
  /// An election timeout is taken to be 1/40 of the chaos phase at first, and between 1/100 and 1/10 of it later.
  private static let timeoutDivisors: (first: Int64, shortest: Int64, longest: Int64) = (
    40, 100, 10
  )
  /// A wait for an election timeout lasts so many quarters of it, and thus ends before, within or after an election.
  private static let timeoutQuarters: (least: Int64, most: Int64) = (1, 6)
  /// The average of the earlier failovers counts this many times as much as a new one.
  private static let weightOfAverage: Int64 = 2
  /// A `Strike` lasts for up to this many election timeouts, so that several terms may pass meanwhile.
  private static let timeoutsOfStrike: Int64 = 4
  /// After this many failovers in a row have not come, the system is taken to have none, and the limit falls to its
  /// minimum.
  private static let mostMisses: Int = 3

  /// The length of the chaos phase, of which most limits are fractions.
  private let span: Nanoseconds
  private let brief: Nanoseconds
  private var failover: Nanoseconds
  /// A moving average of the failovers, which stands for the election timeout.
  private var timeout: Nanoseconds
  /// How many awaited failovers have not come, since the last one that did.
  private var misses: Int = 0

  /// Takes the length of the chaos phase, and the mean time between two operations if that is known.
  init(within span: Nanoseconds, interval: Nanoseconds?) {
    (self.span, failover) = (span, span / Self.failoverDivisors.shortest)
    timeout = span / Self.timeoutDivisors.first
    let operations: Nanoseconds = (interval ?? Self.assumedInterval) * Self.briefOperations
    brief = min(Self.briefBase + operations, span / Self.briefDivisor)
  }

  /// Draws how long one wait may take.
  func length(of limit: Combination.Limit, by dice: Dice) -> Nanoseconds {
    switch limit {
    case .brief: dice.next().between(brief, brief * 2)
    case .veryBrief: dice.next().between(brief / 4, brief)
    case .long: min(failover / 2, span / Self.longDivisor)
    case .failover: failover
    case .timeout:
      dice.next().between(
        timeout * Self.timeoutQuarters.least / 4, timeout * Self.timeoutQuarters.most / 4)
    case .service: span / Self.serviceDivisor
    case .longLease:
      dice.next().between(
        span / Self.longLeaseDivisors.shortest, span / Self.longLeaseDivisors.longest)
    case .lease:
      dice.next().between(
        span / Self.leaseDivisors.shortest, span / dice.pick(from: Self.leaseDivisors.longest))
    }
  }

  func lengthOfStrike(by dice: Dice) -> Nanoseconds {
    dice.next().between(timeout, timeout * Self.timeoutsOfStrike)
  }

  /// Adapts the limit for failovers to how long one took; `length` is nil if none came in time.
  ///
  /// The limit becomes twice the observed length, but shrinks by a third at most. After a miss it grows by half.
  mutating func learn(failover length: Nanoseconds?) {
    if let length, length > span / Self.timeoutDivisors.shortest {
      let sample: Nanoseconds = min(length, span / Self.timeoutDivisors.longest)
      timeout = (timeout * Self.weightOfAverage + sample) / (Self.weightOfAverage + 1)
    }
    misses = length == nil ? misses + 1 : 0
    let next: Nanoseconds =
      length.map { max($0 * 2, failover * 2 / 3) }
      ?? (misses < Self.mostMisses ? failover * 3 / 2 : .zero)
    failover = min(
      max(next, span / Self.failoverDivisors.shortest), span / Self.failoverDivisors.longest)
  }
}
