import OrreryBase

/// Recognises the commands of Gradle that run tests.
package enum GradleCommand {
  /// The Gradle options that take a value as the next argument, which must not be mistaken for a task, as `test` in
  /// `-x test`.
  private static let optionsWithValue: [String] = [
    "-x", "--exclude-task", "--tests", "-p", "--project-dir", "-I", "--init-script", "-g",
    "--gradle-user-home", "--task",
  ]
  private static let queries: [String] = ["--help", "-h", "--version", "-v", "--dry-run", "-m"]

  /// Whether a command, which is not empty, starts Gradle with a task that runs tests.
  package static func runsTests(_ command: [String]) -> Bool {
    ["gradle", "gradlew"].contains(command[0].fileName)
      && !command.contains(where: queries.contains)
      && taskPlaces(in: command).contains { place in
        Gradle.isTestTask(command[place]) || ["check", "build"].contains(name(of: command[place]))
      }
  }

  /// Returns a Gradle command line without the arguments that would discard already built outputs (`clean`), keep
  /// Gradle running (`--daemon`) or hide the names of tests (`--quiet`).
  package static func keepingBuild(in command: [String]) -> [String] {
    let cleanings: [Int] = taskPlaces(in: command).filter { name(of: command[$0]) == "clean" }
    let unwanted: [String] = [
      "--rerun-tasks", "--refresh-dependencies", "--scan", "--daemon", "-t", "--continuous", "-q",
      "--quiet", "-w", "--warn",
    ]
    return command.indices.filter { !cleanings.contains($0) && !unwanted.contains(command[$0]) }
      .map { command[$0] }
  }

  private static func taskPlaces(in command: [String]) -> [Int] {
    command.indices.dropFirst().filter {
      !command[$0].hasPrefix("-") && !optionsWithValue.contains(command[$0 - 1])
    }
  }

  private static func name(of task: String) -> String {
    String(task.split(separator: ":").last ?? "")
  }
}
