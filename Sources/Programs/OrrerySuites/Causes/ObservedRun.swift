package import Exploration
import OrreryRunners
import ProtocolKit

/// What a run of the campaign has shown, as far as the search for causes compares runs.
package struct ObservedRun: Sendable {
  let seed: UInt64
  var isDecided: Bool = true
  let signatures: Set<String>
  /// Empty once the campaign has taken note of them.
  var failures: [SuiteFailure] = []
  /// The tests that can be selected, each once, in the order in which they began.
  var order: [TestName] = []
  /// All names of the tests that failed, were skipped or were left out.
  var unpassed: Set<TestName> = []

  /// Whether the run has given a failure its chance, and does not show it.
  func passes(_ failure: SuiteFailure) -> Bool {
    guard !signatures.contains(failure.signature),
      unpassed.isDisjoint(with: failure.names)
    else { return false }
    // A runner that names its passes, and not this test, has stopped at an earlier failure.
    guard !signatures.isEmpty, let unit = failure.unit else { return true }
    return order.contains(unit) || order.allSatisfy(unpassed.contains)
  }

  /// The tests that began before one; nil if the run does not name that.
  func tests(before test: TestName) -> [TestName]? {
    order.firstIndex(of: test).map { Array(order[..<$0]) }
  }
}

extension ObservedRun {
  package init(_ outcome: Outcome) {
    var seen: Set<TestName> = []
    let others: [TestResult] = outcome.testResults.filter { $0.status != .passed }
    self.init(
      seed: outcome.seed, isDecided: outcome.verdict != .unknown,
      signatures: Set(outcome.findings.map(\.signature)),
      failures: outcome.findings.map { SuiteFailure($0, count: 1) },
      order: outcome.testResults.inOrderOfLog.map { ($0.logName ?? $0.id).selectable }
        .filter { seen.insert($0).inserted },
      unpassed: Set(others.flatMap { [$0.id, $0.logName ?? $0.id] }))
  }
}
