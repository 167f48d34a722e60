import Determinism
import Exploration
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Terminal
import Testing

/// Why a test cannot run, or has not shown what it claims.
struct TestFailure: Error {
  let text: String

  init(_ text: String) {
    self.text = text
  }
}

/// The runs of one test, one after the other on its own thread.
struct TestCampaign {
  private static let maxDownKey: String = "faults.max_down"

  private let experiment: Experiment
  /// What the test calls that key of a scenario.
  private let maxDownName: String
  private let seeds: ClosedRange<UInt64>
  /// Whether the environment asks for one seed; it need not show every fault.
  private let isReplay: Bool

  /// Runs an experiment, and records as an issue whatever keeps the test from passing.
  static func run(
    runs: Int, seed: UInt64?, at location: SourceLocation, maxDownName: String = maxDownKey,
    of experiment: () throws(TestFailure) -> Experiment
  ) -> Finding? {
    var finding: Finding?
    do throws(TestFailure) {
      try TestCampaign(experiment(), runs: runs, seed: seed, maxDownName: maxDownName).run(
        into: &finding)
    } catch {
      Issue.record(Comment(rawValue: LogText(error.text).description), sourceLocation: location)
    }
    return finding
  }

  private init(_ experiment: Experiment, runs: Int, seed: UInt64?, maxDownName: String)
    throws(TestFailure)
  {
    (self.experiment, self.maxDownName) = (experiment, maxDownName)
    let replayed = try Self.number(in: "ORRERY_SEED")
    let wanted = try Self.number(in: "ORRERY_RUNS") ?? UInt64(max(0, runs))
    guard wanted > 0 else { throw TestFailure("the number of runs must be at least 1") }
    let count = experiment.expected.map { UInt64($0.within) } ?? wanted
    (seeds, isReplay) = ((replayed ?? seed).map { $0...$0 } ?? 1...count, replayed != nil)
  }

  private static func number(in variable: String) throws(TestFailure) -> UInt64? {
    guard let text = getenv(variable).map({ String(cString: $0) }), !text.isEmpty else {
      return nil
    }
    guard let number = text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
    else { throw TestFailure("\(variable) must be a whole number, not \"\(text)\"") }
    return number
  }

  private func run(into finding: inout Finding?) throws(TestFailure) {
    var result = CampaignResult(of: [experiment])
    for seed in seeds {
      // The backtrace of a trap has the name of its thread. Hidden fields show only in a recorded run.
      let record = ThreadName.using("seed \(seed)") {
        experiment.run(seed: seed, recording: seed == seeds.first ? .events : .none)
      }
      finding = record.outcome.finding
      if let finding {
        if experiment.expected?.properties.contains(finding.property) == true { return }
        throw TestFailure(FindingReport(of: record.outcome, in: experiment).text)
      }
      if let complaint = record.recorder.hiddenField { throw TestFailure("error: \(complaint)") }
      guard record.outcome.events < record.world.eventLimit else {
        throw TestFailure(
          "inconclusive: seed \(seed) reached the limit of \(record.world.eventLimit) events after "
            + "\(record.outcome.virtualTime); shorten the phases, or raise the setting limits.events"
        )
      }
      if seed == seeds.first { warnUnlessRepeated(record.outcome) }
      _ = result.add(record.outcome, ordinal: seed - seeds.lowerBound)
    }
    let gaps = gaps(in: result).map { "  " + $0.replacing(Self.maxDownKey, with: maxDownName) }
    guard gaps.isEmpty else {
      let runs = TextLayout.counted(result.runs, noun: "run")
      throw TestFailure(
        (["inconclusive: no violation in \(runs), but"] + gaps).joined(separator: "\n"))
    }
  }

  /// Code that reads a real clock hardly sees virtual time pass, so its pass may mean little.
  private func warnUnlessRepeated(_ outcome: Outcome) {
    let rerun: Outcome = experiment.run(seed: outcome.seed).outcome
    guard let obstacle = ReplayObstacle(between: outcome, and: rerun) else { return }
    print("warning: seed \(outcome.seed) does not repeat its run; likely cause: \(obstacle.cause)")
  }

  /// What the runs have not shown.
  private func gaps(in result: CampaignResult) -> [String] {
    var review = CampaignReview(result)
    review.isPart = isReplay
    guard review.gaps.isEmpty, !isReplay else { return review.gaps }
    if let expected = experiment.expected {
      return [
        "the scenario expects a violation of \(expected.properties.joined(separator: " or "))"
      ]
    }
    let standings = result.judged.flatMap(result.standings).map(\.standing)
    return standings.contains(.held) ? [] : ["no property was exercised"]
  }
}
