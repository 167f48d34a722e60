import Exploration

/// The cause of a test's failure, as JSON shows it; scripts rely on these names.
struct CauseReport: Encodable {
  let kinds: [String]
  let text: String
  let seed: String
  let stall_ns: Int64?
  let test: String?
  let native_command: String?

  init(_ cause: FailureCause) {
    (kinds, text, seed) = (cause.kinds, cause.text, RunReport.seedText(cause.seed))
    (stall_ns, test, native_command) = (cause.stall, cause.test, cause.nativeCommand)
  }
}

extension FailureCause {
  /// The line that states the cause in a report.
  package var line: String { "cause: " + text }
  /// The line that gives the command which sets up the cause without Orrery.
  package var nativeLine: String? { nativeCommand.map { "without Orrery: " + $0 } }
}
