import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of `cargo nextest`, which quotes the output of each failed test program and repeats the failures.
///
/// It runs each test in a process of its own, so a crash is an ordinary failure.
struct Nextest: Runner {
  /// A line such as `TRY 2 PASS [ 0.1s] (3/5) shop pays`.
  private struct Status {
    /// The words before the duration, without the number of the try.
    let word: String
    let isRetry: Bool
    let program: String
    let test: String

    init?(_ text: String) {
      guard let head = text.before(" ["), let rest = text.after("] "),
        head.allSatisfy({ !$0.isLowercase })
      else { return nil }
      let words: [Substring] = head.split(separator: " ")
      let hasTry: Bool = words.first == "TRY" && words.count > 2
      word = words.dropFirst(hasTry ? 2 : 0).joined(separator: " ")
      isRetry = hasTry && words[1] != "1"
      // Brackets hold the test's number, and the iteration of a stress test.
      var names: String = rest
      while let end = names.hasPrefix("(") ? ") " : names.hasPrefix("[") ? "] " : nil,
        let tail = names.after(end)
      {
        names = tail
      }
      guard let program = names.before(" "), let test = names.after(" ") else { return nil }
      (self.program, self.test) = (program, test.trimmed)
    }
  }

  /// The exit code of nextest if it has found no test.
  private static let emptyExitCode: Int32 = 4
  /// The width in which nextest aligns the words before a duration to the right.
  private static let statusWidth: Int = 12
  private static let passes: [String] = ["PASS", "LEAK", "TMPASS", "TIMEOUT-PASS", "SLOW+TMPASS"]
  /// The words for a failure that neither begin with `SIG` nor contain `FAIL`; after `TRY`, a signal lacks its `SIG`.
  private static let failures: [String] = [
    "TIMEOUT", "TMT", "ABORT", "ABRT", "SEGV", "BUS", "ILL", "FPE", "KILL", "TERM", "TRAP", "HUP",
    "INT", "QUIT", "PIPE", "ALRM", "FL+LK",
  ]

  /// The line at which each test program was first named.
  private var scopes: SortedMap<String, Int> = SortedMap()
  /// The tests that nextest has called slow, and that have not ended.
  private var slow: [(test: TestID, line: Int)] = []
  /// Whether the runner's own lines are aligned, which tells them from what a test has printed.
  private var isAligned: Bool = false
  /// The failed test whose output is being quoted.
  private var quoted: TestID?
  /// The previous line if it has announced a panic, whose message follows it.
  private var panic: String?

  static var name: String { "cargo nextest" }

  /// The environment variable that makes nextest name the skipped tests too.
  static var variables: [RunnerVariable] {
    [RunnerVariable(name: "NEXTEST_STATUS_LEVEL", value: "skip", separator: nil)]
  }

  static func isStarted(by command: [String]) -> Bool {
    ["cargo", "cargo-nextest"].contains(command[0].fileName)
      && zip(command, command.dropFirst()).contains {
        $0 == "nextest" && ["run", "r"].contains($1)
      }
      && !command.contains(where: ["--no-run", "--help", "-h"].contains)
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    // The output of failed tests may follow the summary.
    if transcript.isInRecognisedRun || text == "error: test run failed" { transcript.extendRun() }
    if text.hasPrefix("Starting "), text.has(" across "), text.has(" binar") {
      transcript.beginRun(hasBanner: true)
      isAligned = line.indentation + "Starting".count == Self.statusWidth
    } else if text.hasPrefix("Summary ["), text.has(" passed") {
      let failed: Int = line.sum(before: ["failed", "timed", "exec"])
      let count: TestCount = TestCount(
        ran: line.sum(before: ["passed"]) + failed, skipped: line.sum(before: ["skipped"]),
        failed: failed, retried: line.sum(before: ["flaky"]))
      transcript.emit(.totals(count))
      transcript.endRun()
      slow = []
    } else if text == "error: no tests to run" {
      transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    } else if let status = Status(text),
      !isAligned || line.indentation + (text.before(" [")?.count ?? 0) >= Self.statusWidth,
      !scopes.isEmpty || transcript.isInRun || status.word == "FAIL"
    {
      read(status, at: line.number, into: &transcript)
    } else if let panic, let test = quoted.take() {
      transcript.emit(
        .explained(test, FailureReason(message: text, frames: [panic])))
    }
    panic = CargoTest.isHeading(text) && text.has(" panicked at ") ? text : nil
  }

  mutating func finish(_ transcript: inout Transcript) {
    for (test, line) in slow { transcript.emit(.unfinished(test), at: line) }
  }

  private mutating func read(_ status: Status, at line: Int, into transcript: inout Transcript) {
    let (word, scope): (String, Int) = (status.word, scopes[status.program] ?? line)
    let test: TestID = TestID(name: status.test, scope: scope)
    let isFailure: Bool =
      Self.failures.contains(word) || word.hasPrefix("SIG")
      || word.has("FAIL") && !word.has("SETUP")
    let event: TestEvent
    if word.hasPrefix("FLAKY ") || status.isRetry && Self.passes.contains(word) {
      event = .passedOnRetry(test)
    } else if Self.passes.contains(word) {
      event = .passed(test)
    } else if word == "SKIP" {
      event = .skipped(test, reason: nil)
    } else if isFailure || word == "SLOW" {
      event = isFailure ? .failed(test, .unknown) : .began(test)
    } else {
      return
    }
    scopes[status.program] = scope
    transcript.suiteNames[scope] = status.program
    quoted = isFailure ? test : nil
    slow.removeAll { $0.test == test }
    if word == "SLOW", transcript.isInRun { slow.append((test, line)) }
    transcript.emit(event)
  }

  static func failedTest(in text: String) -> String? {
    text.following("FAIL [")?.split(separator: " ").last.map(String.init)
  }
}
