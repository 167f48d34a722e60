import Terminal
import Benchmarks
import OrreryPlatform
import OrreryWorkers

/// What `orrery check FOLDER` costs as users run it, beside the same verdicts in this process.
///
/// The command also pays for starting its processes, finding formats and models, watching the limits
/// and printing the results.
struct CheckCommandBench {
  /// The best samples of both; times are in seconds.
  struct Result: Encodable {
    let name: String
    /// Processor time of the command and its workers.
    let seconds: Double
    let wall_seconds: Double
    /// Processor time of reading and judging the same files in this process.
    let in_process_seconds: Double
    /// `seconds` as a multiple of `in_process_seconds`.
    let slowdown: Double
    /// The slowdown that must not be exceeded.
    let bar: Double
    let meets_bar: Bool
  }

  /// The two take turns, so that a change in the machine's speed reaches both.
  private static let samples = 15
  private static let bar = 3.0

  /// The folder of the histories.
  let folder: String
  /// The benchmark that judges the same files in this process.
  let baseline: VerdictBenchmark

  func measure() throws -> Result {
    let task = try baseline.prepare()
    var (inProcess, command, wall) = (Double.infinity, Double.infinity, Double.infinity)
    for _ in 0..<Self.samples {
      let own = OwnProcess.usage.processorSeconds
      _ = try task()
      inProcess = min(inProcess, OwnProcess.usage.processorSeconds - own)
      let (children, began) = (OwnProcess.usageOfChildren.processorSeconds, Date())
      try runCommand()
      wall = min(wall, Date().timeIntervalSince(began))
      command = min(command, OwnProcess.usageOfChildren.processorSeconds - children)
    }
    return Result(
      name: "\(Program.name) check \(folder)", seconds: rounded(command, places: 4),
      wall_seconds: rounded(wall, places: 4), in_process_seconds: rounded(inProcess, places: 4),
      slowdown: rounded(command / inProcess, places: 2), bar: Self.bar,
      meets_bar: command / inProcess <= Self.bar)
  }

  /// Runs the command to its end and discards its output; one that failed early must not count as fast.
  private func runCommand() throws {
    var pool = ChildPool()
    _ = pool.add(try ChildProcess.spawnSelf(["check", "--", folder]))
    while pool.count > 0 {
      for case .ended(_, let exit) in pool.wait(milliseconds: 1_000) {
        guard [ExitCode.clean, .violation].contains(where: { exit == .code($0.rawValue) }) else {
          throw CommandFailure("check \(folder) ended with \(exit)", code: .internalError)
        }
      }
    }
  }
}
