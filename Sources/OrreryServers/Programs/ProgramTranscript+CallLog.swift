package import Simulation
import Supervisor

extension ProgramTranscript {
  /// What the supervised programs of a run do; nil if there is no room to keep it.
  ///
  /// Times are left out, so that the first difference is one of content. So is `setup`, which runs only once.
  package static func of(_ run: () -> Void) -> ProgramTranscript? {
    guard let calls = SpooledLines(), let logLines = SpooledLines() else {
      run()
      return nil
    }
    CallLog.observing(
      node: nil,
      by: { line in
        guard !line.isOfSetup else { return }
        let spool: SpooledLines = line.thread == nil ? logLines : calls
        spool.add("\(line.node) \(line.thread.map { "[\($0)]" } ?? "logs:") \(line.text)")
      }, during: run)
    guard calls.isComplete, logLines.isComplete else { return nil }
    return ProgramTranscript(calls: AnySequence(calls), logLines: AnySequence(logLines))
  }
}
