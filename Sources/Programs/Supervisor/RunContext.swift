/// The observers and options that an `orrery` command passes to its runs of external programs, besides scenario and
/// seed.
///
/// None of them changes a run, except `choice`, `dye`, `Instruments.stalls`, or a person in a debugger. One run uses
/// the context at a time.
package struct RunContext: @unchecked Sendable {
  /// The recorder of the logs, files and traffic of one run of real servers; nil if they are not wanted.
  package var recording: ServerRecording?
  package var feed: ClusterFeed?
  package var testUses: TestUseLog?
  package var instruments: Instruments = Instruments()
  /// What takes the place of the scenario's own choice among its variations, in a rerun that looks for a cause.
  package var choice: VariationChoice?
  package var dye: Dye?
  /// The source of a recording of calls to the nodes' simulated machines, which the run replays instead of running
  /// their programs again.
  ///
  /// It is nil if the run starts machines of its own.
  var keeper: (any TapeKeeper)?

  package init() {}

  /// Makes all replays of one seed share one execution of the external programs.
  ///
  /// The programs then run only once, however often the debugger `orrery study` goes back in time.
  package mutating func sharePrograms() { keeper = SharedRun() }
}

/// The optional observers of a run, such as the log of system calls and a debugger, which every supervised program
/// gets.
///
/// Each node's `Host` keeps this value, so it must not refer to a host.
package struct Instruments: @unchecked Sendable {
  package var callLog: CallLog?
  package var console: TestConsole?
  package var handOver: HandOver?
  package var debugger: Debugger?
  package var coverage: CoverageLog?
  /// The exact delays to inject into threads in a rerun, as lengths by the keys that `NodeStalls` gives the delays.
  ///
  /// If it is nil, the delays are chosen from the seed.
  package var stalls: [UInt64: RawDuration]?
}

/// The change of a written number in a rerun, so that all bytes which then differ depend on that number.
package enum Dye: Equatable, Sendable {
  /// For a value that is written only once.
  case value(Int64, other: Int64)
  /// Raises by one the amounts of the transfers at these places in the history.
  case amounts(of: [Int])
}
