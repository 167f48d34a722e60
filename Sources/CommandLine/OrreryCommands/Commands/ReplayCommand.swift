import Determinism
import Exploration
import OrreryCapture
import OrreryWorkers
import ProtocolKit
import Reporting
import Scenarios
import Simulation
import Terminal
import Traces

/// `orrery replay`: one seed again, compared with another process and with what was recorded.
struct ReplayCommand {
  private static let agreement: String = "another process agrees"

  let context: CommandContext

  private var hasBundle: Bool { context.arguments[.bundle] != nil }

  func run() throws(CommandFailure) -> ExitCode {
    let (runs, capsules) = (context.arguments.runReferences, context.arguments.words)
    let isAboutOneRun =
      context.arguments.has(.log) || context.arguments[.expectDigest] != nil
      || context.arguments[.debug] != nil || context.arguments[.pcap] != nil
      || context.arguments.has(.keep) || context.arguments[.calls] != nil
      || context.arguments.has(.follow) || context.arguments[.gdb] != nil
      || hasBundle || context.arguments[.without] != nil
    if runs.isEmpty, context.arguments.has(.record) {
      throw CommandFailure("\(Program.name) replay: --record needs SCENARIO@SEED\n", code: .usage)
    }
    if runs.isEmpty, !isAboutOneRun { return try CapsuleReplay(context: context).run(capsules) }
    guard runs.count + capsules.count == 1 else {
      throw CommandFailure(
        "\(Program.name) replay: one SCENARIO@SEED at a time, or any number of capsules\n",
        code: .usage)
    }
    let (file, run): (ScenarioFile, RunReference) = try context.run()
    if let event = context.arguments[.debug], context.arguments[.gdb] == nil, !file.runsServers {
      return try DebuggerHandOver(context: context).run(run.seed, of: file, before: UInt64(event))
    }
    return try replay(run.seed, of: file)
  }

  private func replay(_ seed: UInt64, of file: ScenarioFile) throws(CommandFailure) -> ExitCode {
    let wantsLog = try context.wantsLog()
    var files: ServerFiles = files(of: file)
    try files.prepare()
    let servers: ServerReplay = ServerReplay(context: context, file: file)
    try servers.prepare()
    files.change = try servers.change(of: seed)
    let calls: CallPrinter? = try CallPrinter(context, for: file)
    let gdb: DebugSession? = try DebugSession(context, for: file)
    let golden = GoldenFile(scenario: file.scenario.name, seed: seed)
    // A capsule bears the name of its origin, but is another run.
    let recorded = file.scenario.capsule == nil ? try golden.read() : nil
    let needsEvents: Bool = wantsLog || files.details != nil || gdb != nil
    func ownRun() throws(CommandFailure) -> RunRecord {
      try files.run(seed: seed, level: needsEvents ? .events : .digests, calls: calls, gdb: gdb)
    }
    // A trap cannot be caught, so the other process goes first; real servers cannot trap ours, and are slow.
    let early: RunRecord? = file.runsServers ? try ownRun() : nil
    if let early, files.change != nil { return try show(early, files: files, partner: nil) }
    if let early, gdb == nil { announce(early.outcome) }
    var worker = try SoleWorker(in: ProcessWorkers([file]))
    let reply = try RunProgress.during("in another process", of: file, in: context) {
      () throws(CommandFailure) in try worker.digests(of: 0, seed: seed)
    }
    let others: [UInt64]
    switch reply {
    case .answered(let digests): others = digests
    case .died(let death):
      let outcome = Outcome(trapIn: file.scenario.name, seed: seed, death: death)
      return show(outcome, of: file, story: nil, partner: nil)
    }
    let record: RunRecord = if let early { early } else { try ownRun() }
    if let position = DeterminismComparison.firstDivergence(record.recorder.digests, others) {
      if let gdb { return gdb.tellDifference(at: position) }
      let other = try worker.event(position, of: 0, seed: seed).answer
      return tell(Divergence(event: position, other: other), file: file, seed: seed)
    }
    return try compare(record, with: recorded, at: golden, files: files)
  }

  /// The verdict about real servers does not wait for the other process.
  private func announce(_ outcome: Outcome) {
    guard let finding = outcome.finding else { return }
    context.hint("\(finding.property) is violated; checking that another process agrees")
  }

  /// Holds a run on which two processes agree against what the user or a golden run expects.
  private func compare(
    _ record: RunRecord, with recorded: GoldenTrace?, at golden: GoldenFile, files: ServerFiles
  ) throws(CommandFailure) -> ExitCode {
    let (file, seed, digests) = (files.file, record.outcome.seed, record.recorder.digests)
    if context.arguments.has(.record) { return try write(digests, of: file, to: golden) }
    // A user who names a digest wants this very run, whatever the reason for another one.
    if let expected = context.arguments[.expectDigest], expected != record.outcome.digest.value {
      return tell(record.outcome, expected: Digest(resuming: expected))
    }
    guard let recorded, let position = recorded.firstDivergence(from: digests) else {
      let partner: String =
        recorded == nil ? Self.agreement : "another process and the golden run agree"
      return try show(record, files: files, partner: partner)
    }
    let revisions: [RevisionChange] = RevisionChange.all(
      simulator: recorded.simulatorRevision, kernel: recorded.kernelRevision)
    guard !revisions.isEmpty else {
      return tell(Divergence(event: position, golden: golden.path), file: file, seed: seed)
    }
    var moved: RunRecord = record
    moved.outcome.note(Caveat(.otherRevision, "\(golden.path) is of another revision"))
    let code: ExitCode = try show(moved, files: files, partner: Self.agreement)
    tell(revisions, of: golden, in: file)
    return code
  }

  /// Says that a golden run tells nothing about this one, because the seed meant something else then.
  private func tell(_ revisions: [RevisionChange], of golden: GoldenFile, in file: ScenarioFile) {
    let clauses: [String] = revisions.map(\.clause)
    guard !context.options.wantsJSON else {
      return context.print(
        StableJSON.line(OtherRevisionRecord(path: golden.path, changes: clauses)))
    }
    context.print(context.palette.apply(.caution, to: "ANOTHER REVISION  \(golden.path)"))
    for clause in clauses { context.print("  " + clause) }
    context.hint(
      "the runs cannot be compared; to record this one:\n"
        + "  \(CommandText.replay(file.reference, seed: golden.seed)) --record")
  }

  private func write(_ digests: ChunkedLog<UInt64>, of file: ScenarioFile, to golden: GoldenFile)
    throws(CommandFailure) -> ExitCode
  {
    try golden.write(digests, ofPrograms: file.runsPrograms)
    context.print("wrote \(golden.path) (\(TextLayout.counted(digests.count, noun: "event")))")
    return .clean
  }

  private func files(of file: ScenarioFile) -> ServerFiles {
    ServerFiles(
      context: context, file: file, keepsAlways: context.arguments.has(.keep),
      capture: context.arguments[.pcap],
      details: file.runsServers && (StoryTelling(context).isWanted || hasBundle)
        ? RunCapture.forStory() : nil)
  }

  /// Where two runs part.
  private struct Divergence {
    let event: UInt64
    /// The event of the other run, if it can be had.
    var other: EventFields?
    /// The file that keeps the other run, if it is not of another process.
    var golden: String?
  }

  /// Says where two runs part.
  ///
  /// Two processes of this build that differ are nondeterminism. Where they agree, and only what was
  /// recorded earlier differs, the code or the scenario has changed.
  private func tell(_ divergence: Divergence, file: ScenarioFile, seed: UInt64) -> ExitCode {
    let hasChanged = divergence.golden != nil
    let code: ExitCode = CommandVerdict(failures: [hasChanged ? .check() : .differentRuns])
      .exitCode
    let own = file.experiment.event(divergence.event, ofSeed: seed)
    let fields = divergence.other.map(own.differences(from:)) ?? []
    let located: ReplayObstacle? =
      hasChanged ? nil : file.experiment.locatingDifference(ofSeed: seed)
    if context.options.wantsJSON {
      context.print(
        StableJSON.line(
          DivergenceRecord(
            kind: hasChanged ? "changed" : "nondeterminism", scenario: file.scenario.name,
            seed: RunReport.seedText(seed),
            first_divergent_event: divergence.event, differing_fields: fields, here: own.text,
            there: divergence.other?.text, first_call: located?.call,
            first_log_line: located?.logLine)))
      return code
    }
    let agreed = TextLayout.counted(divergence.event - 1, noun: "event")
    let head = "\(hasChanged ? "CHANGED" : "NONDETERMINISM")  runs agree for \(agreed), then differ"
    context.print(context.palette.apply(.failure, to: head))
    let details: [String] = located?.linesOfPrograms ?? []
    context.print("  here              \(own.text)")
    if let golden = divergence.golden {
      context.print("  recorded          another event (\(golden))")
    } else if own.text != divergence.other?.text || details.isEmpty {
      context.print("  another process   \(divergence.other?.text ?? "")")
      let parts = fields.isEmpty ? ["a field that the message's description omits"] : fields
      context.print("  differs in        \(parts.joined(separator: ", "))")
    }
    for line in details.flatMap({ TextLayout.wrap($0, width: 76) }) { context.print("  " + line) }
    hint(about: fields, hasChanged: hasChanged, file: file, seed: seed)
    return code
  }

  private func hint(about fields: [String], hasChanged: Bool, file: ScenarioFile, seed: UInt64) {
    guard hasChanged else {
      let cause: String = file.experiment.causes(ofDifferenceIn: fields)
      for line in TextLayout.wrap(cause, width: 76) { context.hint("  " + line) }
      return
    }
    context.hint(
      """
      two processes of this build agree, so the code or the scenario has changed since the run
      was recorded; \(CommandText.replay(file.reference, seed: seed)) --record
      accepts that.
      """)
  }

  private func tell(_ outcome: Outcome, expected: Digest) -> ExitCode {
    if context.options.wantsJSON {
      context.print(
        StableJSON.line(
          DigestRecord(
            scenario: outcome.scenario, seed: RunReport.seedText(outcome.seed),
            digest: outcome.digest.description, expected: expected.description)))
    } else {
      let text = "ANOTHER RUN  digest \(outcome.digest), expected \(expected)"
      context.print(context.palette.apply(.failure, to: text))
      context.hint(
        "  two processes of this build agree: another release, or a change of code or scenario")
    }
    return CommandVerdict(failures: [.differentRuns]).exitCode
  }

  private func show(
    _ record: RunRecord, files: ServerFiles, partner: String?
  ) throws(CommandFailure) -> ExitCode {
    let file: ScenarioFile = files.file
    let outcome: Outcome = file.standingAlone(record.outcome, in: context)
    file.warnIfMoved(outcome)
    let telling = StoryTelling(context)
    let isCaptured: Bool = files.details != nil && outcome.finding?.hasStory == true
    let omitted: [Int] = files.change?.omitted.places ?? []
    let rerun: ServerRerun? =
      isCaptured ? ServerRerun(record, in: files.recording, without: omitted) : nil
    var (told, story): (ToldRun?, Story?)
    if !telling.comesLast(for: file) {
      told = try rerun?.bestStory(in: file, for: context, hasBundle: hasBundle)
      story = rerun == nil ? try telling.story(of: outcome, in: file) : told?.story
    }
    let code = show(outcome, of: file, story: telling.isWanted ? story : nil, partner: partner)
    try files.keep(seed: outcome.seed, hasFailed: outcome.finding != nil)
    if telling.comesLast(for: file), let rerun {
      told = try rerun.bestStory(in: file, for: context, hasBundle: hasBundle)
      story = telling.isWanted ? told?.story : nil
      story.map { telling.show($0, seed: outcome.seed) }
    } else if telling.comesLast(for: file) {
      story = try telling.tell(outcome, in: file)
    }
    files.tellWhere(seed: outcome.seed, hasFailed: outcome.finding != nil)
    try ServerReplay(context: context, file: file).writeBundle(of: told)
    // The commands at the end of a story are about the unchanged run.
    if let story, telling.isWanted, omitted.isEmpty { telling.end(outcome, story: story, in: file) }
    return code
  }

  /// Shows what came of the run; `partner` says with what it agrees, if it was compared.
  private func show(
    _ outcome: Outcome, of file: ScenarioFile, story: Story?, partner: String?
  ) -> ExitCode {
    let digest = outcome.digest.description
    let verdict: CommandVerdict = CommandVerdict(outcome)
    if context.options.wantsJSON {
      context.print(StableJSON.line(RecordedRunReport(outcome, story: story, of: file)))
    } else if context.options.wantsPlain {
      context.print(
        [SeedText.format(outcome.seed), digest, verdict.answer.rawValue].joined(separator: "\t"))
      CaveatRows(verdict).writePlain()
      story.map { StoryTelling(context).show($0, seed: outcome.seed) }
    } else {
      if let partner {
        let events = TextLayout.counted(outcome.events, noun: "event")
        context.print("\(events), digest \(digest): \(partner)")
      }
      let text: RunText = RunText(outcome, of: file, in: context)
      if outcome.finding?.isFailedStart != true { text.writeAnswers() }
      if outcome.finding == nil || context.wantsEveryProperty { text.writeProperties() }
      context.print()
      showVerdict(of: outcome, in: text, story: story)
    }
    return verdict.exitCode
  }

  private func showVerdict(of outcome: Outcome, in text: RunText, story: Story?) {
    guard let finding = outcome.finding else {
      let answer: Outcome.Verdict = CommandVerdict(outcome).answer
      let style: Style = answer == .valid && outcome.allowedAnomalies.isEmpty ? .ok : .caution
      context.print(context.palette.apply(style, to: answer.rawValue))
      return text.writeCaveats()
    }
    context.print("\(text.wordOfFailure)  reproduced: \(finding.property)  (\(finding.signature))")
    let parts: [String] =
      finding.isFailedStart
      ? FailedStartText(finding: finding, width: 74).lines
      : TextLayout.wrap("\(finding.kind): \(finding.detail)", width: 74)
    for part in parts { context.print("      " + part) }
    text.writeFurtherFindings()
    text.writeCaveats()
    story.map { StoryTelling(context).show($0, seed: outcome.seed) }
  }
}

/// The machine form of a divergence.
struct DivergenceRecord: Encodable {
  var kind = "nondeterminism"
  let scenario: String
  let seed: String
  let first_divergent_event: UInt64
  let differing_fields: [String]
  let here: String
  let there: String?
  var first_call: [String]?
  var first_log_line: [String]?
}

/// The machine form of a golden run that another revision has recorded.
struct OtherRevisionRecord: Encodable {
  let kind: String = "other-revision"
  let path: String
  let changes: [String]
}

/// The machine form of a run with another digest than expected.
struct DigestRecord: Encodable {
  let kind = "nondeterminism"
  let scenario: String
  let seed: String
  let digest: String
  let expected: String
}
