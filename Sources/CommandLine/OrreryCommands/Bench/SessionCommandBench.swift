import Terminal
import Benchmarks
import CheckerAudit
import OrreryPlatform
import OrreryWorkers
import Supervisor

/// What `orrery check` costs on a large file of sessions, from the start of its process to the end.
///
/// One history is judged without a worker, so that this process is all there is. Linux starts the
/// peak of a child at that of its parent: measure before the parent has held more than the file.
struct SessionCommandBench {
  /// One level: the best sample of time, and the worst of memory.
  struct Result: Encodable {
    let level: String
    let operations: Int
    /// Processor time, user and system.
    let seconds: Double
    /// The same in events of the bare loop.
    let events_per_operation: Double
    let events_bar: Double
    let peak_bytes_per_operation: Int
    let bytes_bar: Int
    let meets_bar: Bool
  }

  static let operations: Int = 1_000_000
  static let sessions: Int = 50
  private static let eventsBar: Double = 25
  private static let bytesBar: Int = 150

  /// Measures the three levels that need no search; `sampled` is called after each run.
  static func measure(sampled: () -> Void) throws -> [Result] {
    let folder = try WorkingDirectories()
    defer { withExtendedLifetime(folder) {} }
    let path = "\(folder.directory(of: "bench"))/sessions.txt"
    try LargeTransactionFiles.sessions(operations: operations, sessions: sessions, seed: 1)
      .withUnsafeBytes { bytes in
        guard let file = fopen(path, "w") else { throw CocoaError(.fileWriteUnknown) }
        let written = fwrite(bytes.baseAddress, 1, bytes.count, file)
        guard fclose(file) == 0, written == bytes.count else {
          throw CocoaError(.fileWriteOutOfSpace)
        }
      }
    return try ["read-committed", "read-atomic", "causal"].map { level in
      try measure(path, at: level, sampled: sampled)
    }
  }

  private static func measure(_ path: String, at level: String, sampled: () -> Void) throws
    -> Result
  {
    var peak = 0
    let measurement = try PacedMeasurement(
      timed: {
        let usage = try usage(of: ["check", path, "--consistency", level, "--quiet"])
        peak = max(peak, usage.peakBytes)
        sampled()
        return usage.processorSeconds
      }, samples: 5)
    let events = measurement.seconds * measurement.pace / Double(operations)
    return Result(
      level: level, operations: operations, seconds: rounded(measurement.seconds),
      events_per_operation: rounded(events, places: 1), events_bar: eventsBar,
      peak_bytes_per_operation: peak / operations, bytes_bar: bytesBar,
      meets_bar: events <= eventsBar && peak <= bytesBar * operations)
  }

  /// Runs a command that must find its history valid: one that failed early must not count as fast.
  private static func usage(of words: [String]) throws -> rusage {
    let child = try ChildProcess.spawnSelf(words)
    while !child.openDescriptors.isEmpty { _ = child.readOutput(waitingMilliseconds: 1_000) }
    let exit = child.wait()
    guard exit == .code(ExitCode.clean.rawValue) else {
      throw CommandFailure(
        "\(words.joined(separator: " ")) ended with \(exit)", code: .internalError)
    }
    return child.usage
  }
}
