import Determinism
import Text

/// Reads the output of Jest: a header for each file with the reports of its failures, and then the totals.
///
/// A report's title is indented by two spaces. What tests log is indented further, and what they write is not at all.
struct Jest: Runner {
  /// The exit code of Jest and Vitest if they have found no test.
  private static let emptyExitCode: Int32 = 1
  private static let titleIndentation: Int = 2

  /// The line at which each file was first named; Jest repeats the reports after a long run.
  private var scopes: SortedMap<String, Int> = SortedMap()
  /// The file that is being reported, and the indentation of its header's text.
  private var file: (scope: Int, margin: Int)?

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if let path = Self.file(in: text) {
      transcript.enterRun()
      if file == nil {
        transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      }
      let scope: Int = scopes[path] ?? line.number
      scopes[path] = scope
      transcript.suiteNames[scope] = path
      // With colours, the header's verdict has a space on either side.
      let isPadded: Bool = text.dropFirst("FAIL ".count).hasPrefix(" ")
      file = (scope, max(0, line.indentation - (isPadded ? 1 : 0)))
    } else if let name = Self.failedTest(in: text) {
      guard file.map({ line.indentation == $0.margin + Self.titleIndentation }) ?? true else {
        return
      }
      transcript.emit(.failed(TestID(name: name.trimmed, scope: file?.scope ?? 0), .unknown))
    } else if text.hasPrefix("Tests: "), line.words.last == "total" {
      transcript.emit(.totals(line.countByOutcome))
      transcript.endRun()
      file = nil
    } else if text.hasPrefix("No test"), text.has(" found, exiting with code ") {
      transcript.emit(.foundNoTests)
      transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    }
  }

  /// The path in a header such as `FAIL src/cart.test.js (5.1 s)`; nil for any other line.
  private static func file(in text: String) -> String? {
    guard let rest = text.following("FAIL ") ?? text.following("PASS "), !rest.has(" > ") else {
      return nil
    }
    let endings: [String] = [".js", ".jsx", ".mjs", ".cjs", ".ts", ".tsx", ".mts", ".cts"]
    return rest.split(separator: " ").first { endings.contains(where: $0.hasSuffix) }
      .map(String.init)
  }

  static func failedTest(in text: String) -> String? {
    text.following("● ").flatMap { $0 == "Console" ? nil : $0 }
  }
}
