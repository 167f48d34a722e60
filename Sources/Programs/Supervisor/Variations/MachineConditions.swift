package import Determinism
package import OrreryTCP

/// What a seed has drawn for the machines of one run, as the simulated kernel needs it.
package struct MachineConditions: Hashable, Sendable {
  /// How the threads of test programs are stalled.
  package struct Load: Hashable, Sendable {
    /// For how long one test may be stalled in all.
    package var budget: Nanoseconds
    /// The larger budget that some tests get in this run; nil if none does.
    package var overload: Nanoseconds?
    /// A number that counts the runs in which the wall clock passes a full second in each test; nil in other runs.
    package var tickRound: UInt64?

    package init(budget: Nanoseconds) { self.budget = budget }
  }

  /// A file that a node gets before its program starts.
  package struct File: Hashable, Sendable {
    let (name, text): (String, String)

    package init(name: String, text: String) { (self.name, self.text) = (name, text) }
  }

  package var load: Load
  /// All stalls of the run; nil for those that the seed draws.
  package var stalls: [FixedStall]?
  /// The sources of randomness that give the same values for every seed.
  package var steadySources: [Variation] = []
  /// How much later than usual the wall clock starts.
  package var dateShift: Nanoseconds = .zero
  /// How much later than usual the monotonic clock starts; Java seeds its generators from that clock.
  package var uptimeShift: Nanoseconds = .zero
  /// The value of `TZ`; nil for UTC.
  package var timeZone: String?
  /// The number of processors of each node that has no number of its own; nil for the usual one.
  package var processors: Int?
  /// The key of the hash that orders a directory's entries; nil for the order of their names.
  package var listingKey: UInt64?
  package var sockets: SocketQuirks = SocketQuirks()
  /// The time that a test's reading of the clock takes; nil for next to none.
  package var readingCost: Nanoseconds?
  /// The granularity of the times of files; nil for exact ones.
  package var fileTick: Nanoseconds?
  /// Whether the node pauses when its first test begins, so that it can go on with another seed from there.
  package var sharesStart: Bool = false
  /// The number of each test's first lap; nil unless the run has laps.
  package var firstLap: Int?
  /// Whether a test program ends its step at each `TestStage`, so that it can be held there.
  package var pausesAtTests: Bool = false
  /// The folder in which test runners find their order and selection, relative to `NodePaths.output`.
  package var suiteFolder: String = ""
  /// The files in that folder.
  package var suiteFiles: [File] = []

  package init(load: Load) { self.load = load }
}

extension HostPlan {
  /// This plan as it is without variations, under which `setup` commands run, so that all seeds share their results.
  package var unvaried: HostPlan {
    var plan: HostPlan = self
    plan.epoch -= conditions?.dateShift.count ?? 0
    plan.conditions = nil
    return plan
  }
}
