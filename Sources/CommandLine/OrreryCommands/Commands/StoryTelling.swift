import Determinism
import OrreryServerStories
import Exploration
import OrreryWorkers
import Reporting
import Scenarios
import Simulation
import Terminal

/// Tells the story of a finding, for the commands that end with one.
struct StoryTelling {
  private let context: CommandContext
  /// Whether the faults of a story are tested also where reruns are expensive.
  private let isThorough: Bool

  init(_ context: CommandContext, isThorough: Bool = false) {
    (self.context, self.isThorough) = (context, isThorough)
  }

  /// Whether a story is wanted at all.
  var isWanted: Bool {
    (!context.options.isQuiet || context.options.runner != nil) && context.presentation.tellsStories
  }

  /// The story of a run, or nil if it is not wanted or nothing is violated.
  ///
  /// The run is repeated and recorded here, which is safe because it did not trap before. What it
  /// needs is tested in another process, where a run without some fault may trap.
  func story(
    of outcome: Outcome, in file: ScenarioFile, isTested: Bool = true
  ) throws(CommandFailure) -> Story? {
    guard isWanted, outcome.finding?.hasStory == true else { return nil }
    return try story(of: outcome.seed, in: file, isTested: isTested)
  }

  /// Whether the verdict is printed before the story is made: expensive reruns can take minutes.
  func comesLast(for file: ScenarioFile) -> Bool {
    file.experiment.isExpensiveToRerun && !context.options.wantsJSON
  }

  /// The story of a run whose verdict has been printed; that stands even if the story is interrupted.
  @discardableResult
  func tell(_ outcome: Outcome, in file: ScenarioFile) throws(CommandFailure) -> Story? {
    guard isWanted, outcome.finding?.hasStory == true else { return nil }
    context.hint("\nmaking the story takes one more run; Ctrl-C skips it")
    do throws(CommandFailure) {
      let story: Story? = try story(of: outcome, in: file)
      story.map { show($0, seed: outcome.seed) }
      return story
    } catch {
      guard error.isCutOff else { throw error }
      return nil
    }
  }

  /// The story of a seed whose run violates a property without a trap.
  func story(
    of seed: UInt64, in file: ScenarioFile, isTested: Bool
  ) throws(CommandFailure) -> Story? {
    let isTested: Bool = isTested && (isThorough || !file.experiment.isExpensiveToRerun)
    return try RunProgress.during("for the story", of: file, in: context) {
      () throws(CommandFailure) in
      try file.limits.watch("the story of \(RunReference(scenario: file.reference, seed: seed))") {
        Result { () throws(CommandFailure) in try Self.work(on: seed, in: file, isTested: isTested)
        }
      }
    }
  }

  /// The story of the longest outage of a seed that violates nothing; nil if it has none worth telling.
  func outageStory(of seed: UInt64, in file: ScenarioFile) throws(CommandFailure) -> Story? {
    try RunProgress.during("for the story", of: file, in: context) { () throws(CommandFailure) in
      try file.limits.watch("the story of \(RunReference(scenario: file.reference, seed: seed))") {
        file.adoptNodeNames()
        return .success(Story(ofOutageIn: file.runForStory(seed: seed)))
      }
    }
  }

  private static func work(
    on seed: UInt64, in file: ScenarioFile, isTested: Bool
  ) throws(CommandFailure) -> Story? {
    file.adoptNodeNames()
    // Without some fault, what is done by hand would meet other events than it was meant for.
    let isRepeatable = file.scenario.interventions.isEmpty
    var worker =
      isTested && isRepeatable
      ? try SoleWorker(in: ProcessWorkers([file], usesSnapshots: true)) : nil
    let rerun: ServerRerun? = file.runsServers ? ServerRerun(of: seed, in: file) : nil
    let record = rerun?.record ?? file.runForStory(seed: seed)
    if record.outcome.finding?.isWorthAblation != true { worker = nil }
    let ablation = { (since: Instant) -> Ablation? in
      // A run without some fault may trap, and then nothing is known about what is needed.
      guard case .answered(let ablation)? = try? worker?.ablation(of: 0, seed: seed, since: since)
      else {
        worker = nil
        return nil
      }
      return ablation
    }
    guard let rerun else { return Story(record, ablation: ablation) }
    return rerun.story(within: isTested ? .thorough : .stallsOnly, in: file, ablation: ablation)
  }

  /// Prints a story in the form that was asked for, with an empty line before it.
  func show(_ story: Story, seed: UInt64, hasDiagram: Bool = true) {
    if context.options.wantsPlain {
      for record in story.records {
        context.print(([SeedText.format(seed), "story"] + record).joined(separator: "\t"))
      }
      return
    }
    context.print()
    show(layout(of: story, hasDiagram: hasDiagram).lines)
  }

  /// Lays a story out for this terminal.
  func layout(of story: Story, hasDiagram: Bool = true) -> StoryText {
    StoryText(
      story, width: context.presentation.storyWidth ?? min(context.output.width, 80),
      hasDiagram: hasDiagram && context.presentation.drawsDiagrams,
      isASCII: !context.output.usesUnicode)
  }

  /// Ends the output about a run with what is wrong and the command that repeats it.
  func end(_ outcome: Outcome, story: Story?, in file: ScenarioFile) {
    let isRepeatable: Bool = outcome.finding?.replayObstacle == nil && file.realTimeNotice == nil
    let replay: String = CommandText.replay(file.reference, seed: outcome.seed)
    if let story, isRepeatable { suggestCommands(after: story, of: outcome.seed, in: file) }
    FindingEnd(context).write(outcome, story: story, replay: isRepeatable ? replay : nil)
  }

  /// Prints the commands for what the story of an expensive run leaves out.
  func suggestCommands(after story: Story, of seed: UInt64, in file: ScenarioFile) {
    guard file.experiment.isExpensiveToRerun else { return }
    let run: String = CommandText.operand(
      RunReference(scenario: file.reference, seed: seed).description)
    var uses: [(verb: String, purpose: String)] = []
    if !isThorough, !story.faults.isEmpty || !file.experiment.owedEvidence.isEmpty {
      uses.append(("explain", "to test which faults it needs (ablation, up to 24 reruns)"))
    }
    if file.runsServers { uses.append(("logs", "to read the logs of all nodes, merged")) }
    if !uses.isEmpty { context.hint("") }
    for (verb, purpose) in uses {
      context.hint("  \(purpose):\n    \(CommandText.line([verb, run]))")
    }
  }

  /// Prints lines dressed as the terminal can show them.
  func show(_ lines: [StyledLine]) {
    for line in lines {
      context.print(line.style.map { context.palette.apply($0, to: line.text) } ?? line.text)
    }
  }
}

extension Finding {
  /// Whether a rerun would show how it came about; nothing has happened before a failed start.
  var hasStory: Bool { replayObstacle == nil && !isFailedStart && knownSeed != nil }

  /// Whether reruns can tell anything; they cannot if each would hit the same limit, or end before its first fault.
  var isWorthAblation: Bool {
    property != ReplayObstacle.limitsProperty && !isFailedStart
  }
}
