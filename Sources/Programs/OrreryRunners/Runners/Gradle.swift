import ProtocolKit
import Text

/// Reads the output of Gradle's test tasks, in which the output of tests is indented.
struct Gradle: Runner {
  /// The indentation of the current test task's header.
  private var margin: Int = 0

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard !transcript.isInRun || line.indentation <= margin else { return }
    if let task = text.following("> Task :")?.split(separator: ":").last?.split(separator: " ") {
      if transcript.isInRun { transcript.endRun() }
      guard let name = task.first, name == "test" || name.hasSuffix("Test") else { return }
      let hasRun: Bool = task.count == 1 || task[1] == "FAILED"
      transcript.emit(hasRun ? .ranUncountedTests : .foundNoTests)
      // After its verdict a task prints nothing more.
      if task.count == 1 { transcript.beginRun(hasBanner: true) }
      margin = line.indentation
    } else if [" PASSED", " FAILED", " SKIPPED"].contains(where: text.hasSuffix), text.has(" > ") {
      transcript.emit(.counted(text.hasSuffix("SKIPPED") ? .skipped : .passed))
      guard let name = Self.failedTest(in: text) else { return }
      transcript.emit(.failed(TestID(name: name.trimmed), .sincePreviousResult))
    } else if line.counts(["test", "tests"]), text.has(" completed, ") {
      let total: Int = line.sum(before: ["test", "tests"])
      transcript.emit(.totals(TestCount(total: total, skipped: line.sum(before: ["skipped"]))))
    } else if text.hasPrefix("BUILD "), transcript.isInRun {
      transcript.endRun()
    }
  }

  static func failedTest(in text: String) -> String? {
    text.hasSuffix(" FAILED") && text.has(" > ") ? String(text.dropLast(" FAILED".count)) : nil
  }
}
