import Determinism
import Text

/// Reads the output of `cargo nextest`, which quotes the output of each failed test program and repeats the failures.
struct Nextest: Runner {
  /// The exit code of nextest if it has found no test.
  private static let emptyExitCode: Int32 = 4

  /// The line at which each test program was first named.
  private var scopes: SortedMap<String, Int> = SortedMap()

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("Starting "), text.has(" across "), text.has(" binar") {
      transcript.beginRun(hasBanner: true)
    } else if text.hasPrefix("Summary ["), text.has(" passed") {
      transcript.emit(.totals(line.countByOutcome))
      transcript.endRun()
    } else if text == "error: no tests to run" {
      transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    } else if text.hasPrefix("FAIL [") || text.hasPrefix("PASS [") {
      let words: [String] = text.split(separator: " ").suffix(2).map(String.init)
      let scope: Int = scopes[words[0]] ?? line.number
      scopes[words[0]] = scope
      transcript.suiteNames[scope] = words[0]
      let test: TestID = TestID(name: words[1], scope: scope)
      transcript.emit(text.hasPrefix("FAIL") ? .failed(test, .unknown) : .began(test))
    }
  }

  static func failedTest(in text: String) -> String? {
    text.following("FAIL [")?.split(separator: " ").last.map(String.init)
  }
}
