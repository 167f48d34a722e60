import OrreryWorkers
import ProtocolKit
import Determinism
import OrreryServerStories
import Terminal
import Exploration
import OrreryCapture
import Reporting
import Scenarios
import Simulation
import Supervisor

/// A story of real servers, with the recorded run to whose events it refers.
struct ToldRun: Sendable {
  let story: Story
  let run: ServerRerun
  var bundle: [BundleLine] = []

  func page(replay: String) -> RunPage {
    RunPage(
      run.record, story: story, diary: nil, log: MergedLog(run.record, capture: run.capture),
      replay: replay)
  }
}

/// The stories of a recorded run of real servers; every command gets them here.
extension ServerRerun {
  /// The story of the run's first finding, whose cause is tested by as many reruns as a budget allows.
  ///
  /// Only a thorough budget calls `ablation`.
  func story(
    within budget: RerunBudget, in file: ScenarioFile,
    ablation: @escaping (_ since: Instant) -> Ablation? = { _ in nil }
  ) -> Story? {
    told(within: budget, in: file, ablation: ablation)?.story
  }

  /// The story, and the run that it tells: this one, or its rerun with fewer faults.
  private func told(
    within budget: RerunBudget, in file: ScenarioFile, hasBundle: Bool = false,
    ablation: @escaping (_ since: Instant) -> Ablation? = { _ in nil }
  ) -> ToldRun? {
    var reruns: StoryReruns = budget == .none ? StoryReruns() : reruns(in: file)
    var told: ServerRerun = self
    reruns.ablation = ablation
    reruns.recording = { omitted in
      guard let rerun = recorded(without: omitted, in: file) else { return nil }
      told = rerun
      return (rerun.record, rerun.capture)
    }
    reruns.decoding = { messages, capture in
      capture.decoder.flatMap { OwnDecoder(words: $0.words, folder: $0.folder).texts(of: messages) }
    }
    return ServerReport(
      of: record, capture: capture, budget: budget, reruns: reruns, hasBundle: hasBundle
    ).map { ToldRun(story: $0.story, run: told, bundle: $0.bundle) }
  }

  /// This run without some faults, focused on the same finding; nil if that does not show.
  private func recorded(without faults: [Int], in file: ScenarioFile) -> ServerRerun? {
    guard let wanted = record.outcome.finding?.signature,
      let other = changed(without: faults, in: file, into: .forStory())?.focused(on: wanted)
    else { return nil }
    return other.record.outcome.finding?.signature == wanted ? other : nil
  }

  private func changed(
    without faults: [Int], dye: Dye? = nil, in file: ScenarioFile, into capture: RunCapture
  ) -> ServerRerun? {
    let recording: ServerRecording = ServerRecording(capturing: false, details: capture)
    var context: RunContext = RunContext()
    (context.recording, context.dye) = (recording, dye)
    let other: RunRecord? = simulation(of: file)?.within(context).record(
      of: record, without: faults)
    TLSDecryption.offer(to: recording)
    return other.flatMap { ServerRerun($0, in: recording, without: faults) }
  }

  /// The story with the usual reruns if they can be made, and otherwise without; every output tells this one.
  func bestStory(in file: ScenarioFile, for context: CommandContext, hasBundle: Bool = false)
    throws(CommandFailure) -> ToldRun?
  {
    guard record.outcome.finding?.hasStory == true else { return nil }
    return try testedStory(in: file, for: context, hasBundle: hasBundle)
      ?? told(within: .none, in: file, hasBundle: hasBundle)
  }

  /// The story without any rerun; nil if the finding has no story.
  func untestedStory(in file: ScenarioFile) -> Story? {
    record.outcome.finding?.hasStory == true ? story(within: .none, in: file) : nil
  }

  /// The untested story of the first finding of each property, by signature.
  func untestedStories(in file: ScenarioFile) -> [String: Story] {
    var told: Set<String> = []
    var stories: [String: Story] = [:]
    for finding in record.outcome.findings
    where finding.hasStory && told.count < CampaignStories.most
      && told.insert(finding.property).inserted
    {
      stories[finding.signature] = focused(on: finding.signature).untestedStory(in: file)
    }
    return stories
  }

  /// The story with the usual reruns, made with a progress line and within the limits of the command.
  ///
  /// Returns nil if there is nothing to test, or if a limit cuts the reruns off. Their partial results are then
  /// dropped, so the caller's untested story says `not tested` however far they had come.
  private func testedStory(in file: ScenarioFile, for context: CommandContext, hasBundle: Bool)
    throws(CommandFailure)
    -> ToldRun?
  {
    guard simulation(of: file) != nil else { return nil }
    let label: String = "rerunning to find the cause"
    do throws(CommandFailure) {
      return try RunProgress.during(label, of: file, in: context) { () throws(CommandFailure) in
        try file.limits.watch(label) {
          .success(told(within: .usual, in: file, hasBundle: hasBundle))
        }
      }
    } catch {
      guard error.isCutOff else { throw error }
      StandardError.write(error.text)
      return nil
    }
  }

  /// The experiment that repeats this run with changes; nil if such reruns could tell nothing about the finding.
  ///
  /// A run that lacks faults is such an experiment already.
  private func simulation(of file: ScenarioFile) -> SimulationExperiment? {
    guard let finding = record.outcome.finding, finding.hasStory, finding.isWorthAblation,
      file.scenario.interventions.isEmpty, omitted.isEmpty
    else { return nil }
    return file.experiment.simulation?(record.outcome.seed)
  }

  /// The reruns without some faults or stalls, which are made in this process.
  private func reruns(in file: ScenarioFile) -> StoryReruns {
    var reruns: StoryReruns = StoryReruns()
    guard let simulation = simulation(of: file), let finding = record.outcome.finding else {
      return reruns
    }
    reruns.omittingFaults = {
      simulation.outcome(of: record, without: $0).answer(about: finding).showsFailure
    }
    reruns.dyeing = {
      changed(without: $0, dye: $1, in: file, into: RunCapture()).map { ($0.record, $0.capture) }
    }
    reruns.command = { command(in: file, without: $0) }
    reruns.allowingStalls = { omitted in
      { allowed in
        var context: RunContext = RunContext()
        let details: RunCapture = RunCapture(limit: 0)
        context.recording = ServerRecording(capturing: false, details: details)
        context.instruments.stalls = Dictionary(allowed.map { ($0.key, $0.length) }) { $1 }
        let outcome: Outcome = simulation.within(context).outcome(of: record, without: omitted)
        return (details.stalls, outcome.answer(about: finding))
      }
    }
    return reruns
  }
}

extension Outcome {
  /// What this run says about a finding of another run.
  ///
  /// One kind of violation has many causes, so the run must also fail at the same node, or lose the same datum.
  fileprivate func answer(about wanted: Finding) -> RerunAnswer {
    guard verdict != .unknown else { return .undecided }
    let datum: String? = wanted.subject?.anomaly == "lost" ? wanted.subject?.datum : nil
    let node: NodeID? = wanted.subject?.failedNode
    let isSame: Bool = findings.contains { finding in
      let data: [String?] = [finding.subject?.datum] + (finding.subject?.otherData ?? [])
      return finding.shows(wanted.property, by: wanted.kind)
        && (node == nil || finding.subject?.node == node) && (datum == nil || data.contains(datum))
    }
    return isSame ? .sameFailure : findings.isEmpty ? .passed : .otherFailure
  }
}
