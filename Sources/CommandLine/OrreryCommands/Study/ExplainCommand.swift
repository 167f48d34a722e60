import Determinism
import Exploration
import ProtocolKit
import Reporting
import Simulation
import Terminal

/// `orrery explain`: what went wrong in a run or a history, as deep as somebody wants to know.
struct ExplainCommand {
  /// How much is told.
  enum Depth: String, CaseIterable {
    /// What is wrong.
    case sentence
    /// How it came about and why it is wrong.
    case story
    /// Also each event of the story, with the rules that it put to the test.
    case steps
  }

  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let depth = context.arguments[.depth].flatMap(Depth.init) ?? .story
    if let history = context.historyFile { return try explain(history, at: depth) }
    guard context.arguments.has(.inProcess) else {
      return try ChildRun.code(of: context) { (signal) throws(CommandFailure) in
        throw CommandFailure(
          "\(Program.name) explain: the run died of signal \(signal)\n"
            + "  \(Program.name) replay tells where\n", verdict: CommandVerdict(passes: false))
      }
    }
    let (file, reference) = try context.run()
    let record: RunRecord = file.experiment.run(seed: reference.seed)
    let outcome: Outcome = record.outcome
    file.warnIfMoved(outcome)
    guard outcome.finding == nil else {
      return try explain(outcome, of: reference, in: file, at: depth, reporting: (outcome, file))
    }
    // What the settings allow has the story that it would have as a violation.
    if let strict = forbiddingHarm(of: outcome, in: file) {
      let forbidden: Outcome = strict.experiment.run(seed: reference.seed).outcome
      if forbidden.finding != nil, forbidden.digest == outcome.digest {
        return try explain(
          forbidden, of: reference, in: strict, at: depth, reporting: (outcome, file))
      }
    }
    return try explainOutage(in: record, of: reference, in: file, at: depth)
  }

  /// Says that nothing is violated, and tells the longest outage if there was one.
  private func explainOutage(
    in record: RunRecord, of reference: RunReference, in file: ScenarioFile, at depth: Depth
  ) throws(CommandFailure) -> ExitCode {
    let telling: StoryTelling = StoryTelling(context)
    let story: Story? =
      record.aboutItsOutage == nil ? nil : try telling.outageStory(of: reference.seed, in: file)
    let code: ExitCode = story == nil ? CommandVerdict.undecided.exitCode : .clean
    guard !context.options.wantsJSON else {
      context.print(StableJSON.line(RecordedRunReport(record.outcome, story: story, of: file)))
      return code
    }
    if story == nil || !context.options.wantsPlain {
      context.print("Nothing is violated in \(reference).")
      HarmText(context: context).write(record.outcome.harm.seen, of: nil, in: file)
    }
    if let story, depth == .sentence {
      context.print(story.headline)
    } else if let story {
      try tell(story, of: reference, in: file, at: depth)
    }
    return code
  }

  private func tell(
    _ story: Story, of reference: RunReference, in file: ScenarioFile, at depth: Depth
  ) throws(CommandFailure) {
    StoryTelling(context).show(story, seed: reference.seed)
    if let path = context.arguments[.svg] {
      try OutputFile.write(DiagramPicture(story.diagram).svg, to: path)
      context.print("\nwrote \(path)")
    }
    if depth == .steps { show(story, of: reference, in: file) }
  }

  /// The scenario with a check against the first anomaly that a run has shown; nil if there is none.
  private func forbiddingHarm(of outcome: Outcome, in file: ScenarioFile) -> ScenarioFile? {
    guard let kind = outcome.harm.seen.compactMap(\.question.anomaly).first else { return nil }
    let separator: String = file.reference.contains("?") ? "&" : "?"
    return try? context.product.scenario("\(file.reference)\(separator)check.\(kind.option)=fail")
  }

  /// Tells the story of a finding; `asked` is the same run under the scenario that the user has named.
  private func explain(
    _ outcome: Outcome, of reference: RunReference, in file: ScenarioFile, at depth: Depth,
    reporting asked: (outcome: Outcome, file: ScenarioFile)
  ) throws(CommandFailure) -> ExitCode {
    let telling = StoryTelling(context, isThorough: true)
    if depth != .sentence, telling.comesLast(for: file) { announce(outcome.finding) }
    let story = try telling.story(of: reference.seed, in: file, isTested: depth != .sentence)
    guard let story, !context.options.wantsJSON else {
      context.print(StableJSON.line(RecordedRunReport(asked.outcome, story: story, of: asked.file)))
      return .clean
    }
    if !context.options.wantsPlain { writeHarm(of: asked.outcome, in: asked.file, at: depth) }
    guard depth != .sentence else {
      context.print(story.headline)
      return .clean
    }
    try tell(story, of: reference, in: file, at: depth)
    telling.end(outcome, story: story, in: file)
    return .clean
  }

  /// Says what is wrong before reruns that can take minutes, so that an interrupted command has answered.
  private func announce(_ finding: Finding?) {
    guard let finding, !context.options.isQuiet else { return }
    let lines: [String] = [
      "\(finding.signature) \(finding.property): \(PrintableText(finding.detail))",
      "the story follows the reruns that test it; `replay` tells it sooner",
    ]
    for line in lines.flatMap({ TextLayout.wrap($0, width: context.diagnostics.width) }) {
      StandardError.write(line + "\n")
    }
  }

  /// Writes the harm that the story does not tell: other anomalies, and amounts.
  private func writeHarm(of outcome: Outcome, in file: ScenarioFile, at depth: Depth) {
    let damages: [Harm.Damage] = outcome.harm.seen.filter { damage in
      guard damage.violated.contains(outcome.finding?.property ?? "") else { return true }
      return depth != .sentence && damage.amountWords != nil
    }
    HarmText(context: context).write(damages, of: nil, in: file)
    guard outcome.finding == nil, depth != .sentence else { return }
    context.print("The settings allow this, so the run passes. If the scenario forbids it:")
  }

  /// Leaves a history to `check`, which knows the words of each model.
  private func explain(_ history: String, at depth: Depth) throws(CommandFailure) -> ExitCode {
    let code = try CheckCommand.judge(
      history, for: context, options: depth == .sentence ? [] : ["--explain"],
      picture: context.arguments[.svg])
    return code == .violation ? .clean : code
  }

  /// Every event of a story as logs have it, with the rules that had something to decide.
  private func show(_ story: Story, of reference: RunReference, in file: ScenarioFile) {
    guard var run = file.experiment.study(seed: reference.seed) else {
      let events = file.experiment.run(seed: reference.seed, recording: .events).recorder.events
      context.print("\n" + context.palette.apply(.bold, to: "EVERY STEP"))
      for event in events where story.happened.contains(where: { $0.event == event.id.number }) {
        for line in EventLog.lines(event) { context.print(line) }
      }
      return
    }
    context.print(
      "\n" + context.palette.apply(.bold, to: "EVERY STEP, AND THE RULES THAT IT TESTED"))
    var tested: [String] = []
    for step in story.happened {
      run.go(to: EventID(step.event))
      guard let event = run.event else { continue }
      for line in EventLog.lines(event) { context.print(line) }
      let counts = zip(run.past.exercisedRules, run.world.exercisedRules)
      var rules = zip(file.rules, counts).filter { $0.1.0 != $0.1.1 }.map(\.0.slug)
      let broken = run.ending.flatMap { $0.event == event.id ? $0.violation?.property : nil }
      rules.removeAll { $0 == broken }
      if !rules.isEmpty { context.print("        holds: \(rules.joined(separator: ", "))") }
      if let broken { context.print("        BROKEN: \(broken)") }
      tested += rules + [broken].compactMap(\.self)
    }
    context.print()
    for rule in file.rules where tested.contains(rule.slug) {
      for line in TextLayout.wrap("\(rule.slug): \(rule.statement).", width: 76) {
        context.print("  \(line)")
      }
    }
  }
}
