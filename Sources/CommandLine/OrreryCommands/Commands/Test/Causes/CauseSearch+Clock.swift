import OrreryServers
import Determinism
import Supervisor

/// Tells a failure that depends on the time from one whose random numbers are only seeded from the clock.
extension CauseSearch {
  /// A shift of the clocks that no deadline notices, and that gives a generator seeded from them other numbers.
  private static let nudge: Nanoseconds = .microseconds(1)
  /// A failure in more than one run of so many gets a second nudge, since other numbers may well fail too.
  private static let frequentOneIn: Int = 8
  /// From this second of a minute on, a failure that goes with a later clock may be about the change of the minute.
  private static let lastClearSecond: Int = 55
  /// How many later seconds are then tried for a second failure.
  private static let laterSeconds: Int64 = 8

  /// Whether the run differs from the usual one only in when its clock starts.
  var needsOnlyClock: Bool {
    !trial.choice.varied.isEmpty
      && trial.choice.varied.allSatisfy { $0 == .date || $0 == .timeOfDay }
      && stalls.isEmpty
  }

  /// Random numbers may also fail after a nudge, so a date or a time of day is blamed only after some more.
  mutating func checkWhetherClockOnlySeeds() {
    guard !isSeededFromClock, needsOnlyClock else { return }
    isSeededFromClock = passes(ifClockIsAhead: Self.nudge * 3) || dependsOnSecondsOfClock
  }

  var dependsOnLastDigitsOfClock: Bool {
    passes(ifClockIsAhead: Self.nudge)
      || failing.count * Self.frequentOneIn > lab.runs && passes(ifClockIsAhead: Self.nudge * 2)
  }

  /// Whether the failure comes and goes with the clock's seconds, as it does if they seed a generator.
  private var dependsOnSecondsOfClock: Bool {
    guard let gap: Int64 = (1...2).first(where: { passes(ifClockIsAhead: .seconds($0)) }) else {
      return false
    }
    // At a minute's end, one second more may be another hour or day; only random numbers would then fail again.
    return lab.machine(of: trial).start.seconds % 60 < Self.lastClearSecond
      || (gap + 1...gap + Self.laterSeconds).contains { seconds in
        var later: Trial = trial
        later.choice.clockOffset = .seconds(seconds)
        return shows(later) == true
      }
  }

  private var dependsOnWallClock: Bool {
    [Self.nudge, Self.nudge * 2].contains { offset in
      var nudged: Trial = trial
      (nudged.choice.clockOffset, nudged.choice.keepsUptime) = (offset, true)
      return shows(nudged) == false
    }
  }

  /// Whether the failure goes with the other hash seed; older versions of Go mix the monotonic clock into theirs.
  private var dependsOnHashSeed: Bool {
    var other: Trial = trial
    other.choice.varied = Variation.allCases.filter {
      trial.choice.varied.contains($0) != ($0 == .hashSeeds)
    }
    return common.contains(.hashSeeds) && shows(other) == false
  }

  private func passes(ifClockIsAhead offset: Nanoseconds) -> Bool {
    var nudged: Trial = trial
    nudged.choice.clockOffset = offset
    return shows(nudged) == false && shows(trial) == true
  }

  /// Looks for a time of day that is enough, if the run depends on the clock's last digits; returns whether one is.
  @discardableResult
  mutating func resampleIfSeededFromClock() -> Bool {
    isSeededFromClock = dependsOnLastDigitsOfClock
    // Chance is now the likely cause, so it is worth more seeds.
    if isSeededFromClock { resamples *= 2 }
    if isSeededFromClock, !dependsOnWallClock, dependsOnHashSeed {
      isSeededFromClock = false
      return resample([.hashSeeds])
    }
    return isSeededFromClock && lab.draws.variations.choice.varied.contains(.timeOfDay)
      && resample([.timeOfDay])
  }
}
