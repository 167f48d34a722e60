import OrreryBase
import Text

/// The outcomes of a test program that stands in for its tests, because its output blames or names none of them.
package enum WholeProgram {
  /// Whether a test's name stands for a package that has failed under `go test`.
  package static func isPackage(_ name: String) -> Bool {
    GoTest.PackageLine.package(ofFailure: name) != nil
  }

  /// Whether such a name, and one for a program that has crashed under Orrery's script, mean the same package.
  package static func isPackage(_ name: String, sameAs scripted: String) -> Bool {
    guard let path = GoTest.PackageLine.package(ofFailure: name),
      let program = ProgramScript.program(ofFailure: scripted)
    else { return false }
    // The program is named by its folder below the working directory, with which the import path ends.
    return "/\(path)/\(path.fileName).test".hasSuffix("/" + program)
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
