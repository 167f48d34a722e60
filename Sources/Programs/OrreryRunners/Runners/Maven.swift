import OrreryBase
import Text

/// Reads the output of Maven's Surefire plugin, which sums up each class and then reports that class's failures.
struct Maven: Runner {
  /// The class that was summed up last; nil before the first of a run.
  private var lastClass: String?
  /// How many of the failures that the per-class `Tests run:` lines have counted have not been named yet.
  private var owedFailures: Int = 0
  /// The names of the failures that the run has reported, among which its flaky tests are.
  private var failures: [String] = []
  /// Whether the lines are the list of the tests that passed when they were run again.
  private var isInFlakes: Bool = false
  /// The classes that have begun and were not summed up, with their lines.
  private var open: [(name: String, line: Int)] = []

  static func isStarted(by command: [String]) -> Bool {
    ["mvn", "mvnw"].contains(command[0].fileName)
      && command.contains { $0 == "test" || $0.hasSuffix("surefire:test") }
      && !command.contains { ["-h", "--help", "-v", "--version"].contains($0) }
  }

  /// Returns the command without `-q` and `--quiet`, under which a run without failures prints nothing.
  static func namingEveryTest(in command: [String]) -> [String] {
    command.filter { $0 != "-q" && $0 != "--quiet" }
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasSuffix("T E S T S") {
      transcript.beginRun(hasBanner: true)
      self = Maven()
    } else if text.has("Tests run: "), text.has("Time elapsed") {
      transcript.enterRun()
      if lastClass == nil {
        transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      }
      lastClass = text.after(" in ") ?? ""
      owedFailures += line.sum(after: ["Failures", "Errors"])
      // A class with a display name may be summed up under another name than it began with.
      if let index = open.lastIndex(where: { $0.name == lastClass }) ?? open.indices.last {
        open.remove(at: index)
      }
    } else if let totals = Self.totals(in: line) {
      transcript.emit(.totals(totals))
      if transcript.isInRun { transcript.endRun() }
      (lastClass, owedFailures, failures, isInFlakes) = (nil, 0, [], false)
    } else if ["] No tests to run.", "] Tests are skipped."].contains(where: text.hasSuffix) {
      transcript.emit(.foundNoTests)
    } else if let name = Self.failedTest(in: text)?.trimmed {
      guard owedFailures > 0 || lastClass.map(name.has) ?? true else { return }
      owedFailures = max(0, owedFailures - 1)
      failures.append(name)
      transcript.emit(.failed(TestID(name: name), .sincePreviousResult))
    } else {
      read(
        remark: text.hasPrefix("[") ? text.after("] ") ?? "" : text, at: line.number,
        into: &transcript)
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    if transcript.isInRun { abandonClasses(in: &transcript) }
  }

  /// Reads a line that may announce a test class, the death of a forked JVM, or flaky tests.
  ///
  /// The text comes without its log level, such as `[INFO]`.
  private mutating func read(remark text: String, at line: Int, into transcript: inout Transcript) {
    if transcript.isInRun, let name = text.following("Running "), !name.has(" ") {
      open.append((name, line))
      transcript.extendRun()
    } else if text.has("The forked VM terminated without") || text.has("There was a timeout") {
      abandonClasses(in: &transcript)
    } else if text == "Flakes:" || text == "Flaked tests:" {
      isInFlakes = true
    } else if isInFlakes, !text.hasPrefix("Run "),
      let name = failures.first(where: { Self.entry(text, lists: $0) })
    {
      transcript.emit(.passedOnRetry(TestID(name: name)))
    }
  }

  /// Ends the classes in which a forked JVM has died or hung; Surefire announces no single tests.
  private mutating func abandonClasses(in transcript: inout Transcript) {
    for (name, line) in open { transcript.emit(.unfinished(TestID(name: name)), at: line) }
    open = []
  }

  /// Whether an entry of Surefire's list of flaky tests names the given test.
  ///
  /// Surefire 2 repeats the class's name before the test's.
  private static func entry(_ text: String, lists name: String) -> Bool {
    text == name || text.hasSuffix("." + name) || text.hasPrefix(name + "(")
  }

  /// The count in a line such as `Tests run: 3, Failures: 1, Skipped: 1`, which TestNG and JUnit 4 print too.
  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.has("ests run: "), line.text.has("Failures: "), !line.text.has("Time elapsed")
    else { return nil }
    return TestCount(
      total: line.sum(after: ["run"]), skipped: line.sum(after: ["Skipped", "Skips"]),
      failed: line.sum(after: ["Failures", "Errors"]), retried: line.sum(after: ["Flakes"]))
  }

  static func failedTest(in text: String) -> String? {
    guard text.has("<<< "), !text.has("Tests run:"), !text.has("SKIPPED") else { return nil }
    let name: String? = text.before(" -- Time elapsed") ?? text.before(" Time elapsed")
    return name.map { $0.following("[ERROR] ") ?? $0 }
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("[INFO] Running ") ? [.boundary] : []
  }
}
