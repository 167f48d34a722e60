import OrreryCapture
import ProtocolKit
import Supervisor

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

  func judge(_ exit: ProgramExit) {
    node.state = .finished
    isDone = true
    verdicts.count(.testPasses)
    var reported: [TestResult] = node.host.writtenXML.flatMap { JUnitReader($0).tests }
    for place in reported.indices {
      reported[place].message = options.plan.secrets.masking(reported[place].message)
    }
    group.results += reported
    // The history is judged all the same, so that a known failure of a test hides no anomaly.
    if !exit.isSuccess { fail(at: exit, hasReport: !reported.isEmpty) }
    defer { if !exit.isSuccess { group.judgeRecordedHistory() } }
    guard options.checker != nil else { return }
    guard let bytes = node.host.history else {
      return verdicts.operations.silentNode = verdicts.operations.silentNode ?? node.id
    }
    verdicts.judge(history: bytes, named: "the history of \(node.id)", under: options)
  }

  /// Each test that has failed is a finding of its own, so that a known one hides no other.
  private func fail(at exit: ProgramExit, hasReport: Bool) {
    guard verdicts.failure == nil else { return }
    let tests: [String] = deadline.output.failedTests
    let assertions: [TestAssertion?] = tests.map {
      TestAssertion(of: $0, in: deadline.output.lines)
    }
    var kinds: [String] = tests.map { "failed the test \($0)" }
    var details: [String] = zip(kinds, assertions).map { $0 + ($1.map { ": \($0.text)" } ?? "") }
    for (test, assertion) in zip(tests, assertions) where !hasReport {
      group.results.append(TestResult(test, status: .failed, message: assertion?.text ?? ""))
    }
    // A runner that has died may not have come to its other tests.
    let hasExited: Bool = if case .exited = exit.end { true } else { false }
    if kinds.isEmpty || !hasExited {
      kinds.append(
        "failed its test: it \(exit.end)\(deadline.output.lastError.map { " after \($0)" } ?? "")")
      details += kinds.suffix(1)
    }
    let first: TestAssertion? = assertions.first ?? nil
    if let first { node.host.capture?.failedTest = (tests[0], first.message, first.place) }
    let named: String = tests.isEmpty ? "" : "\(details[0]), and "
    verdicts.fail(
      .testPasses, kinds[0], at: node, detail: named + exit.end.description,
      hints: named.isEmpty ? exit.hints : [], quotesLog: first == nil)
    for (kind, detail) in zip(kinds, details).dropFirst() {
      verdicts.alsoFail(.testPasses, kind, at: node, detail: detail)
    }
  }
}
