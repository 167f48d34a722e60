import Text

/// The lines of the `LaunchScript` by which `orrery test` starts the test programs that Go or Cargo has built.
///
/// It prints a header before each program and the exit code after it, which `GoTest` and `CargoTest` read. Scripts
/// that releases up to 0.5.0 have stored print only a line for a crash, and this runner reads that.
package struct ProgramScript: Runner {
  /// How a test program has ended.
  struct End {
    /// The codes with which Go and Rust exit after a failed test, and Go after a test's panic.
    private static let codesOfFailedTests: [Int] = [1, 2, 101]

    let program: String
    let code: Int

    /// The name under which the program counts as a failed test of its own.
    var failure: TestID { TestID(name: program + ProgramScript.crash + String(code)) }

    /// Whether the program has failed in a way for which none of its tests accounts.
    func isUnexplained(by count: TestCount?) -> Bool {
      code != 0 && !(Self.codesOfFailedTests.contains(code) && count?.failed ?? 0 > 0)
    }
  }

  private static let opening: String = "not ok - "
  private static let crash: String = ", which crashed with code "
  private static let frame: String = "=== "
  private static let exit: String = " exited with code "

  /// The line that the script prints before a test program that `go` or `cargo` has built.
  package static func header(of suite: String, builtBy tool: String) -> String {
    "\(frame)\(tool) test program \(suite)"
  }

  /// The line that the script prints after a test program.
  package static func endLine(of program: String, code: String) -> String {
    frame + program + exit + code
  }

  /// The suite in the header of a tool's test program; nil for any other line.
  static func suite(in line: OutputLine, builtBy tool: String) -> String? {
    guard line.indentation == 0, line.text.hasPrefix(frame) else { return nil }
    return line.text.following(header(of: "", builtBy: tool))
  }

  /// The end that a line reports; nil for any other line.
  static func end(in line: OutputLine) -> End? {
    guard line.indentation == 0, let rest = line.text.following(frame),
      let program = rest.before(exit), let code = rest.after(exit).flatMap({ Int($0) })
    else { return nil }
    return End(program: program, code: code)
  }

  /// The program whose `End.failure` has a name; nil for any other name.
  static func program(ofFailure name: String) -> String? { name.before(crash) }

  static func failedTest(in text: String) -> String? {
    text.following(opening).flatMap { $0.has(crash) ? $0 : nil }
  }

  static func isHeading(_ line: String) -> Bool { line.hasPrefix(frame) && line.has(exit) }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard line.indentation == 0, let name = Self.failedTest(in: line.text) else { return }
    transcript.emit(.failed(TestID(name: name), .sincePreviousResult))
  }
}
