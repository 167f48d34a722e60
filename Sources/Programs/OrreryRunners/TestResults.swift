import Determinism
package import OrreryCapture
package import ProtocolKit
import Text

/// What the log of a test program says about its tests, in words that are the same for every seed.
package struct TestResults {
  /// A failed test, with what only a story needs.
  package struct Failure {
    package var test: FailedTest
    /// The assertion that failed; nil if the runner's report shows none.
    package let assertion: TestAssertion?
    /// When the test ran; nil without a timeline, or if the output does not tell.
    package let span: ClosedRange<Moment>?
  }

  /// The failed tests beyond so many share one finding, which bounds the work of finding their reports.
  private static let mostFailures: Int = 100
  /// The passed tests beyond so many are only counted, which bounds the size of a run's outcome.
  private static let mostPasses: Int = 10_000

  private let log: TestLog
  private let readings: [Attribution.Reading]
  private let names: TestNames

  init(of log: TestLog, transcripts: [Transcript]) {
    self.log = log
    readings = TestNames.numberingSecretTwins(in: Attribution(of: transcripts).readings, of: log)
    names = TestNames(in: readings, transcripts: transcripts)
  }

  /// How many tests ran and were skipped; nil if the log does not tell.
  package var count: TestCount? {
    var (totals, counted): (TestCount?, TestCount?) = (nil, nil)
    var (hasEmptyPackage, hasUncountedTests): (Bool, Bool) = (false, false)
    for reading in readings {
      switch reading.event {
      case .totals(let count): totals = (totals ?? TestCount()) + count
      case .counted(let isSkipped):
        counted = (counted ?? TestCount()) + TestCount(total: 1, skipped: isSkipped ? 1 : 0)
      case .foundNoTests: hasEmptyPackage = true
      case .ranUncountedTests: hasUncountedTests = true
      default: continue
      }
    }
    return TestCount.fuller(of: [totals, counted])
      ?? (hasEmptyPackage && !hasUncountedTests ? TestCount() : nil)
  }

  /// Why the first test that gave a reason was skipped.
  package var skipReason: String? {
    for reading in readings {
      if case .skipped(_, let reason?) = reading.event, !reason.trimmed.isEmpty {
        return log.secrets.masking(reason.trimmed)
      }
    }
    return nil
  }

  /// The exit code by which the last runner would say that it has found no test.
  package var emptyExitCode: Int32 {
    for reading in readings.reversed() {
      if case .exitsWithoutTests(let code) = reading.event { return code }
    }
    return 0
  }

  /// The full names of the tests that passed, in alphabetical order; a test whose teardown failed is not among them.
  package var passedNames: [String] {
    let failed: SortedMap<TestID, [Int]> = failureLines
    var passed: SortedMap<TestID, Bool> = SortedMap()
    for reading in readings where passed.count < Self.mostPasses {
      if case .passed(let test) = reading.event, failed[test] == nil { passed[test] = true }
    }
    return passed.keys.map { names.test($0, hiding: log.secrets).fullName }
  }

  /// The failed tests in alphabetical order, which is the same even if tests run in parallel.
  package var failures: [Failure] {
    let lines: SortedMap<TestID, [Int]> = failureLines
    let all: [TestID] = Array(lines.keys)
    let rest: [String] = all.dropFirst(Self.mostFailures).map { names.test($0).fullName }
    let named: [TestID] = rest.count > 1 ? Array(all.prefix(Self.mostFailures)) : all
    var failures: [Failure] = named.map { failure(of: $0, among: lines) }
    for index in failures.indices where failures[index].test.qualifier == nil {
      // A name can spell out another test's name and error, which would give both one signature.
      let test: FailedTest = failures[index].test
      if failures[..<index].contains(where: { $0.test.symptom == test.symptom }) {
        failures[index].test.qualifier = String(test.occurrence)
        failures[index].test.releasedSymptoms.append(test.symptom)
      }
    }
    guard rest.count > 1 else { return failures }
    let digest: Digest = Digest(of: Array(rest.joined(separator: "\n").utf8))
    let others: String = log.secrets.masking("\(rest[0]) and \(rest.count - 1) more (\(digest))")
    return failures + [Failure(test: FailedTest(others), assertion: nil, span: nil)]
  }

  /// The numbers of the lines that report each failed test.
  private var failureLines: SortedMap<TestID, [Int]> {
    var (named, titled): (SortedMap<TestID, [Int]>, SortedMap<TestID, [Int]>) = (.init(), .init())
    for reading in readings {
      switch reading.event {
      case .failed(let test, _) where !test.name.isEmpty:
        named[test, default: []].append(reading.line)
      case .reportTitle(let title): titled[TestID(name: title)] = []
      default: continue
      }
    }
    return named.isEmpty ? titled : named
  }

  private func failure(of id: TestID, among lines: SortedMap<TestID, [Int]>) -> Failure {
    let subtests: [TestID] =
      names.isGoTest(id) ? lines.keys.filter { GoTest.isSubtest($0, of: id) } : []
    let reports: [TestAssertion.Report] = TestAssertion.reports(
      of: names.test(id).name, in: log.lines, hiding: log.secrets)
    let assertion: TestAssertion? = reports.filter { report in
      guard let owner = names.owner(ofLine: log.droppedLines + report.index + 1) else {
        return true
      }
      return owner == id || names.isGoTest(id) && GoTest.isSubtest(owner, of: id)
    }.best
    var test: FailedTest = names.test(id, hiding: log.secrets)
    assertion?.describe(&test)
    test.hasFailedSubtest = !subtests.isEmpty
    // Earlier releases had one finding for a name, with the best report that mentioned the name.
    var released: FailedTest = FailedTest(test.name)
    let isFirstOfName: Bool = lines.keys.first { $0.name == id.name } == id
    (isFirstOfName ? reports.best : assertion)?.describe(&released)
    let withError: [String] = released.error == nil ? [] : [released.symptom]
    test.releasedSymptoms = (withError + [released.symptomWithoutError]).filter {
      $0 != test.symptom && $0 != test.symptomWithoutError
    }
    let span: ClosedRange<Moment>? = log.timeline?.span(
      ofFailureAt: lines[id] ?? [], among: Array(lines.values.joined()),
      hasSecondSign: Pytest.signsTwice(for: test))
    return Failure(test: test, assertion: assertion, span: span)
  }
}
