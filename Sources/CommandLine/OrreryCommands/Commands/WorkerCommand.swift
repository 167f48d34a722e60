import Terminal
import Exploration
import OrreryWorkers
import Reporting
import Supervisor

/// `orrery worker`: the child process of campaigns and comparisons.
///
/// Reads one question a line as JSON and answers each, in order, with a line of JSON and an empty
/// line behind it. Ends when its input does. `--ballast N` holds N blocks of memory of odd sizes, so
/// that everything else comes to lie elsewhere.
struct WorkerCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let coverage: CoverageLog? = CoverageLog()
    var files: [ScenarioFile] = []
    for reference in context.arguments.words {
      files.append(
        try context.product.scenario(reference).running { $0.instruments.coverage = coverage })
    }
    let scenarios = files.map(\.underTest)
    if let count = context.arguments[.runs] {
      runAlone(scenarios[0].experiment, count: UInt64(count))
      return .clean
    }
    let ballast = (0..<(context.arguments[.ballast] ?? 0)).map {
      [UInt8](repeating: 0, count: $0 % 97 + 1)
    }
    defer { withExtendedLifetime(ballast) {} }
    if files.contains(where: \.runsPrograms) { Heartbeat.start(reporting: RunProgress.feed) }
    let snapshots: SnapshotWorker? =
      context.arguments.has(.snapshots)
      ? SnapshotWorker(
        files, sharesBoots: files.areTestsOfOneCluster, progressFeed: RunProgress.feed) : nil
    while let line = readLine() {
      guard let question = StableJSON.read(line, as: Question.self),
        scenarios.indices.contains(question.scenario)
      else {
        throw CommandFailure(
          "\(Program.name) worker: cannot understand \"\(line)\"\n", code: .usage)
      }
      files[question.scenario].adoptNodeNames()
      let answer = snapshots?.answer(question) ?? scenarios[question.scenario].answer(question)
      StandardOutput.writeVerbatim(StableJSON.line(answer) + "\n\n")
    }
    return .clean
  }

  /// Makes runs without a campaign, to see what a campaign costs.
  private func runAlone(_ experiment: Experiment, count: UInt64) {
    let part = context.arguments[.part] ?? .all
    let seeds: CampaignSeeds = .drawn(from: context.arguments[.seed] ?? 1)
    for ordinal in stride(from: part.number - 1, to: count, by: Int(part.count)) {
      if let seed = seeds.seed(ordinal) { _ = experiment.run(seed: seed) }
    }
  }
}
