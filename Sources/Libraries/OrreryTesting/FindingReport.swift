import Determinism
import Exploration
import OrreryPlatform
import OrreryReplay
import Reporting
import Simulation
import Terminal
import Testing

/// A violation as the text of an issue: what is wrong, how to replay it, and its story.
struct FindingReport {
  private static let width: Int = 80
  /// How often a run that does not repeat is tried again for a story.
  private static let mostAttempts: Int = 50

  private let outcome: Outcome
  private let obstacle: ReplayObstacle?
  /// A recorded run with the same violation; the very same run unless there is an obstacle.
  private let record: RunRecord?
  private let story: Story?
  private let style: TestCampaign.Style

  /// Reruns the seed of a finding, and attaches the events of the rerun to the current test.
  init(of found: Outcome, in experiment: Experiment, style: TestCampaign.Style) {
    var experiment: Experiment = experiment
    self.style = style
    var rerun = experiment.runForStory(seed: found.seed)
    let obstacle = ReplayObstacle(between: found, and: rerun.outcome)
    let isAlike = { (record: RunRecord) in
      record.outcome.finding?.signature == found.finding?.signature
    }
    for _ in 0..<Self.mostAttempts where !isAlike(rerun) {
      rerun = experiment.runForStory(seed: found.seed)
    }
    if style.shrinks, obstacle == nil, TestSeeds.wantsAblation {
      experiment = experiment.withFewestFaults(of: rerun)
      rerun = experiment.runForStory(seed: found.seed)
    }
    let outcome: Outcome = obstacle == nil ? rerun.outcome : found
    self.outcome = outcome
    (self.obstacle, record) = (obstacle, isAlike(rerun) ? rerun : nil)
    story = record.flatMap { record in
      Story(record) { since in
        // Fault ablation compares reruns, which means nothing where they differ by themselves.
        guard obstacle == nil, TestSeeds.wantsAblation, let finding = outcome.finding else {
          return nil
        }
        // A rerun without some fault may trap, and take the issue with it.
        print(
          "\"\(finding.property)\" is violated with seed \(outcome.seed); "
            + "testing which faults it needs (ORRERY_ABLATION=0 skips that)")
        fflush(nil)
        return Ablation(of: finding, in: record, of: experiment, since: since)
      }
    }
    if let record, Test.current != nil {
      Attachment.record(Self.log(of: record), named: "events.txt")
      let replay: String = "ORRERY_SEED=\(outcome.seed) swift test"
      Attachment.record(RunPage(record, story: story, replay: replay).html, named: "run.html")
    }
  }

  var text: String {
    let property = outcome.finding?.property ?? ""
    var lines = wrapped(
      "\"\(property)\" is violated with seed \(outcome.seed): \(outcome.finding?.detail ?? "")")
    lines +=
      obstacle.map { _ in
        wrapped(
          "NOT REPLAYABLE: the same seed gave another run; likely cause: \(style.causesOfDivergence)."
            + (story == nil ? "" : " The story is that of another run with this violation."))
      } ?? TestSeeds.replayLines(for: outcome.seed)
    if let complaint = record?.recorder.hiddenField { lines += wrapped("error: \(complaint)") }
    guard let story else { return lines.joined(separator: "\n") }
    var layout = StoryText(story, width: Self.width)
    layout.restOfEvents = "the attachment events.txt has all"
    // The headline stands above already.
    return (lines + layout.lines.map(\.text).drop { !$0.isEmpty }).joined(separator: "\n")
  }

  private func wrapped(_ text: String) -> [String] {
    TextLayout.wrap(text, width: Self.width)
  }

  private static func log(of record: RunRecord) -> String {
    record.recorder.events.map { event in
      "\(event.id.number)  \(event.instant)  \(event.text)\n"
        + event.notes.map { "    \($0)\n" }.joined()
    }.joined()
  }
}
