/// The outcomes of a test program that stands in for its tests, because its output blames or names none of them.
package enum WholeProgram {
  /// Whether a test's name is that of a failed program of Go or Rust, whichever tool has started it.
  package static func isStandIn(_ name: String) -> Bool {
    ProgramScript.isFailure(name) || GoTest.PackageLine.isFailure(name)
      || name == TestID.unnamed(at: 0).name
  }

  /// The events that count a failed test program as one failed test, with the given ID and reason.
  static func failure(as test: TestID, because reason: FailureReason? = nil) -> [TestEvent] {
    [.failed(test, .sincePreviousResult), .totals(TestCount(ran: 1, failed: 1))]
      + (reason.map { [.explained(test, $0)] } ?? [])
  }

  /// The events of a program that has succeeded without a word about its tests, which is no evidence of a pass.
  static func silence(as test: TestID) -> [TestEvent] {
    [
      .skipped(test, reason: "the test program exited with code 0 and reported no test"),
      .totals(TestCount(skipped: 1)),
    ]
  }
}
