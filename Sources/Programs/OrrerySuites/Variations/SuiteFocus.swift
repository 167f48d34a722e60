import Determinism
import OrreryRunners
package import ProtocolKit
package import Supervisor

/// What a focused run of a suite consists of, as one calm run of all tests (the survey) has shown.
///
/// Races need many schedules, and only tests with threads or timers have them. A focused run therefore begins at a
/// snapshot of the runner after its collection, on the usual machine, and leaves out the other tests.
package struct SuiteFocus: Sendable {
  /// What a test costs apart from its system calls, and what restoring a snapshot does, both counted in calls.
  private static let (callsPerTest, callsPerRestore): (Int, Int) = (20, 3_000)
  /// A focused run must be this many times cheaper than a whole one, since it tries no other machine.
  private static let leastGain: Int = 2

  /// The selected tests that have passed in the survey, by their names in the log.
  package private(set) var passing: [TestName] = []
  /// The selected tests that have failed or were skipped there.
  private var others: [TestName] = []
  /// The tests that do not run, by their names in the results.
  package private(set) var leftOut: [TestName] = []

  /// The tests that run; empty for all.
  var selection: [TestName] { passing + others }

  /// Returns nil if no test depends on the schedule, or if focused runs would save too little.
  package init?(of results: [TestResult], doing uses: [TestUse], canSelect: Bool) {
    var byName: SortedMap<String, (calls: Int, dependsOnSchedule: Bool)> = SortedMap()
    for use in uses {
      guard let name = use.name else { continue }
      let (calls, depends): (Int, Bool) = byName[name] ?? (0, false)
      byName[name] = (calls + use.calls + Self.callsPerTest, depends || use.dependsOnSchedule)
    }
    guard byName.values.contains(where: \.dependsOnSchedule) else { return nil }
    let ofTests: Int = byName.values.map(\.calls).reduce(0, +)
    var saved: Int = 0
    // A test without a name could not be selected.
    if canSelect, !results.contains(where: \.name.isEmpty) {
      for result in results {
        let inLog: TestName = result.logName ?? result.id
        if result.status == .passed, let use = byName[inLog.name], !use.dependsOnSchedule {
          leftOut.append(result.id)
          saved += use.calls
        } else if result.status == .passed {
          passing.append(inLog.selectable)
        } else {
          others.append(inLog.selectable)
        }
      }
    }
    if leftOut.isEmpty || passing.isEmpty { (passing, others, leftOut, saved) = ([], [], [], 0) }
    let whole: Int = uses[0].calls + ofTests
    guard (ofTests - saved + Self.callsPerRestore) * Self.leastGain <= whole else { return nil }
  }

  /// The results of the tests that a run has left out; a runner may have run some of them all the same.
  package func omissions(beside results: [TestResult]) -> [TestResult] {
    var seen: SortedMap<TestName, Bool> = SortedMap()
    for result in results { seen[result.id] = true }
    return leftOut.filter { !seen.contains(key: $0) }.map { test in
      var result: TestResult = TestResult(
        test.name, in: test.group, status: .skipped,
        message: "the run was focused on the tests with threads or timers")
      result.isLeftOut = true
      return result
    }
  }
}

/// The form in which a campaign's processes share a survey; no lines stand for no focus.
extension SuiteFocus {
  private static let head: String = "focus"
  private static let (passed, other, dropped): (String, String, String) = ("+", "?", "-")

  package init?(lines: [String]) {
    guard lines.first == Self.head else { return nil }
    let tests = { (mark: String) -> [TestName] in
      lines.filter { $0.utf8.starts(with: mark.utf8) }.map {
        TestName(selector: String(decoding: $0.utf8.dropFirst(), as: UTF8.self))
      }
    }
    (passing, others, leftOut) = (tests(Self.passed), tests(Self.other), tests(Self.dropped))
  }

  package var lines: [String] {
    [Self.head] + passing.map { Self.passed + $0.selector }
      + others.map { Self.other + $0.selector }
      + leftOut.map { Self.dropped + $0.selector }
  }
}
