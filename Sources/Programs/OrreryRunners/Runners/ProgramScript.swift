import Text

/// The shell script by which `orrery test` starts the test programs that Go or Cargo has built, one after another.
///
/// A program that crashes may name no test, so the script reports it as a failed test. That line counts even
/// inside another runner's output, which the crash has left without an end.
package struct ProgramScript: Runner {
  private static let opening: String = "not ok - "
  private static let crash: String = ", which crashed with code "

  /// The line that the script prints for a program that has crashed with an exit code.
  package static func crashLine(of program: String, code: String) -> String {
    opening + program + crash + code
  }

  static func failedTest(in text: String) -> String? {
    text.following(opening).flatMap { $0.has(crash) ? $0 : nil }
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard line.indentation == 0, let name = Self.failedTest(in: line.text) else { return }
    transcript.emit(.failed(TestID(name: name), .sincePreviousResult))
  }
}
