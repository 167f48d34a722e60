import Exploration
import OrreryCapture
import OrreryPlatform
import Reporting
import Scenarios
import Simulation

/// Tells the story of a run of real servers after checking its deciding fault, where reruns are cheap.
struct FaultChecking {
  /// The real time that the reruns of one story may take; each is expected to take as long as the last.
  private static let budget: TimeInterval = 120
  private static let runs: ClosedRange<Int> = 2...12

  let record: RunRecord
  let capture: RunCapture?
  /// How long the run took.
  let seconds: TimeInterval

  /// Nil if no check is made: there is no fault, reruns are dear, or they are cut off.
  func story(in file: ScenarioFile, for context: CommandContext) throws(CommandFailure) -> Story? {
    guard seconds * Double(Self.runs.lowerBound) <= Self.budget, !record.plan.entries.isEmpty,
      let finding = record.outcome.finding, finding.hasStory, finding.isWorthAblation,
      file.scenario.interventions.isEmpty,
      let simulation = file.experiment.simulation?(record.outcome.seed)
    else { return nil }
    let (record, capture): (RunRecord, RunCapture?) = (record, capture)
    let work = { @Sendable () -> Result<Story?, CommandFailure> in
      var (left, last): (Int, TimeInterval) = (Self.runs.upperBound, 0)
      let end: Date = Date() + Self.budget
      let rerun: FaultCheck.Rerun = { omitted in
        let start: Date = Date()
        guard left > 0, start + last <= end else { return nil }
        defer { (left, last) = (left - 1, Date().timeIntervalSince(start)) }
        return simulation.outcome(of: record, without: omitted).shows(finding)
      }
      return .success(Story(record, capture: capture, checkingBy: rerun))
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
