import Exploration
import OrreryWorkers
import Reporting
import Scenarios
import Terminal

/// Reruns the examples of a campaign's findings in real servers, whose workers keep nothing.
///
/// One rerun checks that the seed replays, keeps its files, and gives its story.
final class ServerFindings {
  /// The logs and directories of this many failing runs are written to disk; each can be large.
  private static let mostKept: Int = 10
  /// This many captured runs stay in memory, so that reruns can test their causes once the verdict is printed.
  private static let mostChecked: Int = 3

  /// The campaign's watch for edits of the workspace, after which a rerun says nothing about an earlier run.
  var edits: CampaignEdits = CampaignEdits()
  /// Receives each rerun when it has been made.
  var onRerun: (ServerRerun, ScenarioFile) -> Void = { _, _ in }
  private let context: CommandContext
  private var reruns:
    [String: Result<(outcome: Outcome, stories: [String: Story]), CommandFailure>] = [:]
  private var checkable: [String: ServerRerun] = [:]
  /// The failing runs since the last check, each with the signatures that it was the first to show.
  private var unchecked: [(outcome: Outcome, file: ScenarioFile, news: [String])] = []

  init(_ context: CommandContext) { self.context = context }

  func add(_ outcome: Outcome, of file: ScenarioFile, founding groups: [CampaignResult.Group]) {
    unchecked.append((outcome, file, groups.map(\.example.signature)))
  }

  /// Checks the runs that have become examples; returns the groups that are new since the last call.
  func check(_ standing: inout CampaignStanding) -> [CampaignResult.Group] {
    guard !unchecked.isEmpty else { return [] }
    defer { unchecked = [] }
    for (outcome, file, _) in unchecked
    where outcome.finding?.isFailedStart == false && outcome.events > 0 && !Interrupt.isRequested
      && standing.result.groups.contains(where: { $0.hasExample(outcome) })
    {
      guard !edits.hasFound, let obstacle = obstacle(to: outcome, of: file), !edits.check() else {
        continue
      }
      standing.note(obstacle, to: outcome)
    }
    let news: Set<String> = Set(unchecked.flatMap(\.news))
    return standing.result.groups.filter { news.contains($0.example.signature) }
  }

  /// What the rerun of a seed shows; only the first call makes it.
  func rerun(of seed: UInt64, in file: ScenarioFile) throws(CommandFailure)
    -> (outcome: Outcome, stories: [String: Story])
  {
    let name: String = RunReference(scenario: file.reference, seed: seed).description
    let result =
      reruns[name]
      ?? Result { () throws(CommandFailure) in
        let rerun: ServerRerun = try ServerRerun(
          of: seed, in: file, for: context, label: "repeating a failure")
        onRerun(rerun, file)
        try ServerFiles(context: context, file: file, recording: rerun.recording)
          .keep(seed: seed, hasFailed: reruns.count < Self.mostKept)
        if reruns.count < Self.mostKept {
          ServerFiles(context: context, file: file).keepPage(
            of: rerun.untestedStory(in: file).map { ToldRun(story: $0, run: rerun) }, seed: seed)
        }
        if reruns.count < Self.mostChecked, StoryTelling(context).isWanted {
          checkable[name] = rerun
        }
        return (
          rerun.record.outcome,
          StoryTelling(context).isWanted ? rerun.untestedStories(in: file) : [:]
        )
      }
    reruns[name] = result
    return try result.get()
  }

  /// The story of a finding.
  ///
  /// Of the findings in one run, reruns test only the first that is asked for.
  func story(of finding: Finding, in file: ScenarioFile) throws(CommandFailure) -> Story? {
    guard !edits.hasFound,
      let story = try rerun(of: finding.seed, in: file).stories[finding.signature]
    else {
      return nil
    }
    let name: String = RunReference(scenario: file.reference, seed: finding.seed).description
    let told: ToldRun? = try checkable.removeValue(forKey: name)?.focused(on: finding.signature)
      .bestStory(in: file, for: context)
    ServerFiles(context: context, file: file).keepPage(of: told, seed: finding.seed)
    return told?.story ?? story
  }

  /// Why the rerun of a failing seed differs from its first run; nil if both agree, or a limit ended the rerun.
  private func obstacle(to outcome: Outcome, of file: ScenarioFile) -> ReplayObstacle? {
    do throws(CommandFailure) {
      let second: Outcome = try rerun(of: outcome.seed, in: file).outcome
      let cause: String = ReplayObstacle.causesInServers
      guard let plain = ReplayObstacle(between: outcome, and: second, cause: cause) else {
        return nil
      }
      let located: Outcome? = try? file.limits.watch("looking for the difference") {
        .success(file.experiment.verifyingReplay(of: outcome, by: second))
      }
      return located?.finding?.replayObstacle ?? plain
    } catch {
      if !error.text.isEmpty {
        StandardError.write("\(error.text)  whether it replays is not checked\n")
      }
      return nil
    }
  }
}
