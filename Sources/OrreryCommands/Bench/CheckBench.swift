import Benchmarks
import Reporting
import Terminal

/// How long verdicts take: `orrery bench check [FOLDER]`.
///
/// Generated histories are in memory. With the folder of Porcupine's test data its files are measured
/// too, and reading them counts.
struct CheckBench {
  /// What one benchmark measured.
  struct Result: Encodable {
    let name: String
    /// Processor time of the best sample.
    let seconds: Double
    /// The same work in millions of events of the bare loop.
    let ratio_to_reference: Double
    /// The ratio that must not be reached.
    let bar: Double
    let meets_bar: Bool
  }

  let context: CommandContext
  /// The folder of Porcupine's test data, if there is one.
  let folder: String?

  func run() throws(CommandFailure) -> ExitCode {
    var results: [Result] = []
    do {
      let files = try folder.map(VerdictBenchmark.recorded) ?? []
      results = try (VerdictBenchmark.generated + files).map(measure)
    } catch {
      throw CommandFailure("\(Program.name) bench check: \(error)\n", code: .internalError)
    }
    if context.options.wantsJSON {
      context.print(StableJSON.line(["benchmarks": results]))
    } else {
      var rows = [["benchmark", "seconds", "of reference", "bar"]]
      for result in results {
        let verdict = result.meets_bar ? "ok: " : "LOST: "
        rows.append([
          result.name, "\(result.seconds)", "\(result.ratio_to_reference)",
          "\(verdict)less than \(result.bar)",
        ])
      }
      for line in TextLayout.columns(rows) { context.print(line) }
      if folder == nil {
        context.hint("\nWith the folder of Porcupine's test data its files are measured too.")
      }
    }
    let isBarLost = context.arguments.has(.check) && !results.allSatisfy(\.meets_bar)
    return isBarLost ? .violation : .clean
  }

  private func measure(_ benchmark: VerdictBenchmark) throws -> Result {
    let task = try benchmark.prepare()
    let measurement = try PacedMeasurement {
      guard try task() else {
        throw CommandFailure("\(benchmark.name): a wrong verdict", code: .internalError)
      }
      if !context.options.isQuiet { StandardError.write(".") }
    }
    if !context.options.isQuiet { StandardError.write("\n") }
    let ratio = measurement.millionsOfReferenceEvents
    return Result(
      name: benchmark.name, seconds: rounded(measurement.seconds, places: 4),
      ratio_to_reference: rounded(ratio, places: 4), bar: benchmark.bar,
      meets_bar: ratio < benchmark.bar)
  }
}
