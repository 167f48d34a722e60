import Determinism
import Exploration
import OrreryBase
import OrreryCapture
import OrreryRunners
import OrrerySuites
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Text

/// Ends a test that does not end by itself: it watches the test, asks for a traceback, and then judges.
final class TestDeadline {
  private enum Stage {
    case distant
    case watching(TestWatch)
    /// A test in a deadlock has not been watched.
    case askedForTraceback(TestWatch?, ProgramSurvey, [ThreadPlace])
  }

  /// How long a test program gets to log its traceback.
  static let tracebackTime: Nanoseconds = .seconds(2)

  /// An open-ended test is watched for this long at a time; its author has not said how long it may wait.
  private static let longestSilence: Nanoseconds = .seconds(300)

  /// What the test has logged in its present life.
  var output: TestOutput = TestOutput()
  /// Takes the failures that are no findings out of the outcome of a test program that hangs.
  var reconsider: (inout SuiteOutcome) -> Void = { _ in }
  /// When a test has last ended.
  var lastTestEnd: LocalTime = LocalTime(nanoseconds: 0)
  /// The first of Orrery's limits that has failed a call, with the names of the tests that had failed before.
  private(set) var hit: (limit: Caveat, earlierFailures: [String])?
  private let node: HostedNode
  private let cluster: Cluster
  private var stage: Stage = .distant
  /// The JUnit reports of an earlier pass of the suite.
  private var oldReports: [[UInt8]] = []
  /// Nil unless the test is in a deadlock; empty if that has no cycle of known owners.
  private var cycle: [ThreadPlace]?
  /// The number of the last steered heal that it has heard of, and when that was by its node's clock.
  private var lastHeal: (number: Int, time: LocalTime)?
  /// What the deadline includes of `settling`.
  private var granted: Nanoseconds = .zero
  /// The end of the aftermath that it includes.
  private var aftermath: LocalTime = LocalTime(nanoseconds: 0)

  init(of node: HostedNode, in cluster: Cluster) {
    self.node = node
    self.cluster = cluster
  }

  private var options: ServerOptions { cluster.options }
  private var verdicts: Verdicts { cluster.verdicts }

  /// How long the servers that outlived the faults have kept the test waiting since the last heal.
  private var settling: Nanoseconds {
    cluster.servers.map { $0.reassessment.duration }.max() ?? .zero
  }

  /// Whether a run without faults has shown how long the tests take; a far longer wait or poll is then a hang.
  private var isLengthKnown: Bool { options.ordinaryTests?.activity != nil }
  private var isOpenEnded: Bool { options.control.isOpenEnded }
  private var watchTime: Nanoseconds {
    isOpenEnded ? max(options.patience, Self.longestSilence) : options.patience
  }

  var hasAskedForTraceback: Bool { if case .askedForTraceback = stage { true } else { false } }

  /// When the faults healed, by its node's clock; nil if they have not, and no time is set for it.
  func healTime(at now: LocalTime) -> LocalTime? {
    guard cluster.heal.isSteered else { return options.heal }
    guard cluster.heal.isInEffect else { return nil }
    if lastHeal?.number != cluster.heal.announcements {
      lastHeal = (cluster.heal.announcements, now)
    }
    return lastHeal?.time
  }

  /// The deadline counts from the heal; an early one takes no time from a chaos phase that has a length.
  func schedule(with effects: inout Effects<Frame>) {
    guard let heal = healTime(at: effects.now) else { return effects.cancelTimer(NodeTimer.end) }
    let quietStart: LocalTime = options.control.chaosEndsWithTest ? heal : max(heal, options.heal)
    (granted, aftermath) = (settling, cluster.aftermath.end)
    let allowed: Nanoseconds =
      isOpenEnded ? options.patience * 2 : (options.end - options.heal) + options.testOvertime
    let deadline: LocalTime = max(quietStart, aftermath) + granted + allowed
    effects.setTimer(NodeTimer.end, after: max(.zero, deadline - effects.now - options.patience))
  }

  /// Gives a test program that starts again after the heal as much time as it had at the heal.
  func renew(with effects: inout Effects<Frame>) {
    (stage, cycle) = (.distant, nil)
    lastHeal = (cluster.heal.announcements, effects.now)
    schedule(with: &effects)
  }

  /// A fault that a test injects lifts the deadline, and the next heal sets it anew.
  func followSteering(with effects: inout Effects<Frame>) {
    let isKnown: Bool = cluster.heal.isInEffect && lastHeal?.number == cluster.heal.announcements
    guard cluster.heal.isSteered, !hasAskedForTraceback, !isKnown else { return }
    stage = .distant
    schedule(with: &effects)
  }

  func observe(_ segments: [Segment], hasWritten: Bool) {
    guard case .watching(var watch) = stage else { return }
    // Releases the stored copy, so that the watch changes in place.
    stage = .distant
    watch.observe(segments, hasWritten: hasWritten)
    stage = .watching(watch)
  }

  func noteDeadlock(in step: ProgramStep) {
    guard !hasAskedForTraceback, cycle == nil, step.isStuck || !step.lockCycle.isEmpty else {
      return
    }
    // A test may wait for a script or another client to signal or restart it.
    let isScripted: Bool =
      !options.control.scenario.script.entries.isEmpty && !cluster.heal.hasHappened
    let isAlone: Bool = cluster.nodes.allSatisfy {
      $0 === node || !$0.isClient || $0.state == .finished
    }
    if !step.lockCycle.isEmpty || !isScripted && isAlone && node.hasProgram {
      cycle = step.lockCycle
    }
  }

  func hastenAfterDeadlock(with effects: inout Effects<Frame>) {
    if cycle != nil, !hasAskedForTraceback { effects.setTimer(NodeTimer.end, after: .zero) }
  }

  /// What the test's log and JUnit reports say about each of its tests, if it ends here.
  var outcome: SuiteOutcome {
    let reports: [JUnitReader] = node.host.writtenXML.filter { !oldReports.contains($0) }
      .map { JUnitReader($0, hiding: options.plan.secrets) }.filter(\.isReport)
    var outcome: SuiteOutcome = SuiteOutcome(
      of: output.log.results, reports: reports, excuses: MissingDocker.signs)
    outcome.relateSources(to: node.program.layout.workspace ?? NodePaths.scenario)
    return outcome
  }

  /// Keeps the reports that have been written so far out of later outcomes.
  func setReportsAside() { oldReports = node.host.writtenXML }

  /// Goes to the next stage when its timer fires; returns the outcome once it has killed and judged the test.
  func advance(with effects: inout Effects<Frame>) -> SuiteOutcome? {
    switch stage {
    case .distant where cycle != nil, .watching where cycle != nil:
      askForTraceback(after: nil, with: &effects)
    case .distant where effects.now < cluster.endOfStops:
      // The test may be waiting for a server that is still in its grace period.
      effects.setTimer(NodeTimer.end, after: NodeTimer.pollInterval)
    case .distant where settling > granted || cluster.aftermath.end > aftermath:
      schedule(with: &effects)
    case .distant: beginWatch(with: &effects)
    case .watching(let watch) where mayGoOn(after: watch, at: effects.now):
      beginWatch(with: &effects)
    case .watching(let watch):
      askForTraceback(after: watch, with: &effects)
    case .askedForTraceback(let watch, let survey, let places):
      node.stop(as: .finished)
      if watch != nil { cluster.judgeLateServer(until: "the test program's time was up") }
      var outcome: SuiteOutcome = outcome
      let hasUnfinished: Bool = outcome.has(.unfinished)
      reconsider(&outcome)
      let hang: Hang = Hang(survey: survey, native: places, lines: output.maskedLines)
      if hit == nil, hasUnfinished, !outcome.has(.unfinished) {
        verdicts.count(.testPasses)
        report(failuresOf: outcome)
      } else if hit == nil {
        judge(hang, after: watch, with: &outcome, at: effects.now)
      } else {
        stopAtHit(&outcome)
      }
      verdicts.judgeSanitizers(of: node, under: .testPasses)
      // The other tests have time left.
      if watch == nil, cluster.nodes.contains(where: { $0.isClient && $0.hasProgram }) {
        verdicts.goOnAfterFailedTest()
      }
      return outcome
    }
    return nil
  }

  func note(_ new: LimitHit) {
    guard hit == nil else { return }
    let failures: [FailedTest] = SuiteOutcome(of: output.log.results).failures.map(\.test)
    hit = (
      new.caveat(of: node, under: options.plan.limits),
      failures.filter { $0.status != .unfinished }.map(\.fullName)
    )
  }

  /// Whether a test has failed by itself, before any limit was reached.
  func isProven(_ test: FailedTest) -> Bool {
    test.status != .unfinished && hit?.earlierFailures.contains(test.fullName) != false
  }

  /// Ends the run of a program that has failed after one of Orrery's limits had failed a call.
  func stopAtHit(_ outcome: inout SuiteOutcome) {
    guard let hit else { return }
    verdicts.stop(at: hit.limit, under: .testPasses)
    outcome.leaveFailuresUndecided(unless: isProven)
    report(failuresOf: outcome)
  }

  /// Reports the tests that have failed before the program was stopped.
  func report(failuresOf outcome: SuiteOutcome) {
    // A hang is the finding of the tests that it has interrupted.
    for failure in outcome.failures where failure.test.status != .unfinished {
      failure.record(on: node)
      verdicts.alsoFail(.testPasses, with: Symptom(failure.test), at: node)
    }
  }

  /// Whether the present test has time left, and something that may yet wake it.
  private func mayGoOn(after watch: TestWatch, at now: LocalTime) -> Bool {
    guard let time = options.testTime, now - lastTestEnd < time else { return false }
    // A failed test may leave a thread behind that keeps its runner from exiting after its totals.
    if case let known = outcome, known.countsFailure, !known.has(.unfinished) { return false }
    let survey: ProgramSurvey = node.host.survey
    return survey.hasTimeout || survey.hasAlarm
      || watch.signOfLife(until: survey) != nil
  }

  /// Why the program may only need more time; nil if it hangs.
  ///
  /// A silent poll hangs only by the scenario's phases, which say how long the tests take.
  private func signOfLife(in watch: TestWatch, before hang: Hang) -> String? {
    guard !isLengthKnown || hang.survey.isBusy else { return nil }
    return watch.signOfLife(
      until: hang.survey, tracebackHasTimeout: hang.traceback.hasTimeout)
      ?? (isOpenEnded && watch.polls(until: hang.survey) ? "still polls" : nil)
  }

  /// The caveat of a test whose time is up although it shows a sign of life.
  private func lackOfTime(despite sign: String, in hang: Hang, at now: LocalTime) -> Caveat {
    let (spent, unit): (Int64, Int64) = (
      (now - lastTestEnd).count, Nanoseconds.milliseconds(1).count
    )
    let wholeSeconds: Nanoseconds = .seconds(now.nanoseconds / Nanoseconds.seconds(1).count)
    // A timer may end just before the next one is set, so the advice leaves as much time again.
    let need: Int64 = (spent + min(hang.survey.longestWait, DurationText.longestVirtual.count)) * 2
    let phases: String =
      options.testTime == nil && !options.control.scenario.isOfSuite
      ? ", so it may only need a longer phases.quiet" : ""
    return Caveat(
      .testTime, of: Int((options.testTime ?? wholeSeconds).count / unit), reachedBy: node.title,
      detail: verdicts.secrets.withoutWords.masking(
        "it had not ended, but \(sign)\(phases); \(hang.words); \(node.log.ending.text)"),
      needing: Int(need / unit))
  }

  private func beginWatch(with effects: inout Effects<Frame>) {
    stage = .watching(TestWatch(from: node.host.survey))
    effects.setTimer(NodeTimer.end, after: watchTime)
  }

  private func askForTraceback(after watch: TestWatch?, with effects: inout Effects<Frame>) {
    let survey: ProgramSurvey = node.host.survey
    stage = .askedForTraceback(watch, survey, cycle?.isEmpty == false ? [] : node.host.places)
    node.log.add(options.plan.secrets.masking(survey.unendedLine))
    output.expectTraceback()
    node.unendedAssertion = nil
    let waits: Bool = node.host.askForTracebacks() || watch != nil
    let state: String = watch == nil ? "is in a deadlock" : "has run out of time"
    node.tell(exit: state + (waits ? ", and is asked for a traceback" : ""), with: &effects)
    effects.setTimer(NodeTimer.end, after: waits ? Self.tracebackTime : .zero)
  }

  private func judge(
    _ hang: Hang, after watch: TestWatch?, with outcome: inout SuiteOutcome, at now: LocalTime
  ) {
    if let kill = node.faults.killInLastLife {
      return verdicts.leaveUndecided(
        .testPasses, because: "\(node.title) did not end after \(kill)")
    }
    let overtime: String = DurationText.format(.seconds(options.testOvertime.count / 1_000_000_000))
    let head: String =
      "had not ended" + (isOpenEnded ? "" : " \(overtime) after the quiet phase")
    let unfinished: [TestName] = outcome.tests.filter { $0.status == .unfinished }.map(\.id)
    let interrupted: [TestName]? = unfinished.isEmpty ? nil : unfinished
    if var symptom = hang.deadlock(of: cycle ?? []) {
      symptom.facts.interruptedTests = interrupted
      verdicts.fail(
        .testPasses, with: symptom, at: node,
        quotesLog: !node.log.lines(ofStart: false).isEmpty)
    } else if let watch, let sign = signOfLife(in: watch, before: hang) {
      verdicts.stop(at: lackOfTime(despite: sign, in: hang, at: now), under: .testPasses)
      outcome.leaveFailuresUndecided(unless: isProven)
    } else {
      let silence: String = DurationText.format(watchTime) + (isOpenEnded ? "" : " (ready_within)")
      let detail: String = "\(head), and made no progress in the last \(silence); \(hang.words)"
      var symptom: Symptom = Symptom(hang: hang.kind, detail: detail)
      symptom.facts.interruptedTests = interrupted
      verdicts.fail(.testPasses, with: symptom, at: node)
    }
    report(failuresOf: outcome)
  }
}
