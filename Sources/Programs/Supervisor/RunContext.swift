/// What a command hands down to its runs of external programs, besides the scenario and the seed.
///
/// None of it changes a run, except a choice of stalls, or a person in a debugger. One run uses it at a time.
package struct RunContext: @unchecked Sendable {
  /// Keeps the logs, files and traffic of one run of real servers.
  package var recording: ServerRecording?
  package var feed: ClusterFeed?
  package var instruments: Instruments = Instruments()
  /// Nil if a run has hosts of its own.
  var keeper: (any TapeKeeper)?

  package init() {}

  /// Lets the worlds of one seed share their programs, which then run only once, however often a study goes back.
  package mutating func sharePrograms() { keeper = SharedRun() }
}

/// The part of a `RunContext` that reaches each supervised program.
///
/// Hosts keep it, so it must not keep them.
package struct Instruments: @unchecked Sendable {
  package var callLog: CallLog?
  package var console: TestConsole?
  package var handOver: HandOver?
  package var debugger: Debugger?
  package var coverage: CoverageLog?
  /// For a rerun: the only stalls that it has, as lengths by their keys.
  package var stalls: [UInt64: RawDuration]?
}
