package import Simulation
package import Supervisor

extension RunContext {
  /// Takes back what the simulator has handed on.
  package init(_ context: ExternalPrograms.Context?) {
    guard let known = (context ?? RunContext()) as? RunContext else {
      preconditionFailure("external programs get a RunContext")
    }
    self = known
  }
}

extension ProgramTranscript {
  /// What the supervised programs of a run do; nil if there is no room to keep it.
  ///
  /// Times are left out, so that the first difference is one of content. So is `setup`, which runs only once.
  package static func of(
    _ context: ExternalPrograms.Context?, run: (ExternalPrograms.Context) -> Void
  ) -> ProgramTranscript? {
    var context: RunContext = RunContext(context)
    guard let calls = SpooledLines(), let logLines = SpooledLines() else {
      run(context)
      return nil
    }
    context.instruments.callLog = CallLog(of: nil) { line in
      guard !line.isOfSetup else { return }
      let spool: SpooledLines = line.thread == nil ? logLines : calls
      spool.add("\(line.node) \(line.thread.map { "[\($0)]" } ?? "logs:") \(line.text)")
    }
    run(context)
    guard calls.isComplete, logLines.isComplete else { return nil }
    return ProgramTranscript(calls: AnySequence(calls), logLines: AnySequence(logLines))
  }
}
