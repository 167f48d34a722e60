import Determinism
import OrreryCapture
import OrreryPlatform
import Scenarios
import Exploration
import Histories
import OrreryWorkers
import Reporting
import Simulation
import Supervisor
import Terminal

/// `orrery run`: one seed, judged.
struct RunCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let word = context.arguments.words[0]
    let reference = context.arguments.has(.earlyStop) ? ScenarioFile.stoppingEarly(word) : word
    let wantsLog = try context.wantsLog()
    let file = try context.product.scenario(reference)
    let seed = context.arguments[.seed] ?? file.scenario.capsule?.seed ?? 1
    if let console = context.arguments[.console].flatMap(TestConsole.init) {
      return try debug(file, seed: seed, on: console)
    }
    guard context.arguments.has(.inProcess) else {
      return try runInChild(file, seed: seed)
    }
    return try runInProcess(
      file, seed: seed, keepsFiles: context.arguments.has(.keep), wantsLog: wantsLog)
  }

  /// Makes one run in this process, and prints its verdict and its story; it reads no option of the verb `run`.
  func runInProcess(_ file: ScenarioFile, seed: UInt64, keepsFiles: Bool, wantsLog: Bool)
    throws(CommandFailure) -> ExitCode
  {
    var files = ServerFiles(context: context, file: file, keepsAlways: keepsFiles)
    try files.prepare()
    var (record, repetition) = try run(seed, leaving: &files, wantsLog: wantsLog)
    record.outcome = file.standingAlone(record.outcome, in: context)
    ScenarioFile.reportHiddenField(in: record)
    file.warnIfMoved(record.outcome)
    let (telling, hasFailed) = (StoryTelling(context), record.outcome.finding != nil)
    // A repeat of programs can take minutes, so their verdict and their files come first.
    let isEarly: Bool = telling.comesLast(for: file)
    let text: RunText = RunText(record.outcome, of: file, in: context)
    if isEarly { text.write() }
    try files.keep(seed: seed, hasFailed: hasFailed)
    let (outcome, told): (Outcome, Story?) = try repeating(record.outcome, of: file, as: repetition)
    let story: Story?
    if isEarly {
      text.writeNextStep(unless: outcome.finding?.replayObstacle?.lines ?? file.realTimeNotice)
      if let told { telling.show(told, seed: seed) }
      story = if let told { told } else { try telling.tell(outcome, in: file) }
    } else {
      story = if let told { told } else { try telling.story(of: outcome, in: file) }
      show(outcome, story: story, file: file)
    }
    files.tellWhere(seed: seed, hasFailed: hasFailed)
    if let story { telling.end(outcome, story: story, in: file) }
    return CommandVerdict(outcome).exitCode
  }

  /// A seed that is known to fail is recorded at once; if it fails as before, it is its own rerun.
  func run(_ seed: UInt64, leaving files: inout ServerFiles, wantsLog: Bool)
    throws(CommandFailure) -> (record: RunRecord, repetition: ServerRerun?)
  {
    let isTold: Bool = files.file.runsServers && StoryTelling(context).isWanted
    let known: String? = isTold ? Self.failure(of: seed, in: files.file).digest : nil
    if known != nil {
      files.file.adoptNodeNames()
      files.details = RunCapture.forStory()
    }
    let record: RunRecord = try files.run(
      seed: seed, level: wantsLog || known != nil ? .events : .none)
    guard known == record.outcome.digest.description else { return (record, nil) }
    return (record, ServerRerun(record, in: files.recording))
  }

  private static func failure(of seed: UInt64, in file: ScenarioFile) -> RepeatedFailure {
    RepeatedFailure(ofRun: "\(file.scenario.name)@\(seed)")
  }

  /// What the user does in a debugger can change the run, so it has no verdict.
  private func debug(_ file: ScenarioFile, seed: UInt64, on console: TestConsole)
    throws(CommandFailure) -> ExitCode
  {
    guard file.runsServers else {
      throw CommandFailure(
        "\(Program.name): --console needs a scenario of the protocol programs\n", code: .usage)
    }
    InterruptedRun.ends {}
    _ = file.running { $0.instruments.console = console }.experiment.run(seed: seed)
    context.hint("a run with --console is not judged")
    return CommandVerdict.undecided.exitCode
  }

  /// Reruns a failing seed, and returns the outcome with a note on its finding if the rerun differed.
  ///
  /// For real servers the same rerun gives the story, which is about the outcome's first finding.
  func repeating(_ outcome: Outcome, of file: ScenarioFile, as repetition: ServerRerun?)
    throws(CommandFailure) -> (Outcome, Story?)
  {
    guard outcome.finding?.isFailedStart == false else { return (outcome, nil) }
    let wantsStory: Bool = StoryTelling(context).isWanted
    guard !file.runsPrograms else {
      return try RunProgress.during("repeating the failure", of: file, in: context) {
        () throws(CommandFailure) in
        // Only a recorded rerun can put a further finding first, as the outcome may have.
        let isRecorded: Bool = file.runsServers && (wantsStory || outcome.furtherFindings != nil)
        let rerun: ServerRerun? =
          (repetition ?? (isRecorded ? ServerRerun(of: outcome.seed, in: file) : nil))?
          .focused(on: outcome.finding?.signature ?? "")
        let verified: Outcome = file.experiment.verifyingReplay(
          of: outcome, by: rerun?.record.outcome)
        guard wantsStory, verified.finding?.hasStory == true, let rerun else {
          return (verified, nil)
        }
        if verified.finding?.replayObstacle == nil {
          Self.failure(of: outcome.seed, in: file).remember(digest: outcome.digest.description)
        }
        let told: ToldRun? = try rerun.bestStory(in: file, for: context)
        ServerFiles(context: context, file: file).keepPage(of: told, seed: outcome.seed)
        return (verified, told?.story)
      }
    }
    // A story is told from a rerun, which must be the same run.
    guard wantsStory else { return (outcome, nil) }
    let rerun: Outcome = file.experiment.run(seed: outcome.seed).outcome
    return (outcome.noting(ReplayObstacle(between: outcome, and: rerun)), nil)
  }

  /// A trap cannot be caught, so the run happens in a child whose death becomes a finding.
  private func runInChild(_ file: ScenarioFile, seed: UInt64) throws(CommandFailure) -> ExitCode {
    try ChildRun.code(of: context, savesLogs: file.runsServers) { signal in
      let outcome: Outcome = Outcome(
        trapIn: file.scenario.name, seed: seed, death: Death(signal: signal))
      show(outcome, story: nil, file: file)
      return CommandVerdict(outcome).exitCode
    }
  }

  /// Prints the verdict of a run and its story, for people or as records.
  func show(_ outcome: Outcome, story: Story?, file: ScenarioFile) {
    if context.options.wantsJSON {
      let record = RunnerRecord(RecordedRunReport(outcome, story: story, of: file), in: context) {
        RunCommand(context: $0).show(outcome, story: story, file: file)
      }
      context.print(StableJSON.line(record))
    } else {
      let text = RunText(outcome, of: file, in: context)
      text.write()
      story.map { StoryTelling(context).show($0, seed: outcome.seed) }
      // The end of a story has the commands to go on with.
      guard story == nil else { return }
      text.writeNextStep(unless: outcome.finding?.replayObstacle?.lines ?? file.realTimeNotice)
    }
  }
}

/// A child that does the work of this very command line and passes its output through.
enum ChildRun {
  /// The code with which such a child ends; only the caller knows what a trap of the system means.
  ///
  /// A child that `windsUp` is passed an interrupt, and gets a moment to print what it has; so is one that
  /// `savesLogs`.
  static func code(
    of context: CommandContext, windsUp: Bool = false, savesLogs: Bool = false,
    afterDeath: (Int32) throws(CommandFailure) -> ExitCode
  ) throws(CommandFailure) -> ExitCode {
    var isRetrying: Bool = false
    while true {
      let (exit, hasPrinted) = try again(context, windsUp: windsUp || savesLogs)
      if let interrupted = Interrupt.exitCode { return interrupted }
      switch exit {
      case .code(let code): return ExitCode(rawValue: code) ?? .internalError
      // A search would only fill the memory again.
      case .signal(let signal) where windsUp: return try afterDeath(signal)
      case .signal(let signal):
        let loss: WorkerLoss = WorkerLoss(Death(signal: signal))
        if loss.isWorthRetrying, !isRetrying, !hasPrinted { break }
        guard loss.death(runningPrograms: context.namesPrograms) != nil else { throw loss.failure }
        return try afterDeath(signal)
      }
      isRetrying = true
    }
  }

  private static func again(_ context: CommandContext, windsUp: Bool) throws(CommandFailure)
    -> (exit: ChildExit, hasPrinted: Bool)
  {
    var words = context.arguments.wordsInFolder
    words.insert("--in-process", at: words.firstIndex(of: "--") ?? words.endIndex)
    // The child writes into a pipe; what our own output can show is handed down.
    if context.output.colors != .none { setenv("FORCE_COLOR", "1", 1) }
    setenv("SWIFT_BACKTRACE", Backtrace.setting, 0)
    setenv("COLUMNS", String(context.output.width), 1)
    return try wait(words, windsUp: windsUp)
  }

  private static func wait(_ words: [String], windsUp: Bool) throws(CommandFailure)
    -> (exit: ChildExit, hasPrinted: Bool)
  {
    Interrupt.install()
    let child: ChildProcess
    do throws(ProcessError) {
      child = try ChildProcess.spawnSelf(words)
    } catch {
      throw CommandFailure(
        "\(Program.name): cannot start a child process: \(error)\n", code: .internalError)
    }
    child.closeInput()
    var pool = ChildPool()
    _ = pool.add(child)
    var deadline: Date?
    var hasPrinted: Bool = false
    while true {
      for event in pool.wait(milliseconds: 1_000) {
        switch event {
        case .line(_, let line):
          StandardOutput.write(line + "\n")
          hasPrinted = true
        case .errorLine: break
        case .ended(_, let exit): return (exit, hasPrinted)
        }
      }
      guard Interrupt.isRequested else { continue }
      if windsUp, deadline == nil {
        deadline = Date() + WorkLimits.grace
        pool.signal(Interrupt.windUpSignal)
      }
      if Date() >= deadline ?? .distantPast { pool.signal(SIGKILL) }
    }
  }
}
