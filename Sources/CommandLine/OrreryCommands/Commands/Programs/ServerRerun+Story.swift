import Terminal
import Exploration
import OrreryCapture
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Supervisor

/// Tells the story of a run of real servers after checking its deciding fault or stalls, where reruns are cheap.
struct FaultChecking {
  /// The real time and the reruns that a check has left; each is expected to take as long as the last.
  private struct Budget {
    static let seconds: TimeInterval = 120

    private let end: Date = Date() + Self.seconds
    private var last: TimeInterval = 0
    private var runs: Int

    init(runs: Int) { self.runs = runs }

    mutating func spend<Result>(on rerun: () -> Result?) -> Result? {
      let start: Date = Date()
      guard runs > 0, start + last <= end else { return nil }
      defer { (runs, last) = (runs - 1, Date().timeIntervalSince(start)) }
      return rerun()
    }
  }

  let record: RunRecord
  let capture: RunCapture?
  /// How long the run took.
  let seconds: TimeInterval

  /// Nil if reruns are dear, or cannot tell anything.
  private func simulation(of file: ScenarioFile) -> SimulationExperiment? {
    guard 2 * seconds <= Budget.seconds, let finding = record.outcome.finding, finding.hasStory,
      finding.isWorthAblation, file.scenario.interventions.isEmpty
    else { return nil }
    return file.experiment.simulation?(record.outcome.seed)
  }

  /// Shrinks the stalls of threads, and adds those that are left to the story.
  func checkStalls(of story: inout Story, in file: ScenarioFile) {
    guard let simulation = simulation(of: file), let finding = record.outcome.finding else {
      return
    }
    var budget: Budget = Budget(runs: 100)
    let check: StallCheck = StallCheck(of: capture?.stalls ?? []) { allowed in
      var context: RunContext = RunContext()
      let details: RunCapture = RunCapture(limit: 0)
      context.recording = ServerRecording(capturing: false, details: details)
      context.instruments.stalls = Dictionary(allowed.map { ($0.key, $0.length) }) { $1 }
      return budget.spend {
        let shows: Bool? = simulation.within(context).outcome(of: record, without: []).shows(
          finding)
        return (details.stalls, shows == true)
      }
    }
    check.amend(&story)
  }

  /// Nil if no check is made: there is no fault or stall, reruns are dear, or they are cut off.
  func story(in file: ScenarioFile, for context: CommandContext) throws(CommandFailure) -> Story? {
    guard !record.plan.entries.isEmpty || capture?.stalls.isEmpty == false,
      let simulation = simulation(of: file), let finding = record.outcome.finding
    else { return nil }
    let work = { @Sendable [self] () -> Result<Story?, CommandFailure> in
      var budget: Budget = Budget(runs: 12)
      let rerun: FaultCheck.Rerun = { omitted in
        budget.spend { simulation.outcome(of: record, without: omitted).shows(finding) }
      }
      guard var story = Story(record, capture: capture, checkingBy: rerun) else {
        return .success(nil)
      }
      // Any stall shifts where the faults strike, so beside a fault it would often seem to be needed.
      if story.cause?.fault == nil { checkStalls(of: &story, in: file) }
      return .success(story)
    }
    do throws(CommandFailure) {
      return try RunProgress.during("checking the deciding fault", of: file, in: context) {
        () throws(CommandFailure) in
        try file.limits.watch("checking the deciding fault", work: work)
      }
    } catch {
      guard error.isCutOff else { throw error }
      return nil
    }
  }
}

extension Outcome {
  /// Nil if it is undecided; one kind has many causes, so it must fail at the same node, or lose the same datum.
  fileprivate func shows(_ wanted: Finding) -> Bool? {
    guard verdict != .unknown else { return nil }
    let numbers = { (finding: Finding) -> [Int] in
      finding.detail.split { " ,;".contains($0) }.compactMap { Int($0) }
    }
    let datum: Int? = wanted.kind == "lost" ? numbers(wanted).first : nil
    let head: Substring = wanted.detail.prefix { $0 != " " }
    let node: String = head.first == "n" && Int(head.dropFirst()) != nil ? "\(head) " : ""
    return findings.contains { finding in
      finding.shows(wanted.property, by: wanted.kind) && finding.detail.hasPrefix(node)
        && datum.map(numbers(finding).contains) != false
    }
  }
}
