package import Determinism

/// Something about a machine that differs between real runs of a test, and that a seed can therefore draw.
///
/// Each has a usual value. The raw values are the names that users write.
package enum Variation: String, CaseIterable, Codable, Sendable {
  case order, packages, listings, date
  case timeOfDay = "time-of-day"
  case timeZone = "time-zone"
  case processors, ports
  case shortTransfers = "short-io"
  case speed
  case fileTimes = "file-times"
  case hashSeeds = "hash-seeds"
  case randomBytes = "random-bytes"
  case addresses, schedule
  /// The run shares its runner's start with other seeds, and has only the tests that its schedule can affect.
  case focus
  /// The campaign also repeats tests many times in one process.
  case laps

  /// The sources of randomness, which every seed draws anew; a seed varies only some of the others.
  package static let randomSources: [Variation] = [.hashSeeds, .randomBytes, .addresses, .schedule]

  package var isRandomSource: Bool { Self.randomSources.contains(self) }
  /// Whether it is a way to spend a campaign's time, and no property of the machine.
  package var isOfCampaign: Bool { self == .focus || self == .laps }
}

/// A stall that a run is to have, whatever its seed would draw.
package struct FixedStall: Codable, Hashable, Sendable {
  /// See `CapturedStall.key`.
  package let key: UInt64
  package let length: Nanoseconds

  package init(key: UInt64, length: Nanoseconds) { (self.key, self.length) = (key, length) }
}

/// The part of what its seed draws that a run has; the search for a failure's cause makes it ever smaller.
package struct VariationChoice: Codable, Hashable, Sendable {
  /// What the seed may vary; everything else has its usual value.
  package var varied: [Variation] = Variation.allCases
  /// All stalls of the run; nil for those that the seed draws.
  package var stalls: [FixedStall]?
  /// Whether a seed may stall tests for longer than the usual budget.
  package var allowsOverload: Bool = true
  /// How much later the clocks start, which tells whether a failure depends on their last digits.
  package var clockOffset: Nanoseconds = .zero
  /// Whether that leaves the monotonic clock as it is.
  package var keepsUptime: Bool = false
  /// The tests that run, as `--select` spells them; empty for all.
  package var tests: [String] = []
  /// The ordinary tests that may get faults, by the names that their runner announces; nil for all.
  package var faultedTests: [String]?
  /// The laps that each test makes until one fails, by the numbers that key their draws; nil for a usual run.
  package var laps: ClosedRange<Int>?

  package init() {}
}
