/// The name by which a test of a test program is known in every run.
package struct TestName: Codable, Hashable, Comparable, Sendable {
  /// JUnit's `classname`, or the package or file that a log names; empty if the runner gives none.
  package let group: String
  package let name: String

  package init(_ name: String, in group: String = "") { (self.name, self.group) = (name, group) }

  /// The group and the name as one word, as in `shop.CartTest.adds`.
  package var dotted: String { group.isEmpty ? name : "\(group).\(name)" }

  package static func < (left: TestName, right: TestName) -> Bool {
    (left.group, left.name) < (right.group, right.name)
  }
}

/// A line of the user's code.
package struct SourceLine: Codable, Hashable, Comparable, Sendable {
  /// The path from the folder in which the test command starts.
  package let file: String
  /// Counted from 1.
  package let line: Int

  package init(_ line: Int, of file: String) { (self.line, self.file) = (line, file) }

  /// As in `test_app.py:43`.
  package var text: String { "\(file):\(line)" }

  package static func < (left: SourceLine, right: SourceLine) -> Bool {
    (left.file, left.line) < (right.file, right.line)
  }
}

/// How one test of a test program ended in one run; a test that was not reached has no result.
package struct TestResult: Codable, Hashable, Sendable {
  package enum Status: String, Codable, Hashable, Sendable {
    case passed, failed, skipped
    /// The test failed, and passed when its runner tried it again.
    case passedOnRetry = "passed_on_retry"
    /// The test began and did not end, because its program crashed, exited or hung.
    case unfinished
    /// The test failed for a reason that is Orrery's, such as a missing Docker daemon.
    case undecided

    /// Whether the outcome counts against the test.
    package var isFailure: Bool { self == .failed || self == .passedOnRetry || self == .unfinished }

    /// Returns the outcome that stands if one run reports a test twice: a failure outweighs all, and a skip nothing.
    package func combined(with other: Status) -> Status {
      let order: [Status] = [.failed, .unfinished, .passedOnRetry, .undecided, .passed]
      return order.first { $0 == self || $0 == other } ?? .skipped
    }
  }

  /// JUnit's `classname`, or the package or file that a log names; empty if the runner gives none.
  package let group: String
  /// Empty for the tests that a runner has counted and not named.
  package let name: String
  package var status: Status
  /// Why the test failed or was skipped; empty if the runner does not say.
  package var message: String
  /// For a result without a name, the number of tests that it stands for.
  package var unnamedCount: Int?
  /// Whether the name comes from a JUnit report; nil if it comes from the log.
  package var isFromReport: Bool?
  /// For a test from a JUnit report, its name in the log, which is all that a run has if it ends before its report.
  package var logName: TestName?
  /// The number of the first line of the log that mentions the test, which orders the tests of a run.
  package var position: Int?
  /// Where the test is defined; nil if its runner does not say.
  package var source: SourceLine?
  /// The virtual nanoseconds from its beginning to its end; nil if its runner does not report both as they happen.
  package var duration: Int64?
  /// True if Orrery stalled a thread while the test ran; otherwise nil.
  package var hasMetStall: Bool?
  /// True if Orrery has left the test out of a focused run, whose status is then `skipped`; otherwise nil.
  package var isLeftOut: Bool?
  /// Whether its runner has run no further tests because of this failure.
  package var hasStoppedRunner: Bool?
  /// The first fault that hit while an ordinary test ran, in words; nil if none did.
  package var fault: String?
  /// The failure of an ordinary test that faults account for, and that is therefore no finding; nil if it had none.
  package var expectedError: String?
  /// What its traffic under a fault has shown that may be a mistake, but is no finding; nil if nothing.
  package var warning: String?

  package init(_ name: String, in group: String = "", status: Status, message: String = "") {
    (self.name, self.group, self.status, self.message) = (name, group, status, message)
  }

  package var id: TestName { TestName(name, in: group) }
  /// The number of tests that the result stands for.
  package var count: Int { unnamedCount ?? 1 }
}

extension [TestResult] {
  /// One result for each named test, in the order of their names; results without a name are all kept.
  package var combinedByName: [TestResult] {
    sorted { $0.id < $1.id }.reduce(into: []) { all, result in
      guard let earlier = all.last, earlier.id == result.id, !result.name.isEmpty else {
        return all.append(result)
      }
      if earlier.status.combined(with: result.status) != earlier.status {
        all[all.count - 1] = result
      }
    }
  }

  /// The results that the log names, in the order in which it first mentions them.
  package var inOrderOfLog: [TestResult] {
    filter { $0.position != nil }.sorted { $0.position ?? 0 < $1.position ?? 0 }
  }

  /// The number of tests with an outcome that a condition accepts.
  package func total(where isCounted: (TestResult.Status) -> Bool) -> Int {
    reduce(0) { $0 + (isCounted($1.status) ? $1.count : 0) }
  }
}
