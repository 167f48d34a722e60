import OrreryCapture
import OrreryDrivers
import OrreryRunners
import ProtocolKit
import Supervisor
import Text

/// A client whose exit code is its verdict; it starts at time zero.
final class TestProgram: TestClient {
  let node: HostedNode
  unowned let group: TestGroup
  let deadline: TestDeadline
  let lack: String? = nil
  var isDone: Bool = false

  init(on node: HostedNode, in group: TestGroup) {
    self.node = node
    self.group = group
    deadline = TestDeadline(of: node, in: group.cluster)
  }

  private var options: ServerOptions { cluster.options }
  private var verdicts: Verdicts { cluster.verdicts }

  func follow(_ step: ProgramStep, at now: Int64) -> Int64? {
    deadline.noteDeadlock(in: step)
    return nil
  }

  func judge(_ exit: ProgramExit) {
    node.state = .finished
    isDone = true
    verdicts.count(.testPasses)
    let reports: [JUnitReader] = node.host.writtenXML
      .map { JUnitReader($0, hiding: options.plan.secrets) }.filter(\.isReport)
    let reported: [TestResult] = reports.flatMap(\.tests)
    let skipped: [TestResult] = reported.filter { $0.status == .skipped }
    let inReports: TestCount = TestCount(
      ran: reported.count - skipped.count, skipped: skipped.count)
    let output: TestOutput = deadline.output
    let results: TestResults = output.log.results
    let count: TestCount? = TestCount.fuller(of: [results.count, reports.isEmpty ? nil : inReports])
    if !exit.isSuccess || count?.ran == 0, node.sanitizers.symptoms.isEmpty,
      let doubt = MissingDocker.doubt(about: node, logging: output.maskedLines)
    {
      verdicts.leaveUndecided(.testPasses, because: doubt)
      return judgeHistory()
    }
    group.results +=
      reported.isEmpty ? results.passedNames.map { TestResult($0, status: .passed) } : reported
    if let count { group.count = (group.count ?? TestCount()) + count }
    if !node.sanitizers.symptoms.isEmpty {
      fail(at: exit, results: results, reported: reported)
    } else if let count, count.ran == 0,
      exit.isSuccess
        || exit.end == .exited(code: results.emptyExitCode) && results.failures.isEmpty
    {
      let reason: String? = results.skipReason ?? skipped.map(\.message).first { !$0.isEmpty }
      verdicts.leaveUndecided(.testPasses, because: doubt(skipped: count.skipped, reason: reason))
    } else if !exit.isSuccess {
      fail(at: exit, results: results, reported: reported)
    }
    judgeHistory()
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

  private func doubt(skipped: Int, reason: String?) -> String {
    let quote: String = reason.map { " (\"\($0.clipped(to: 200))\")" } ?? ""
    guard skipped > 0 || reason != nil else {
      return "\(node.id) ran 0 tests; check the paths and filters in its command"
    }
    let remedy: String =
      node.program.layout.workspace != nil
      ? "set the variables that they need, and start their servers with orrery test --with"
      : "name the variables that they need in clients.inherit or clients.env, "
        + "and the ports that they seek on localhost in a role's publish"
    return "\(node.id) ran 0 tests, and skipped \(skipped > 0 ? String(skipped) : "all")\(quote); "
      + remedy
  }

  /// Each test that has failed is a finding of its own, so that a known one hides no other.
  private func fail(at exit: ProgramExit, results: TestResults, reported: [TestResult]) {
    guard verdicts.failure == nil else { return }
    var failures: [TestResults.Failure] = results.failures
    failures.link(to: reported)
    for failure in failures { failure.record(on: node) }
    for test in failures.map(\.test) where reported.isEmpty {
      group.results.append(TestResult(test.fullName, status: .failed, message: test.message ?? ""))
    }
    defer { if !group.isDone { verdicts.goOnAfterFailedTest() } }
    verdicts.judgeSanitizers(of: node, under: .testPasses)
    if let symptom = StackDump.symptom(atEndOf: deadline.output.maskedLines) {
      verdicts.record(symptom, of: node, under: .testPasses)
    }
    var further: [Symptom] = failures.map { Symptom($0.test) }
    if verdicts.failure == nil {
      let first: FailedTest? = failures.first?.test
      verdicts.fail(
        .testPasses, with: symptom(of: exit, after: first), at: node,
        hints: first == nil ? exit.hints : [], quotesLog: first?.message == nil)
      further = Array(further.dropFirst())
      // A runner that has died may not have come to its other tests, so its death is a finding too.
      if first != nil, exit.end.exitCode == nil {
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
    facts.lastError = deadline.output.lastError
    let error: String = facts.lastError.map { " after \($0)" } ?? ""
    return Symptom(kind: "failed its test: it \(end)\(error)", detail: end, facts: facts)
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
    record.assertion = assertion?.message
    record.place = assertion?.location
    node.host.capture?.failedTests.append(record)
  }
}
