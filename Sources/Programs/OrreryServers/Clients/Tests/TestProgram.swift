import OrreryCapture
import OrreryDrivers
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
    let count: TestCount? = TestCount.fuller(of: [output.count, reports.isEmpty ? nil : inReports])
    if !exit.isSuccess || count?.ran == 0, node.sanitizers.symptoms.isEmpty,
      let doubt = MissingDocker.doubt(about: node, logging: output.maskedLines)
    {
      verdicts.leaveUndecided(.testPasses, because: doubt)
      return judgeHistory()
    }
    group.results +=
      reported.isEmpty ? output.passedNames.map { TestResult($0, status: .passed) } : reported
    if let count { group.count = (group.count ?? TestCount()) + count }
    if !node.sanitizers.symptoms.isEmpty {
      fail(at: exit, hasReport: !reported.isEmpty)
    } else if let count, count.ran == 0,
      exit.isSuccess
        || exit.end == .exited(code: output.emptyExitCode) && output.failedTests.isEmpty
    {
      let reason: String? = output.skipReason ?? skipped.map(\.message).first { !$0.isEmpty }
      verdicts.leaveUndecided(.testPasses, because: doubt(skipped: count.skipped, reason: reason))
    } else if !exit.isSuccess {
      fail(at: exit, hasReport: !reported.isEmpty)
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
    verdicts.judge(history: bytes, named: "the history of \(node.id)", under: options)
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
  private func fail(at exit: ProgramExit, hasReport: Bool) {
    guard verdicts.failure == nil else { return }
    let tests: [FailedTest] = deadline.output.failedTests
    var (kinds, details): ([String], [String]) = (tests.map(\.kind), tests.map(\.detail))
    for test in tests { test.record(on: node) }
    for test in tests where !hasReport {
      group.results.append(
        TestResult(test.name, status: .failed, message: test.assertion?.text ?? ""))
    }
    defer { if !group.isDone { verdicts.goOnAfterFailedTest() } }
    verdicts.judgeSanitizers(of: node, under: .testPasses)
    if let symptom = StackDump.symptom(atEndOf: deadline.output.maskedLines) {
      verdicts.record(symptom, of: node, under: .testPasses)
    }
    guard verdicts.failure == nil else {
      for test in tests { verdicts.alsoFail(.testPasses, test.kind, at: node, detail: test.detail) }
      return
    }
    // A runner that has died may not have come to its other tests.
    let hasExited: Bool = if case .exited = exit.end { true } else { false }
    if kinds.isEmpty || !hasExited {
      kinds.append(
        "failed its test: it \(exit.end)\(deadline.output.lastError.map { " after \($0)" } ?? "")")
      details += kinds.suffix(1)
    }
    let named: String = tests.isEmpty ? "" : "\(details[0]), and "
    verdicts.fail(
      .testPasses, kinds[0], at: node, detail: named + exit.end.description,
      hints: named.isEmpty ? exit.hints : [], quotesLog: tests.first?.assertion == nil)
    for (kind, detail) in zip(kinds, details).dropFirst() {
      verdicts.alsoFail(.testPasses, kind, at: node, detail: detail)
    }
  }
}
