import OrreryBase
import OrreryCapture
import OrreryDrivers
import OrreryRunners
import OrrerySuites
import ProtocolKit
import Supervisor
import Text

/// A client that is judged by its exit code and by the tests that it reports; it starts at time zero.
final class TestProgram: TestClient {
  let node: HostedNode
  unowned let group: TestGroup
  let deadline: TestDeadline
  let suite: OrdinarySuite?
  let lack: String? = nil
  var isDone: Bool = false

  init(on node: HostedNode, in group: TestGroup) {
    self.node = node
    self.group = group
    deadline = TestDeadline(of: node, in: group.cluster)
    suite = group.cluster.episodes.map { OrdinarySuite(following: $0, on: node, in: group.cluster) }
    if let suite { deadline.reconsider = { suite.judge.judge(&$0, hasHung: true) } }
  }

  private var options: ServerOptions { cluster.options }
  private var verdicts: Verdicts { cluster.verdicts }

  func follow(_ step: ProgramStep, at now: Int64) -> Int64? {
    deadline.noteDeadlock(in: step)
    return nil
  }

  func judge(_ exit: ProgramExit) {
    node.state = .finished
    isDone = suite?.episodes.isOver != false || suite?.episodes.options.repeats == false
    verdicts.count(.testPasses)
    var outcome: SuiteOutcome = deadline.outcome
    if deadline.hit != nil, !exit.isSuccess || outcome.tests.contains(where: \.status.isFailure) {
      suite?.judge.judge(&outcome, hasHung: false)
      deadline.stopAtHit(&outcome)
      isDone = true
      return group.record(outcome, isRepeated: suite?.episodes.isOver == true)
    }
    let failures: [TestName] = outcome.failures.map(\.test.logName)
    outcome.noteStop(of: node.command)
    suite?.judge.judge(&outcome, hasHung: false)
    group.record(outcome, isRepeated: suite?.episodes.isOver == true)
    // A failure that is no finding still gives the runner its exit code.
    let isExplained: Bool = !failures.allSatisfy(outcome.failures.map(\.test.logName).contains)
    let isExcused: Bool =
      !exit.isSuccess && failures.isEmpty && suite?.judge.excuseCommand() == true
    if isExcused {
      let error: String = deadline.output.lastError.map { " with the error \($0)" } ?? ""
      node.waive("failed under faults\(error), which they account for")
    }
    let hasSanitizerReport: Bool = !node.sanitizers.symptoms.isEmpty
    if !hasSanitizerReport, let doubt = doubt(about: outcome, at: exit) {
      verdicts.leaveUndecided(.testPasses, because: doubt)
    } else if hasSanitizerReport
      || !isExcused
        && (!exit.isSuccess && !isExplained || outcome.tests.contains(where: \.status.isFailure))
    {
      fail(at: exit, with: outcome)
    }
    if let suite { isDone = !suite.endPass(at: cluster.localTime(exit.time)) }
    if isDone { judgeHistory() } else { deadline.setReportsAside() }
  }

  private func doubt(about outcome: SuiteOutcome, at exit: ProgramExit) -> String? {
    let program: SuiteProgram = SuiteProgram(
      named: node.title, command: node.command, exitCode: exit.end.exitCode,
      hasWorkspace: node.program.layout.workspace != nil,
      hasRunnerVariables: node.program.hasRunnerVariables)
    return SuiteDoubt(about: program, with: outcome).reason
  }

  /// Keeps what the tests have shown before the program was killed at one of Orrery's limits.
  func judge(killedAt limit: Limit) {
    var outcome: SuiteOutcome = deadline.outcome
    suite?.judge.judge(&outcome, hasHung: false)
    // Real time decides how far a program gets before its memory is measured, so that run would not repeat.
    outcome.leaveFailuresUndecided { limit != .memory && deadline.isProven($0) }
    deadline.report(failuresOf: outcome)
    group.record(outcome, isRepeated: suite?.episodes.isOver == true)
  }

  /// Also after a failed test, so that a known failure hides no anomaly.
  private func judgeHistory() {
    guard options.checker != nil else { return }
    if verdicts.failure != nil, group.isDone { group.judgeRecordedHistory() }
    guard let bytes = node.host.history else {
      return verdicts.operations.silentNode = verdicts.operations.silentNode ?? node.id
    }
    verdicts.judge(
      history: bytes, named: "the history of \(node.id)", writtenBy: node.id, under: options)
  }

  /// Each test that has failed is a finding of its own, so that a known one hides no other.
  private func fail(at exit: ProgramExit, with outcome: SuiteOutcome) {
    guard verdicts.failure == nil else { return }
    let failures: [TestResults.Failure] = outcome.failures
    let unnamed: Int = outcome.tests.filter(\.name.isEmpty).total(where: \.isFailure)
    for failure in failures { failure.record(on: node) }
    defer { if !group.isDone { verdicts.goOnAfterFailedTest() } }
    verdicts.judgeSanitizers(of: node, under: .testPasses)
    if let symptom = StackDump.symptom(atEndOf: deadline.output.maskedLines) {
      verdicts.record(symptom, of: node, under: .testPasses)
    }
    var further: [Symptom] = failures.map { Symptom($0.test) }
    // The finding of a plain exit code stands for unnamed failures, but a named test must not hide them.
    let isPlainExit: Bool = verdicts.failure == nil && failures.isEmpty && !exit.isSuccess
    if unnamed > 0, !isPlainExit { further.append(Symptom(unnamedFailures: unnamed)) }
    if verdicts.failure == nil {
      let first: FailedTest? = failures.first?.test
      var main: Symptom =
        first == nil && exit.isSuccess ? further[0] : symptom(of: exit, after: first)
      if isPlainExit, unnamed > 0 { main.facts.unnamedFailures = unnamed }
      verdicts.fail(
        .testPasses, with: main, at: node,
        hints: first == nil ? exit.hints : [], quotesLog: first?.message == nil)
      further = Array(further.dropFirst())
      // A runner that has died may not have come to its other tests, so its death is a finding too,
      // unless it died in a test, whose finding that is.
      let hasDiedInTest: Bool = failures.contains { $0.test.status == .unfinished }
      if first != nil, exit.end.exitCode == nil, !hasDiedInTest {
        let death: Symptom = symptom(of: exit, after: nil)
        further.append(Symptom(kind: death.kind, detail: death.kind, facts: death.facts))
      }
    }
    for symptom in further { verdicts.alsoFail(.testPasses, with: symptom, at: node) }
  }

  /// Describes the end of the program together with its first failed test, or with its last error if it names none.
  private func symptom(of exit: ProgramExit, after test: FailedTest?) -> Symptom {
    let end: String = exit.end.description
    var facts: FindingSubject = FindingSubject()
    facts.programEnd = FindingSubject.ProgramEnd(end, exitCode: exit.end.exitCode)
    facts.test = test
    if let test {
      return Symptom(kind: test.symptom, detail: "\(test.detail), and \(end)", facts: facts)
    }
    facts.lastError = deadline.output.lastError?.description
    let ending: String =
      end + (suite?.episodes.isOver == true ? " when it ran again after the heal" : "")
    let error: String = facts.lastError.map { " after \($0)" } ?? ""
    return Symptom(kind: "failed its test: it \(ending)\(error)", detail: ending, facts: facts)
  }
}

extension ProgramFailure {
  /// The code with which the program exited; nil if it ended in any other way.
  fileprivate var exitCode: Int32? { if case .exited(let code) = self { code } else { nil } }
}

extension TestResults.Failure {
  /// Adds the failure to the run's capture, from which its story is told.
  func record(on node: HostedNode) {
    var record: FailedTestRecord = FailedTestRecord(name: test.fullName, node: node.id.denseIndex)
    record.kind = test.symptom
    record.span = span
    record.fixturePhase = test.fixturePhase
    record.assertion = assertion?.message ?? (test.verdict == .wrongWrite ? test.message : nil)
    record.place = assertion?.location
    node.host.capture?.failedTests.append(record)
  }
}
