import Terminal
import Determinism
import OrreryPlatform
import Supervisor
import Traces

/// The file that keeps the golden run of a scenario and seed.
struct GoldenFile {
  /// The folder of golden runs.
  static let folder = "traces"

  let scenario: String
  let seed: UInt64

  var path: String {
    let whole: String = GoldenTrace.fileName(scenario: scenario, seed: seed)
    let short: String = GoldenTrace.fileName(scenario: scenario.fitForFileName, seed: seed)
    // Earlier versions used the whole name wherever it fitted.
    return "\(Self.folder)/\(UserPath.isFile("\(Self.folder)/\(whole)") ? whole : short)"
  }

  /// What was recorded, or nil if nothing was.
  func read() throws(CommandFailure) -> GoldenTrace? {
    guard let data = FileManager.default.contents(atPath: path) else { return nil }
    let trace: GoldenTrace
    do throws(TraceError) {
      trace = try GoldenTrace(String(decoding: data, as: UTF8.self), file: path)
    } catch {
      throw CommandFailure(badInput: error.render())
    }
    guard trace.scenario == scenario, trace.seed == seed else {
      let found = RunReference(scenario: trace.scenario, seed: trace.seed)
      throw CommandFailure(
        badInput: "\(path):2:1: error: this is a run of \(found), not what its name says\n"
          + "  rename it, or delete it and record the run again\n")
    }
    return trace
  }

  /// Records a run in place of what was recorded before.
  func write(_ digests: ChunkedLog<UInt64>, ofPrograms: Bool) throws(CommandFailure) {
    var trace = GoldenTrace(scenario: scenario, seed: seed, digests: digests)
    trace.kernelRevision = ofPrograms ? KernelRevision.current : nil
    try OutputFile.write(trace.text, to: path)
  }
}
