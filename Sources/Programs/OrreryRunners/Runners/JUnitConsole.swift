import OrreryBase
import Text

/// Reads the output of the console launchers of JUnit 4 and 5, which list the failures after all tests have run.
struct JUnitConsole: Runner {
  /// What a Java stack trace has if a fixture failed.
  static let fixtureSigns: FixtureSigns = FixtureSigns(
    setup: [".setUp(", "RunBefores.invokeMethod", ".invokeBeforeEach", ".invokeBeforeAll"],
    teardown: [".tearDown(", "RunAfters.invokeMethod", ".invokeAfterEach", ".invokeAfterAll"])

  /// How many tests JUnit 4 has ignored, which only its progress signs tell.
  private var ignored: Int = 0

  static func isStarted(by command: [String]) -> Bool {
    command[0].fileName == "java"
      && (command.contains("org.junit.runner.JUnitCore") || startsPlatform(command))
  }

  /// Makes JUnit 5 write a report, since its tree of results has only display names.
  static func namingEveryTest(in command: [String]) -> [String] {
    let isWanted: Bool =
      startsPlatform(command) && !command.contains { $0.hasPrefix("--reports-dir") }
    return command + (isWanted ? ["--reports-dir=.orrery/junit"] : [])
  }

  private static func startsPlatform(_ command: [String]) -> Bool {
    let queries: [String] = ["discover", "engines", "--list-engines", "-h", "--help", "--version"]
    return !command.contains(where: queries.contains)
      && zip(command, command.dropFirst()).contains { previous, word in
        word == "org.junit.platform.console.ConsoleLauncher"
          || previous == "-jar" && word.fileName.hasPrefix("junit-platform-console")
      }
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("JUnit version ") {
      transcript.beginRun(hasBanner: true)
      ignored = 0
    } else if transcript.isInRecognisedRun, text.utf8.allSatisfy(".EI".utf8.contains) {
      ignored += text.utf8.count { $0 == UInt8(ascii: "I") }
    } else if Self.beginsFailures(line) {
      transcript.enterRun()
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
    } else if let name = Self.failedTest(in: text) {
      transcript.emit(.failed(TestID(name: name), .unknown))
    } else if ["No tests were found!!!", "No tests executed!"].contains(where: text.hasSuffix) {
      transcript.emit(.foundNoTests)
    } else if text.hasPrefix("OK ("), text.has(" test") {
      transcript.emit(.totals(TestCount(ran: line.sum(after: ["OK"]), skipped: ignored)))
      transcript.endRun()
    } else if transcript.isInRun, var totals = Maven.totals(in: line) {
      // A test whose `@After` fails too is listed twice.
      let names: [TestID] = transcript.entries(since: transcript.lineAfterPreviousRun)
        .filter(\.event.isFailure).compactMap(\.event.test).sorted()
      totals.failed -= zip(names, names.dropFirst()).count { $0 == $1 }
      totals.skipped += ignored
      transcript.emit(.totals(totals))
      transcript.endRun()
    } else if text.hasPrefix("["), line.words.count == 3, line.counts(["tests"]) {
      // JUnit 5 has a line for each outcome, of which `[ 1 tests failed ]` is the last.
      transcript.enterRun()
      transcript.emit(.totals(OutputLine("\(line.words[0]) \(line.words[2])").countByOutcome))
      if line.words[2] == "failed" { transcript.endRun() }
    }
  }

  /// Whether a line is `There were 2 failures:` of JUnit 4, or `Failures (2):` of JUnit 5.
  private static func beginsFailures(_ line: OutputLine) -> Bool {
    line.text.hasPrefix("There w") && line.sum(before: ["failure", "failures"]) > 0
      || line.text.hasPrefix("Failures (") && line.text.hasSuffix("):")
  }

  static func failedTest(in text: String) -> String? {
    if let rest = text.following("MethodSource [className = '") {
      return [rest.before("'"), rest.after("methodName = '")?.before("'")].compactMap(\.self)
        .joined(separator: ".")
    }
    guard text.first?.isNumber == true, text.hasSuffix(")"),
      let name = String(text.drop(while: \.isNumber)).following(") "), !name.has(" ")
    else { return nil }
    return name
  }
}
