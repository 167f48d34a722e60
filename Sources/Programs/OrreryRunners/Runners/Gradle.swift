import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of Gradle's test tasks, in which the output of tests is indented.
///
/// By default it names only the failures; the JUnit reports that each task writes have the others.
struct Gradle: Runner {
  /// What a test task has reported; its output may come in several parts, each under a header.
  private struct TaskReport {
    /// The index in `outcomes` of each test's name.
    var indices: SortedMap<String, Int> = SortedMap()
    var outcomes: [TestResult.Status] = []
    var summary: TestCount?
    /// The tests that have begun and not ended, with their lines.
    var running: [(name: String, line: Int)] = []

    /// The count of the task's tests; nil if the task has reported nothing.
    ///
    /// Gradle's summary line counts each attempt of a retried test, so it serves only if the output names no passed
    /// test.
    var count: TestCount? {
      let namesPasses: Bool = outcomes.contains { $0 == .passed || $0 == .passedOnRetry }
      return outcomes.isEmpty ? summary : (namesPasses ? nil : summary) ?? TestCount(of: outcomes)
    }
  }

  /// How the names of tasks begin that end like test tasks, and only work on the tests' sources or results.
  private static let otherTasks: [String] = [
    "clean", "compile", "assemble", "package", "bundle", "process", "generate", "merge", "link",
    "javaPreCompile", "checkstyle", "pmd", "spotbugs", "findbugs", "detekt", "lint", "ktlint",
    "kapt", "ksp", "codenarc", "forbiddenApis", "animalsniffer", "license", "formatKotlin",
    "checkFormat",
  ]

  /// The indentation, in characters, of the latest `> Task` header; lines indented further are the output of tests.
  private var margin: Int = 0
  /// The path of the task that the output is about, such as `:app:test`, from the latest header or failure notice.
  private var current: String = ""
  private var tasks: SortedMap<String, TaskReport> = SortedMap()
  private var lastLine: Int = 0

  static func isStarted(by command: [String]) -> Bool { GradleCommand.runsTests(command) }

  /// Whether a task's path, such as `:app:integrationTest`, is by convention that of a task that runs tests.
  static func isTestTask(_ path: String) -> Bool {
    let name: String = String(path.split(separator: ":").last ?? "")
    return name == "test" || name.hasSuffix("Test") && !otherTasks.contains(where: name.hasPrefix)
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard !transcript.isInRun || line.indentation <= margin else { return }
    if let header = text.following("> Task "), header.hasPrefix(":") {
      read(header: header, into: &transcript)
      margin = line.indentation
    } else if text.hasPrefix(":"), text.hasSuffix(" UP-TO-DATE") || text.hasSuffix(" FROM-CACHE") {
      // Gradle 4 prints a task's bare path.
      read(header: text, into: &transcript)
    } else if text.has(" > "), let verb = line.words.last, text.hasSuffix(" " + verb) {
      let name: String = String(text.dropLast(verb.count)).trimmed
      read(verb, of: name, at: line.number, into: &transcript)
    } else if line.counts(["test", "tests"]), text.has(" completed, ") {
      tasks[current, default: TaskReport()].summary = TestCount(
        total: line.sum(before: ["test", "tests"]), skipped: line.sum(before: ["skipped"]),
        failed: line.sum(before: ["failed"]))
      lastLine = line.number
      if transcript.isInRun { transcript.extendRun() }
    } else if let path = text.following("Execution failed for task '")?.before("'") {
      current = path
    } else if text.has("Process 'Gradle Test Executor "), let end = text.after("' ") {
      // The process reports with a delay, so the test that Gradle saw last need not be the one that ended it.
      let task: TestID = TestID(name: current)
      transcript.emit(.explained(task, FailureReason(message: "its process \(end)")))
      transcript.emit(.unfinished(task))
    } else if text.hasPrefix("BUILD SUCCESSFUL") || text.hasPrefix("BUILD FAILED") {
      countTests(in: &transcript)
      if transcript.isInRun { transcript.endRun() }
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    for (name, line) in tasks.values.flatMap(\.running) {
      transcript.emit(.unfinished(TestID(name: name)), at: line)
    }
    countTests(in: &transcript)
  }

  private mutating func read(header: String, into transcript: inout Transcript) {
    if transcript.isInRun { transcript.endRun() }
    let verdict: String? = header.after(" ")
    current = header.before(" ") ?? header
    guard Self.isTestTask(current) else { return }
    switch verdict {
    case nil, "FAILED": transcript.emit(.ranUncountedTests)
    case "UP-TO-DATE", "FROM-CACHE": transcript.emit(.cached(suite: current))
    default: transcript.emit(.foundNoTests)
    }
    // After its verdict a task prints nothing more.
    if verdict == nil { transcript.beginRun(hasBanner: true) }
  }

  private mutating func read(
    _ verb: String, of name: String, at line: Int, into transcript: inout Transcript
  ) {
    guard ["STARTED", "PASSED", "FAILED", "SKIPPED"].contains(verb) else { return }
    // Taking the task out of the map keeps its arrays from being copied for each test.
    var task: TaskReport = tasks[current] ?? TaskReport()
    tasks[current] = nil
    defer { (tasks[current], lastLine) = (task, line) }
    let test: TestID = TestID(name: name)
    guard verb != "STARTED" else {
      task.running.append((name, line))
      return transcript.emit(.began(test))
    }
    task.running.removeAll { $0.name == name }
    // Only the plugin that retries tests runs one again after it has failed.
    let failure: Int? = task.indices[name].flatMap { task.outcomes[$0] == .failed ? $0 : nil }
    let event: TestEvent =
      switch verb {
      case "FAILED": .failed(test, .sincePreviousResult)
      case "SKIPPED": .skipped(test, reason: nil)
      default: failure == nil ? .passed(test) : .passedOnRetry(test)
      }
    transcript.emit(event)
    if let failure, verb != "SKIPPED" { return task.outcomes[failure] = event.status ?? .failed }
    task.indices[name] = task.outcomes.count
    task.outcomes.append(event.status ?? .failed)
  }

  private mutating func countTests(in transcript: inout Transcript) {
    for count in tasks.values.compactMap(\.count) { transcript.emit(.totals(count), at: lastLine) }
    tasks = SortedMap()
  }

  static func failedTest(in text: String) -> String? {
    text.hasSuffix(" FAILED") && text.has(" > ") ? String(text.dropLast(" FAILED".count)) : nil
  }
}
