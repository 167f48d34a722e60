package import Exploration
import OrreryRunners
package import ProtocolKit
import Supervisor

/// One way in which a suite fails, as the search for its cause knows it.
package struct SuiteFailure: Sendable {
  package let signature: String
  /// The number of the campaign's runs that show it.
  var count: Int
  /// Nil if the failure is one of the whole command.
  var test: FailedTest?
  /// The first test that was running when the command hung.
  var interrupted: TestName?

  /// The names that the failed test may have in a run's results.
  var names: [TestName] {
    guard let test, test.furtherTests == nil else { return [] }
    return [test.logName] + [test.reportName].compactMap(\.self)
  }

  /// What has to be selected to run the test; nil if the failure belongs to no single test.
  package var unit: TestName? { (test == nil ? interrupted : names.first)?.selectable }
}

extension SuiteFailure {
  package init(_ group: CampaignResult.Group) { self.init(group.example, count: group.count) }

  init(_ finding: Finding, count: Int) {
    self.init(
      signature: finding.signature, count: count, test: finding.subject?.test,
      interrupted: finding.subject?.interruptedTests?.first)
  }
}

extension FailureCause {
  /// The names of the causes that are no variations.
  package static let (stallKind, faultKind): (String, String) = ("stall", "faults")
  static let rivalKind: String = "parallel-test"
}

extension CampaignResult.Group {
  /// Whether it is a failure of a test that has no cause yet, and that reruns can repeat.
  package var awaitsCause: Bool {
    // A run without laps that shows the failure too has disproved that it needs earlier ones.
    let isOutdated: Bool =
      cause?.kinds.contains(Variation.laps.rawValue) == true && !example.isOfLaps
    return (cause == nil || cause?.isUndecided == true || isOutdated)
      && example.property == Finding.testProperty && example.replayObstacle == nil
  }
}
