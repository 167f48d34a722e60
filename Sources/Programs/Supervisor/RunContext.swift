/// What a command hands down to its runs of external programs, besides the scenario and the seed.
///
/// None of it changes a run, except a choice of stalls, or a person in a debugger. One run uses it at a time.
package struct RunContext: @unchecked Sendable {
  /// Keeps the logs, files and traffic of one run of real servers; nil if they are not wanted.
  package var recording: ServerRecording?
  package var feed: ClusterFeed?
  package var instruments: Instruments = Instruments()
  /// Supplies the recorded host calls that the run replays, as for a snapshot; nil if the run has hosts of its own.
  var keeper: (any TapeKeeper)?

  package init() {}

  /// Lets all replays of one seed share their programs, which then run only once, however often `study` goes back in
  /// time.
  package mutating func sharePrograms() { keeper = SharedRun() }
}

/// The optional observers of a run, such as the call log and a debugger, which reach each supervised program.
///
/// Hosts keep this value, so it must not refer to hosts.
package struct Instruments: @unchecked Sendable {
  package var callLog: CallLog?
  package var console: TestConsole?
  package var handOver: HandOver?
  package var debugger: Debugger?
  package var coverage: CoverageLog?
  /// For a rerun: the only thread stalls that it is to have, as their lengths by their keys; nil to draw them from the
  /// seed.
  package var stalls: [UInt64: RawDuration]?
}
