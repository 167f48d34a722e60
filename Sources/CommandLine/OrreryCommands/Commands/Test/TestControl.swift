import Determinism
import Exploration
import OrreryBase
import OrreryPlatform
import OrreryRunners
import OrreryServers
import ProtocolKit
import Reporting
import Supervisor
import Terminal
import Text

/// The control run of `orrery test`: the user's command, once, without the simulation but in its sandbox.
///
/// It comes after the simulated runs. So no worker disturbs its timing, and it is known how long the suite takes.
struct TestControl {
  /// The value of `--control` that leaves it out.
  private static let off: String = "off"
  /// The default bound never exceeds this.
  private static let longest: Nanoseconds = .seconds(600)
  /// Nor is it ever less, however short the campaign was.
  private static let shortest: Nanoseconds = .seconds(10)
  /// The default bound is so many times what the campaign took, whose every run did the same work more slowly.
  private static let factorOfCampaign: Int64 = 2
  /// Its addition for a command that builds what the runs did not need, such as doc tests.
  private static let timeToBuild: Nanoseconds = .seconds(180)
  /// With `--for`, the default bound is at most this fraction of that time.
  private static let partsOfBudget: Int64 = 4
  /// The most repetitions, which exclude the same rate of failure as a test's laps do.
  private static let mostRepetitions: Int = 1_000
  /// How long all servers together may take to start.
  private static let secondsToStart: TimeInterval = 60
  /// How often a line is printed where nothing can be repainted.
  private static let plainInterval: TimeInterval = 30

  /// The bound in the command that repeats one of its findings.
  static var timeOfRepetition: String { DurationText.format(longest) }

  private let context: CommandContext
  /// The bound that the user has set.
  private let given: Nanoseconds?
  /// The user's command if it builds its tests; nil if the simulated runs execute the same.
  var building: [String]?
  /// When its repetitions must have ended, and how many seconds they may take; nil if it has none.
  var repetitions: (end: Date, seconds: TimeInterval)?
  /// The least virtual time of a run that did not hang, which is real time here.
  private var waiting: Nanoseconds?

  /// Reads `--control`; nil if that is off, as it usually is under `--faults`, whose findings all need a fault.
  init?(_ context: CommandContext) throws(CommandFailure) {
    let text: String? = context.arguments[.control]
    guard text != Self.off, text != nil || context.arguments[.faults] == nil else { return nil }
    (self.context, given) = (context, text.flatMap { try? DurationText.parse($0) })
    guard let text, given ?? .zero <= .zero else { return }
    throw CommandFailure(
      "\(Program.name) test: --control: \"\(PrintableText(text))\" is no time\n"
        + "  give one such as 5m, or \(Self.off)\n", code: .usage)
  }

  /// Notes how long the tests have taken in some run.
  mutating func note(length: Nanoseconds) { waiting = min(waiting ?? length, length) }

  /// Notes a simulated run; one that hangs says nothing about the time, since it may hang only there.
  mutating func add(_ outcome: Outcome) {
    if !outcome.findings.contains(where: \.isHang) { note(length: outcome.virtualTime) }
  }

  /// Makes the run after a campaign that has taken some seconds; nil if it was interrupted.
  func run(_ file: ScenarioFile, after result: CampaignResult, of seconds: TimeInterval)
    -> ControlRun?
  {
    let bound: Nanoseconds = given ?? defaultBound(after: result, of: seconds)
    if let reason = objection(after: result, within: bound) { return Self.omitted(because: reason) }
    var progress: Progress = Progress(within: bound, in: context)
    defer { progress.end() }
    do {
      let outcome: ControlOutcome = try outcome(of: building, in: file, beside: result, &progress)
      var run: ControlRun = record(of: outcome, beside: result, within: bound)
      if run.hasEnded, run.gaps.isEmpty, let (latest, seconds) = repetitions {
        let end: Date = min(latest, Date() + seconds)
        addRepetitions(to: &run, of: file, beside: result, until: end, &progress)
      }
      return Interrupt.isRequested && run.repetitions == nil ? nil : run
    } catch {
      return Interrupt.isRequested ? nil : Self.omitted(because: error.text)
    }
  }

  private func outcome(
    of words: [String]?, in file: ScenarioFile, beside result: CampaignResult,
    knowing others: [Finding] = [], _ progress: inout Progress
  ) throws(ControlCluster.Obstacle) -> ControlOutcome {
    var clock: Progress = progress
    defer { progress = clock }
    let make = { (isPosing: Bool) throws(ControlCluster.Obstacle) -> ControlOutcome in
      try ControlCluster(of: file.scenario) { clock.goesOn(in: $0) }
        .run(words, posingAsSimulated: isPosing)
    }
    var outcome: ControlOutcome = try make(false)
    // A test that steers the simulation fails without it, which only an experiment tells from a bug.
    let known: Set<String> = Set((result.groups.map(\.example) + others).map(\.signature))
    if outcome.hasEnded, outcome.findings.contains(where: { !known.contains($0.signature) }),
      let posing = try? make(true)
    {
      outcome.excuseSteering(seenIn: posing)
    }
    return outcome
  }

  /// Repeats the tests as a plain loop would, each time in a fresh sandbox, until one fails that is not known to.
  ///
  /// They are not built again. A repetition begins only if the last one has shown that it will end in time.
  private func addRepetitions(
    to run: inout ControlRun, of file: ScenarioFile, beside result: CampaignResult, until end: Date,
    _ progress: inout Progress
  ) {
    let simulated: [TestTally] = (result.judged[0].tally?.tests ?? []).filter { !$0.name.isEmpty }
    let failing: [FailedTest] = (result.groups.map(\.example) + run.findings).compactMap(
      \.subject?.test)
    let known: Set<String> = Set(failing.map(\.fullName))
    // The time of a command that builds says nothing about that of its tests.
    var last: TimeInterval = building == nil ? progress.seconds : 0
    while run.repetitions ?? 0 < Self.mostRepetitions, Date() + last < end, !Interrupt.isRequested {
      progress.restart(until: end)
      let earlier: [Finding] = run.findings
      guard
        let outcome = try? outcome(of: nil, in: file, beside: result, knowing: earlier, &progress),
        outcome.hasEnded
      else { return }
      (run.repetitions, last) = ((run.repetitions ?? 0) + 1, progress.seconds)
      let new: [Finding] = selected(outcome.findings, among: simulated).filter { finding in
        finding.subject?.test.map { !known.contains($0.fullName) }
          ?? (result.groups.isEmpty && earlier.isEmpty)
      }
      run.findings += new
      guard new.isEmpty else { return }
    }
  }

  private func defaultBound(after result: CampaignResult, of seconds: TimeInterval) -> Nanoseconds {
    // A suite that hangs would use up all the time for building.
    let hangs: Bool = result.groups.contains(where: \.example.isHang)
    let usual: Nanoseconds =
      max(Self.shortest, .seconds(Int64(seconds)) * Self.factorOfCampaign)
      + (building == nil || hangs ? .zero : Self.timeToBuild)
    let share: Nanoseconds? = context.arguments[.budget].map {
      max(Self.shortest, .seconds($0.count / Self.partsOfBudget / 1_000_000_000))
    }
    return min(usual, Self.longest, share ?? usual)
  }

  /// Why the run would be in vain, as a clause; nil if it is to be made.
  private func objection(after result: CampaignResult, within bound: Nanoseconds) -> String? {
    let caveats: [CaveatTally] = result.judged.flatMap { $0.tally?.caveats ?? [] }
    if caveats.contains(where: { $0.first.kind == .limitReached && $0.runs == result.runs }) {
      return "every simulated run has reached a limit"
    }
    // A bound that the user has set is used up, since the first tests may be quick.
    guard given == nil, let waiting, waiting > bound else { return nil }
    return
      "the tests would wait for \(waiting.rounded) of real time; allow that with --control TIME"
  }

  private static func omitted(because reason: String) -> ControlRun {
    var run: ControlRun = ControlRun()
    run.gaps = ["the tests were not compared with a control run, since \(reason)"]
    return run
  }

  private func record(
    of outcome: ControlOutcome, beside result: CampaignResult, within bound: Nanoseconds
  ) -> ControlRun {
    let simulated: [TestTally] = (result.judged[0].tally?.tests ?? []).filter { !$0.name.isEmpty }
    let native: [TestResult] = outcome.tests.filter { !$0.name.isEmpty }
    let names: Set<String> = Set(native.flatMap { [$0.name, $0.logName?.name ?? $0.name] })
    // Orrery has built these tests on the user's machine, so it is the sandbox that keeps them from being built.
    if building != nil, !outcome.findings.isEmpty, !simulated.isEmpty,
      outcome.tests.total(where: { $0 == .passed }) == 0,
      !simulated.contains(where: { names.contains($0.name) })
    {
      return Self.omitted(because: "the command failed in its sandbox before its first test")
    }
    var run: ControlRun = ControlRun()
    (run.hasEnded, run.hasPassed) = (outcome.hasEnded, outcome.hasPassed)
    run.findings = selected(
      withoutSharedCrashes(outcome.findings, beside: result), among: simulated)
    run.passedTests = Self.passed(simulated.filter { $0.failed > 0 }, in: outcome)
    let seen: Set<String> = Set(simulated.flatMap { [$0.name, $0.logName?.name ?? $0.name] })
    let own: [TestName] = native.filter {
      $0.status == .passed && !seen.contains($0.name) && !seen.contains($0.logName?.name ?? $0.name)
    }.map(\.id)
    // Only a build tool has further tests, and a selection leaves out some that the simulation would have.
    let isWhole: Bool =
      building != nil && context.arguments.selectedTests.isEmpty
      && context.arguments[.changed] == nil
    run.ownTests = isWhole && !own.isEmpty ? own : nil
    run.coveredRefusals = outcome.hasEnded ? [ProgramStep.leakCheck] : []
    run.gaps = outcome.doubts.map { "in the control run, \($0)" }
    if !outcome.hasEnded {
      run.gaps.append(
        "the control run did not end within \(DurationText.format(bound)), so some tests were not "
          + "compared with it; raise that with --control TIME")
    }
    return run
  }

  /// Leaves out the packages of Go that have failed as a whole in the simulated runs too.
  ///
  /// They have other names there, since `go test` starts them here, and Orrery's script there.
  private func withoutSharedCrashes(_ findings: [Finding], beside result: CampaignResult)
    -> [Finding]
  {
    guard building != nil else { return findings }
    let simulated: [FindingSubject] = result.groups.compactMap(\.example.subject)
    let names: [String] = simulated.compactMap(\.test?.name)
    // The script's only program is the command itself.
    let isCommand: Bool =
      findings.count == 1 && simulated.contains { $0.test == nil && $0.programEnd != nil }
    return findings.filter { finding in
      guard let name = finding.subject?.test?.name, WholeProgram.isPackage(name) else {
        return true
      }
      return !isCommand && !names.contains { WholeProgram.isPackage(name, sameAs: $0) }
    }
  }

  /// The whole command runs, but with `--select` the user has asked only about some tests.
  private func selected(_ findings: [Finding], among simulated: [TestTally]) -> [Finding] {
    guard !context.arguments.selectedTests.isEmpty else { return findings }
    let index: TallyIndex = TallyIndex(of: simulated.filter { $0.passed > 0 || $0.failed > 0 })
    return findings.filter { !index.places(of: $0).isEmpty }
  }

  /// Those of some tests of the simulated runs that have passed natively.
  private static func passed(_ tests: [TestTally], in outcome: ControlOutcome) -> [TestName] {
    let named: [TestResult] = outcome.tests.filter { !$0.name.isEmpty }
    guard named.contains(where: { $0.status == .passed }) else {
      return outcome.hasPassed ? tests.map(\.id) : []
    }
    var byName: [String: [TestResult]] = [:]
    for test in named {
      byName[test.name, default: []].append(test)
      if let name = test.logName?.name { byName[name, default: []].append(test) }
    }
    return tests.filter { test in
      let namesakes: [TestResult] = byName[test.name] ?? []
      let exact: [TestResult] = namesakes.filter { [$0.id, $0.logName].contains(test.id) }
      // A test that hangs may have no name yet.
      guard !namesakes.isEmpty else { return outcome.hasPassed }
      return (exact.isEmpty ? namesakes : exact).allSatisfy { $0.status == .passed }
    }.map(\.id)
  }

  /// Keeps the time of the run, and shows it.
  private struct Progress {
    private var bound: Nanoseconds
    private let isQuiet: Bool
    private var line: ProgressLine?
    private var phase: ControlCluster.Phase = .servers
    private var began: Date = Date()
    private var lastPlainLine: Date = Date()

    init(within bound: Nanoseconds, in context: CommandContext) {
      (self.bound, isQuiet) = (bound, context.options.isQuiet)
      line = context.diagnostics.canRepaint ? ProgressLine(on: context.diagnostics) : nil
      guard !isQuiet else { return }
      StandardError.write("\(RunProgress.clock) control run: the command, without the simulation\n")
    }

    /// How long the present phase has lasted.
    var seconds: TimeInterval { Date().timeIntervalSince(began) }

    /// Begins the time of a further run.
    mutating func restart(until end: Date) {
      (bound, began) = (.milliseconds(Int64(end.timeIntervalSinceNow * 1_000)), Date())
    }

    mutating func goesOn(in phase: ControlCluster.Phase) -> Bool {
      let now: Date = Date()
      if phase != self.phase { (self.phase, began) = (phase, now) }
      let limit: TimeInterval = phase == .tests ? bound.timeInterval : TestControl.secondsToStart
      let seconds: TimeInterval = now.timeIntervalSince(began)
      let status = { () -> String in
        "\(RunProgress.clock)  control run  \(phase == .tests ? "testing" : "starting the servers")"
          + "  at most \(Int(max(0, limit - seconds))) s left"
      }
      if !isQuiet, let text = line?.update(status(), at: UInt64(now.timeIntervalSince1970 * 1_000))
      {
        if !text.isEmpty { StandardError.writeVerbatim(text) }
      } else if !isQuiet, now.timeIntervalSince(lastPlainLine) >= TestControl.plainInterval {
        lastPlainLine = now
        StandardError.write(status() + "\n")
      }
      return seconds < limit && !Interrupt.isRequested
    }

    mutating func end() { StandardError.writeVerbatim(line?.clear() ?? "") }
  }
}

extension Finding {
  fileprivate var isHang: Bool { subject?.isHang == true || subject?.interruptedTests != nil }
}
